import * as Schema from "@effect/schema/Schema";
import { CommanderError, type Command } from "commander";
import path from "node:path";
import { createInterface } from "node:readline";
import { parseExactJson } from "../../../traces/format/exactJson.ts";
import { isObject } from "../../../traces/format/jsonValue.ts";
import type { Problem } from "../../../traces/problem.ts";
import { tryOrNull } from "../../common/files.ts";
import { formatErrors, joinLines } from "../../report/lines.ts";
import { escapeCiCommands } from "../../common/text.ts";
import { withScratch } from "../../tlc/shutdown.ts";
import { CheckHost, failedResponse, type TestResponse } from "../commands/check/checkHost.ts";
import { withAbsolutePaths } from "../commands/check/host/absolutePaths.ts";
import type { TestOptions } from "../commands/check/host/testTrace.ts";
import { failOn } from "../session/command.ts";
import { adaptToInstallation } from "../session/installation.ts";
import { reserveStdout } from "../session/reserveStdout.ts";
import { interruptSignal } from "./interrupt.ts";
import { writeReports } from "./reporters.ts";

interface Program {
  /** Parses the arguments of `check`, or throws a CommanderError. */
  readonly parseCheck: (flags: readonly string[]) => Command;
  readonly errorToProblem: (error: unknown) => Problem;
}

const PROTOCOL_VERSION = 1;
const PARENT_POLL_MS = 500;

/** A client may send unknown keys, and null for an absent value. Invalid `callSites` and `mayBeEmpty` are ignored. */
const Request = Schema.Struct({
  version: Schema.Literal(PROTOCOL_VERSION),
  test: Schema.optionalKey(Schema.NullOr(Schema.String)),
  directory: Schema.String,
  traces: Schema.Array(
    Schema.Struct({
      file: Schema.String,
      flags: Schema.optionalKey(Schema.NullOr(Schema.Array(Schema.String))),
      callSites: Schema.optionalKey(Schema.Unknown),
    }),
  ),
  mayBeEmpty: Schema.optionalKey(Schema.Unknown),
});

const isRequest = Schema.is(Request);

/** Runs `tla-conformance check-host`, which answers each line of JSON on stdin with one on stdout. */
export const serveCheckHost = (program: Program): Promise<void> =>
  withScratch(async (scratch) => {
    const { write } = reserveStdout();
    exitWithClient();
    const host = new CheckHost(scratch, {
      env: process.env,
      progress: () => undefined,
      signal: interruptSignal,
    });
    for await (const line of createInterface({ input: process.stdin })) {
      const response = await respond(line, host, program).catch((error: unknown) =>
        failedResponse(
          error instanceof CommanderError
            ? error.message
            : joinLines(formatErrors([program.errorToProblem(error)])),
        ),
      );
      const [text, warnings] = [response.text, response.warnings].map((part) =>
        escapeCiCommands(adaptToInstallation(part)),
      );
      write(`${JSON.stringify({ ...response, text, warnings })}\n`);
    }
  });

/** The handlers of the `exit` event end the JVMs and remove the temporary files. */
const exitWithClient = (): void => {
  const exit = (): never => process.exit(0);
  if (interruptSignal.aborted) exit();
  interruptSignal.addEventListener("abort", exit);
  process.stdin.once("end", exit);
  // A process that the client has forked may keep stdin open.
  const parent = process.ppid;
  setInterval(() => process.ppid === parent || exit(), PARENT_POLL_MS).unref();
};

const respond = async (line: string, host: CheckHost, { parseCheck }: Program): Promise<TestResponse> => {
  const request = tryOrNull(() => parseExactJson(line));
  if (isObject(request) && Number(request["version"]) > PROTOCOL_VERSION)
    return failedResponse("the tool is older than this client: upgrade tla-conformance");
  if (!isRequest(request))
    return failedResponse("check-host received an invalid request (see docs/reference/tests.md)");
  const { directory } = request;
  const test = request.test ?? "a test";
  const traces = request.traces.map(({ file, flags, callSites }) => ({
    file: path.resolve(directory, file),
    callSites,
    options: flags?.length ? toOptions(parseCheck(flags), directory) : {},
  }));
  return host.validate({ test, directory, traces, mayBeEmpty: request.mayBeEmpty === true });
};

const toOptions = (check: Command, directory: string): TestOptions => {
  const options = withAbsolutePaths({ ...check.opts<TestOptions>(), paths: check.args }, directory);
  if (options.follow === true || options.watch === true)
    check.error("error: a test cannot use --follow or --watch, because they never end");
  if (options.reporter === undefined) return options;
  return {
    ...options,
    onResult: async (result) => failOn(...(await writeReports(result, options)).writeErrors),
  };
};
