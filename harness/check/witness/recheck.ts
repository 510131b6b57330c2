import path from "node:path";
import type { TlcSession } from "../../tlc/job.ts";
import { runProgram, TLC_WITHOUT_PORTS } from "../../tlc/program.ts";
import { withScratch } from "../../tlc/shutdown.ts";

/**
 * The result of checking a witness with plain TLC. `unevaluated` means that TLC neither accepted nor rejected
 * it, for example because of an evaluation error.
 */
export type RecheckResult = "accepted" | "rejected" | "unevaluated";

/** TLC's exit statuses for a false assumption, a deadlock, a violated invariant and a violated property. */
const REJECTION_STATUSES: readonly (number | null)[] = [10, 11, 12, 13];

export const resultOfStatus = (status: number | null): RecheckResult =>
  status === 0 ? "accepted" : REJECTION_STATUSES.includes(status) ? "rejected" : "unevaluated";

/**
 * Runs the TLC command that the report shows for a witness, in a separate JVM and within the session's
 * limits.
 */
export const recheckWitness = (
  javaArguments: readonly string[],
  { toolchain, memoryMiB, timeoutSeconds, signal, limiter = (task) => task() }: TlcSession,
): Promise<{ readonly result: RecheckResult; readonly output: string; readonly isFinished: boolean }> =>
  limiter(() =>
    withScratch(async (scratch) => {
      const jvmOptions = [
        `-Xmx${Math.floor(memoryMiB)}m`,
        "-XX:TieredStopAtLevel=1",
        `-Djava.io.tmpdir=${scratch}`,
      ];
      const args = [
        ...jvmOptions,
        ...withoutPorts(javaArguments, toolchain.jar.support.path),
        "-metadir",
        scratch,
      ];
      const request = { file: toolchain.java.path, args, cwd: process.cwd(), timeoutSeconds, signal };
      const { status, stdout, stderr } = await runProgram(request);
      return { result: resultOfStatus(status), output: stdout + stderr, isFinished: status !== null };
    }),
  );

/** Keeps TLC 1.7 from listening on the network. Our jar comes last, so that none of its classes replaces one of TLC. */
const withoutPorts = (javaArguments: readonly string[], supportJar: string): readonly string[] =>
  javaArguments.map((word, index) => {
    if (javaArguments[index - 1] === "-cp") return `${word}${path.delimiter}${supportJar}`;
    return word === "tlc2.TLC" ? TLC_WITHOUT_PORTS : word;
  });

/** Returns whether TLC accepts a witness once its known bugs are patched. They can make it reject a correct one. */
export const isAcceptedWithPatches = async (
  javaArguments: readonly string[],
  session: TlcSession,
): Promise<boolean> => {
  const patchedArguments = javaArguments.map((word, index) =>
    javaArguments[index - 1] === "-cp"
      ? `${session.toolchain.jar.support.path}${path.delimiter}${word}`
      : word,
  );
  return (await recheckWitness(patchedArguments, session)).result === "accepted";
};
