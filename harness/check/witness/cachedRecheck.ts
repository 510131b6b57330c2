import { readFile } from "node:fs/promises";
import path from "node:path";
import { digestOf, sha256 } from "../../tlc/cache/store.ts";
import { withoutComments } from "../../tlc/comments.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { recheckWitness } from "./recheck.ts";

/** A run of plain TLC on a witness. */
export interface WitnessCheck {
  readonly javaArguments: readonly string[];
  /** What the result depends on, besides Java and the jars. Absent if that is unknown. */
  readonly inputs?: WitnessInputs | undefined;
}

export interface WitnessInputs {
  /** The modules and the cfg of the witness. Their comments name the run, whose path changes with each recording. */
  readonly generatedFiles: readonly string[];
  /** The directories in which TLC looks for modules, in order. */
  readonly directories: readonly string[];
  /** The modules of the spec, including the standard modules, which a file could replace. */
  readonly modules: readonly string[];
  readonly hasIntegerJar?: true;
}

const CACHED_NOTE = "This output is from the cache: TLC has accepted the same witness before.\n";

/** Checks a witness with plain TLC, unless TLC has accepted the same witness of the same spec before. */
export const recheckUnlessCached = async (
  { javaArguments, inputs }: WitnessCheck,
  session: TlcSession,
): ReturnType<typeof recheckWitness> => {
  const { outputCache } = session.toolchain;
  const key = outputCache && inputs && (await keyOf(inputs, session));
  const output = key === undefined ? undefined : outputCache?.getText(key);
  if (output !== undefined) return { result: "accepted", output: CACHED_NOTE + output, isFinished: true };
  const recheck = await recheckWitness(javaArguments, session);
  // TLC reads the user's own files, which may have changed in the meantime.
  if (key !== undefined && inputs && recheck.result === "accepted" && key === (await keyOf(inputs, session)))
    outputCache?.putText(key, recheck.output);
  return recheck;
};

const keyOf = async (
  { generatedFiles, directories, modules, hasIntegerJar }: WitnessInputs,
  { toolchain: { java, jar } }: TlcSession,
): Promise<string | undefined> => {
  if (java.identity === undefined) return undefined;
  const read = (file: string): Promise<Buffer | undefined> => readFile(file).catch(() => undefined);
  const generated = (await Promise.all(generatedFiles.map(read))).map(
    (bytes) => bytes && withoutComments(bytes.toString("utf8")).replaceAll(/(?<! ) +$/gm, ""),
  );
  const candidates = (extension: string): Promise<readonly (Buffer | undefined)[]> =>
    Promise.all(
      directories.flatMap((directory) => modules.map((name) => read(path.join(directory, name + extension)))),
    );
  // A class next to a module overrides its operators, and may read anything.
  if ((await candidates(".class")).some((bytes) => bytes !== undefined)) return undefined;
  const sources = (await candidates(".tla")).map((bytes) => bytes && sha256(bytes));
  return digestOf("witness", java.identity, jar.support.digest, hasIntegerJar, generated, modules, sources);
};
