import { copySpecModules } from "../spec/generate/runModule.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import { moduleFiles, writeModule } from "../spec/generate/writeModule.ts";
import { digestOf } from "../tlc/cache/store.ts";
import type { TlcSession } from "../tlc/job.ts";
import { moduleKey, readJobModules } from "../tlc/outputCache.ts";
import { Connection, type Load } from "./connection.ts";
import { encodeFields } from "./fields.ts";
import { encodeSettings, toGeneratedModule, type EvaluatorModule } from "./module.ts";

/** Returns a text that is equal for two modules of a spec if one TLC run can serve both. */
export const identityOf = (module: EvaluatorModule, spec: LoadedSpec, { memoryMiB }: TlcSession): string =>
  [
    ...moduleFiles(spec, toGeneratedModule(module)).values(),
    encodeSettings(module, spec),
    module.isLongRun === true,
    memoryMiB,
  ].join("\n");

/** A module whose files have been written. TLC starts only when a request is not in the cache. */
export class LoadedModule {
  readonly #load: Load;
  readonly #spec: LoadedSpec;
  readonly #session: TlcSession;
  /** Absent if the answers may depend on more than the modules. */
  readonly #key: string | undefined;
  #connection: Connection | undefined;
  #isAbandoned = false;

  static async write(module: EvaluatorModule, spec: LoadedSpec, session: TlcSession): Promise<LoadedModule> {
    const files = await writeModule(spec, { ...toGeneratedModule(module), runDir: session.runDir });
    const load = { ...files, settings: encodeSettings(module, spec), isLongRun: module.isLongRun === true };
    if (session.toolchain.outputCache === undefined) return new LoadedModule(load, spec, session, undefined);
    await copySpecModules(files, spec);
    const job = { ...files, toolchain: session.toolchain, classPath: spec.modules.classPath };
    return new LoadedModule(load, spec, session, await moduleKey(job, await readJobModules(job)));
  }

  private constructor(load: Load, spec: LoadedSpec, session: TlcSession, key: string | undefined) {
    // With this key, TrueProperties.java recognizes a module that its JVM has loaded before.
    // The fingerprint of a model value from TLCExt depends on when the run has created it.
    const keyField = encodeFields({
      moduleKey:
        key === undefined || spec.model.modules.includes("TLCExt") ? [] : [digestOf(key, load.settings)],
    });
    this.#load = { ...load, settings: `${load.settings} ${keyField}` };
    this.#spec = spec;
    this.#session = session;
    this.#key = key;
  }

  /** Returns the connection if TLC has been started. */
  get connection(): Connection | undefined {
    return this.#connection;
  }

  connect(): Connection {
    if (this.#isAbandoned) throw new Error("another part of the command has failed");
    return (this.#connection ??= new Connection(this.#load, this.#spec, this.#session));
  }

  cacheKey(method: string, args: string): string | undefined {
    return this.#key && digestOf(this.#key, this.#load.settings, method, args);
  }

  /** Ends TLC at once, and never starts it again. */
  async abandon(): Promise<void> {
    this.#isAbandoned = true;
    this.#connection?.kill();
    await this.#connection?.ended;
  }

  async close(): Promise<void> {
    this.#connection?.close();
    await this.#connection?.ended;
  }
}
