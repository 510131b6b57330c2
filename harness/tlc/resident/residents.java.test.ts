import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { afterEach, describe, expect, it, vi } from "vitest";
import { installedToolchain as toolchainResult } from "../fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";
import { isRunning } from "../fixtures/fakes.ts";
import { MAVEN_RELEASE } from "../install/releases.ts";
import type { TlcJob } from "../job.ts";
import { classifyRun } from "../outcome.ts";
import { runTlc } from "../run.ts";
import { exportXml } from "../sany.ts";
import { canUseResidentJvm } from "./residents.ts";

const root = directoryForSuite();
afterEach(() => void vi.unstubAllEnvs());

const FIXTURES = path.join(import.meta.dirname, "..", "fixtures");
const SPECS = path.join(FIXTURES, "specs");
const CORPUS = packageFile("harness", "oracles", "corpus", "fixtures", "specs");

const toolchain = () => {
  if (!toolchainResult.ok) throw new Error("no toolchain");
  return toolchainResult.value;
};

const run = async (module: string, config: string, overrides: Partial<TlcJob> = {}) => {
  const job = { toolchain: toolchain(), workers: 1, memoryMiB: 512, isShortRun: true, checkDeadlock: false };
  const result = await runTlc({
    ...job,
    module,
    config,
    runDir: mkdtempSync(path.join(root, "run-")),
    ...overrides,
  });
  const text = readFileSync(result.outFile, "utf8");
  return { ...result, text, pid: Number(/\[pid: (\d+)\]/.exec(text)?.[1]) };
};

/**
 * Runs a fixture. `Counter.ok` means the module Counter with Counter.ok.cfg, and a name without a dot uses
 * Plain.cfg.
 */
const runFixture = (name: string, overrides?: Partial<TlcJob>) =>
  run(
    path.join(SPECS, `${name.split(".")[0] ?? ""}.tla`),
    path.join(SPECS, name.includes(".") ? `${name}.cfg` : "Plain.cfg"),
    { checkDeadlock: name.includes("deadlock"), ...overrides },
  );

/**
 * Repeats a run until its JVM is idle afterwards. A resident JVM exits if a thread of TLC does not end in time,
 * which happens after about one run in 400 on a busy machine.
 */
const leaveIdleJvm = async (start = () => runFixture("Counter.ok")) => {
  for (let attempt = 0; attempt < 3; attempt++) {
    const result = await start();
    if (isRunning(result.pid)) return result;
  }
  throw new Error("the JVM exited after each of three runs");
};

/** Writes a spec without actions that prints `values`, and returns the paths of the module and its cfg. */
const writePrintingSpec = (values: readonly string[], config = ""): Parameters<typeof run> => {
  const directory = mkdtempSync(path.join(root, "spec-"));
  const body = values.map((value) => `ASSUME PrintT(${value})`).join("\n");
  const [module, cfg] = [path.join(directory, "Shown.tla"), path.join(directory, "Shown.cfg")];
  writeFileSync(module, `---- MODULE Shown ----\nEXTENDS TLC, Naturals\nCONSTANT C\n${body}\n====\n`);
  writeFileSync(cfg, `CONSTANT C = {"z", "y"} ${config}`);
  return [module, cfg];
};

const withPlainTlc = async <T>(callback: () => Promise<T>): Promise<T> => {
  vi.stubEnv("TLA_CONFORMANCE_PLAIN_TLC", "1");
  return callback().finally(() => vi.unstubAllEnvs());
};

/**
 * Removes the output that differs between any two TLC runs, and the stderr lines, which can appear at any
 * position.
 */
const normalize = (text: string): string =>
  text
    .replaceAll(
      /^(?:File does not exist|TLC2 Version |Running |Progress\(|Finished in |Parsing file |\s*based on the actual|\tat ).*\n/gm,
      "",
    )
    .replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d:\d\d/g, "")
    .replaceAll(SPECS, "/specs");

/** Also removes the messages of our patches, which the recorded outputs need not have. */
const withoutLoading = (text: string): string =>
  normalize(text).replaceAll(/^@!@!@STARTMSG 9101:[^]*?^@!@!@ENDMSG.*\n/gm, "");

describe.skipIf(
  !toolchainResult.ok || !canUseResidentJvm({ toolchain: toolchainResult.value, memoryMiB: 512 }),
)("a resident JVM", () => {
  it(
    "prints the same output as plain TLC for every kind of outcome, regardless of earlier runs",
    { tags: "slow", timeout: 600_000 },
    async () => {
      // These outputs were recorded with different options.
      const excluded = /^(?:Endless|Counter\.(?:ok|lasso|simulation))/;
      const names = readdirSync(FIXTURES).flatMap((file) =>
        file.endsWith(".out") && !excluded.test(file) ? path.basename(file, ".out") : [],
      );
      // The fixtures were recorded with one build. With any other, plain TLC has to run.
      const expected = new Map<string, string>();
      for (const name of names)
        expected.set(
          name,
          toolchain().jar.sha256 === MAVEN_RELEASE.sha256
            ? readFileSync(path.join(FIXTURES, `${name}.out`), "utf8")
            : (await withPlainTlc(() => runFixture(name))).text,
        );
      const pids = new Set<number>();
      for (const name of [...names, ...names.toReversed()]) {
        const { text, pid } = await runFixture(name);
        pids.add(pid);
        expect(withoutLoading(text), name).toBe(withoutLoading(expected.get(name) ?? ""));
      }
      expect(names.length).toBeGreaterThan(40);
      expect(pids.size).toBeLessThan(10);
    },
  );

  it("checks each spec of the corpus as plain TLC does", { tags: "nightly", timeout: 900_000 }, async () => {
    for (const file of readdirSync(CORPUS).filter((name) => name.endsWith(".cfg"))) {
      const check = async () => {
        const config = path.join(CORPUS, file);
        const { status, text } = await run(config.replace(/cfg$/, "tla"), config);
        return { status, text: normalize(text) };
      };
      expect(await check(), file).toEqual(await withPlainTlc(check));
    }
  });

  it(
    "orders strings as plain TLC does, including strings that TLC uses internally",
    { tags: "slow" },
    async () => {
      const words = ["b", "queue", "a", "level", "+", "TRUE", "z", "UnnamedAction", "@", "exit"];
      const specWith = (list: readonly string[]) =>
        writePrintingSpec([
          `C \\cup {${list.map((word) => `"${word}"`).join(", ")}}`,
          "[zz |-> 1, pause |-> 2, aa |-> 3]",
        ]);
      const texts: string[] = [];
      for (const spec of [specWith(words), specWith(words.toReversed())]) {
        const { text } = await run(...spec);
        expect(normalize(text)).toBe(normalize((await withPlainTlc(() => run(...spec))).text));
        texts.push(normalize(text));
      }
      expect(texts[0]).not.toBe(texts[1]);
    },
  );

  it("resets the registers and overrides of the previous run", async () => {
    const before = await leaveIdleJvm(() =>
      run(...writePrintingSpec(["TLCSet(7, 1)", "STRING"], "STRING <- C")),
    );
    const spec = writePrintingSpec(['"new" \\in STRING', "TLCGet(7)"]);
    const after = await run(...spec);
    expect(after.pid).toBe(before.pid);
    expect(after.status).not.toBe(0);
    expect(normalize(after.text)).toBe(normalize((await withPlainTlc(() => run(...spec))).text));
  });

  it("runs SANY on valid and invalid specs, and remains usable", { tags: "slow" }, async () => {
    const parse = (name: string) =>
      exportXml({ toolchain: toolchain(), memoryMiB: 512, module: path.join(SPECS, name), runDir: root });
    const { pid } = await leaveIdleJvm();
    expect(await parse("BadSyntax.tla")).toEqual(await withPlainTlc(() => parse("BadSyntax.tla")));
    expect(await parse("Counter.tla")).toMatchObject({
      value: { xml: expect.stringMatching(/^<\?xml/) as string },
    });
    expect(await runFixture("Counter.ok")).toMatchObject({ pid, status: 0, stderrTail: "" });
  });

  it(
    "is not used for a run that collects coverage or reads its own duration",
    { tags: "nightly" },
    async () => {
      const { pid } = await leaveIdleJvm();
      expect((await runFixture("Counter.ok", { coverage: true })).pid).not.toBe(pid);
      expect((await run(...writePrintingSpec(['TLCGet("duration")']))).pid).not.toBe(pid);
    },
  );

  it.runIf(toolchainResult.ok && toolchainResult.value.jar.support.modules.includes("Json"))(
    "is not used for a spec that may read files by relative paths",
    async () => {
      const [module, config] = writePrintingSpec([
        'LET J == INSTANCE Json IN J!JsonDeserialize("data.json")',
      ]);
      writeFileSync(path.join(path.dirname(module), "data.json"), "[41, 42]");
      expect((await run(module, config)).text).toContain("<<41, 42>>");
    },
  );

  it.runIf(toolchainResult.ok && toolchainResult.value.jar.support.modules.includes("Json"))(
    "is used for a spec that imports Json and TLCExt but reads no files",
    async () => {
      const { pid } = await leaveIdleJvm();
      const value = "LET J == INSTANCE Json  E == INSTANCE TLCExt IN E!TLCNoOp(J!ToJson(<<41, 42>>))";
      const result = await run(...writePrintingSpec([value]));
      expect(result.text).toContain("[41,42]");
      expect(result.pid).toBe(pid);
    },
  );

  it("reports an evaluation error in a temporal property as such", async () => {
    expect(classifyRun(await runFixture("Counter.livenessEvaluation")).kind).toBe("evaluation");
  });

  it(
    "exits after a timeout or a stack overflow, and the output up to that point is preserved",
    { tags: "slow" },
    async () => {
      const stopped = await runFixture("Endless.step", { timeoutSeconds: 1 });
      const overflowed = await runFixture("Odd.recursion");
      expect(stopped.ended).toBe("timeout");
      expect(stopped.text).toContain('<<"step", 1000>>');
      await expect.poll(() => [stopped.pid, overflowed.pid].some(isRunning)).toBe(false);
      expect((await runFixture("Counter.ok")).status).toBe(0);
    },
  );

  it(
    "tries a run that is probably short, and leaves it to a new JVM if it lasts",
    { tags: "nightly" },
    async () => {
      const { pid } = await leaveIdleJvm();
      const attempt = (shortAttemptSeconds: number) =>
        runFixture("Counter.ok", { isShortRun: false, shortAttemptSeconds });
      expect(await attempt(100)).toMatchObject({ ended: "finished", status: 0, pid });
      const restarted = await attempt(0.001);
      expect(restarted).toMatchObject({ ended: "finished", status: 0 });
      expect(restarted.pid).not.toBe(pid);
      expect(restarted.command).not.toContain("-XX:TieredStopAtLevel=1");
    },
  );

  it("is replaced if it is killed while idle", { tags: "slow" }, async () => {
    const { pid } = await leaveIdleJvm();
    process.kill(pid, "SIGKILL");
    // The process can still be signaled until Node has reaped it.
    await vi.waitFor(() => expect(() => process.kill(pid, 0)).toThrow(), 5000);
    expect(await runFixture("Counter.ok")).toMatchObject({ status: 0, ended: "finished" });
  });

  it.each(["exit", "SIGKILL"])(
    "and its directory do not outlive the Node process: %s",
    async (exitMethod) => {
      const tempDirectory = mkdtempSync(path.join(root, "tmp-"));
      const program = `
      import { findToolchain } from ${JSON.stringify(path.join(FIXTURES, "..", "toolchain.ts"))};
      import { runTlc } from ${JSON.stringify(path.join(FIXTURES, "..", "run.ts"))};
      const { value: toolchain } = await findToolchain({ env: process.env });
      const files = { module: "Counter.tla", config: "Counter.ok.cfg", runDir: ${JSON.stringify(tempDirectory)} };
      await runTlc({ toolchain, workers: 1, memoryMiB: 512, isShortRun: true, ...files });
      if (${String(exitMethod === "SIGKILL")}) process.kill(process.pid, "SIGKILL");`;
      const userDirectory = mkdtempSync(path.join(tempDirectory, "user-"));
      const env = {
        ...process.env,
        TMPDIR: tempDirectory,
        _JAVA_OPTIONS: `-Djava.io.tmpdir=${tempDirectory}`,
      };
      await once(
        spawn(process.execPath, ["--import", "tsx", "--input-type=module", "-e", program], {
          cwd: SPECS,
          env,
        }),
        "exit",
      );
      const pid = Number(
        /\[pid: (\d+)\]/.exec(readFileSync(path.join(tempDirectory, "tlc.out"), "utf8"))?.[1],
      );
      await expect.poll(() => isRunning(pid), { timeout: 5000 }).toBe(false);
      const scratchDirectories = () =>
        readdirSync(tempDirectory).filter((name) => name.startsWith("tla-conformance"));
      await expect.poll(scratchDirectories, { timeout: 5000 }).toEqual([]);
      expect(existsSync(userDirectory)).toBe(true);
    },
  );
});
