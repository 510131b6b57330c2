import path from "node:path";
import pLimit from "p-limit";
import { failure } from "../../../../traces/problem.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { commandLine, type Flags } from "../../../common/text.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import { findConfig, type Project } from "../../config/project.ts";
import { INTERRUPTED, isInterrupted } from "../../session/command.ts";
import { modelFlags } from "../../session/quintOptions.ts";
import type { Session } from "../../session/session.ts";
import {
  openSpecDriver,
  testDriver,
  type DrivenProject,
  type DriverUnderTest,
  type TestedDriver,
} from "../../session/testDriver.ts";
import type { Schedule } from "./schedule.ts";

/** The options that every part of `run` receives. */
export interface RunSettings {
  /** Whether to include slow models and all mutants. */
  readonly all: boolean;
  /** Whether to test the mutants and the trace mutations. */
  readonly mutation: boolean;
  readonly seed: number;
  readonly schedule: Schedule;
}

/** Returns a session that writes its files to a subdirectory. */
export const inSubdirectory = (session: Session, name: string): Session => ({
  ...session,
  runDir: path.join(session.runDir, name),
});

/** Returns whether the user has pressed Ctrl-C, after which no new work may start. */
export const isAborted = ({ signal }: TlcSession): boolean => signal?.aborted === true;

/**
 * Runs replays and recorders one at a time, across all systems. A replay blocks this thread for seconds, so a
 * recorder running next to it would record spurious timeouts of the processes that it manages.
 */
export const runExclusively = pLimit(1);

/** Starts a driver and tests it. The start is exclusive too, because the program may overwrite a recorder's log. */
export const testDriverExclusively = <R>(
  project: DrivenProject,
  spec: LoadedSpec,
  session: Session,
  run: (subject: DriverUnderTest) => Promise<R>,
): Promise<TestedDriver<R> & { readonly wasOpened: boolean }> =>
  runExclusively(async () => {
    // The run may have been stopped while this test waited for its turn.
    const opened = (await isInterrupted(session.signal))
      ? failure(INTERRUPTED)
      : await openSpecDriver(project, spec, session);
    return { ...(await testDriver(spec, opened, run)), wasOpened: opened.ok };
  });

/** Formats a `replay` command for one model of a system. */
export const replayCommand = (project: Project, spec: LoadedSpec, flags: Flags): string =>
  commandForProject("replay", project, {
    ...modelFlags(spec, (file) => path.relative(process.cwd(), file)),
    ...flags,
  });

/** Formats a command line that selects the same system as this run. */
export const commandForProject = (command: string, { name, file }: Project, flags: Flags = {}): string =>
  commandLine(command, {
    "--project": name,
    "--config":
      file === null || file === findConfig(process.cwd()) ? undefined : path.relative(process.cwd(), file),
    ...flags,
  });
