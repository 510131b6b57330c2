import { firstLine } from "../../common/text.ts";
import type { DriverEncoding } from "../driverFile/typedValues.ts";
import { summarizeOutput } from "../driverFile/driverOutput.ts";
import type { SpecStep, SystemResponse } from "../driver.ts";
import type { CommandFailure, DriverRequest } from "../driverFile/commandHost.ts";
import type { Connection } from "../driverFile/connection.ts";
import type { TlaValue } from "../../spec/values/value.ts";
import { tryParseJson, type ResponseReader } from "../driverFile/readResponse.ts";
import { createOutcomeCounter, type CrashOutcome, type Race, type RaceOutcome, type Racer } from "./race.ts";

/** The functions that encode requests to a driver process and decode its responses. */
export interface CommandCodec {
  readonly encode: DriverEncoding;
  readonly toRequest: (step: SpecStep) => DriverRequest;
  readonly wantsChoices: boolean;
  readonly read: ResponseReader;
  readonly fail: (failure: CommandFailure) => never;
}

/**
 * Creates a runner for concurrent steps in a driver process (docs/reference/driver-protocol.md). All runs of a race are sent at
 * once.
 */
export const createCommandRacer = (
  connection: Connection,
  { toRequest, read, fail, encode, wantsChoices }: CommandCodec,
): Racer => {
  /** The measured duration of one run in milliseconds, which is initially unknown. */
  let msPerRun = Infinity;
  const parseOutcome = ({ prefix, concurrent }: Race, texts: readonly string[]): RaceOutcome => {
    const [startResponse = "", ...rest] = texts;
    let observed = read(startResponse, null).state ?? new Map<string, TlaValue>();
    let before = observed;
    const responses = [...prefix, ...concurrent].map((step, index): SystemResponse => {
      const { state, resultFor } = read(rest[index] ?? "", step);
      if (state !== undefined) observed = state;
      if (index === prefix.length - 1) before = observed;
      return resultFor(step);
    });
    const [prefixResponses, concurrentResponses] = [
      responses.slice(0, prefix.length),
      responses.slice(prefix.length),
    ];
    return { kind: "completed", prefixResponses, before, responses: concurrentResponses, observed };
  };
  /** Reads the responses of one run, or returns the failure that ended it. */
  const readRun = ({ prefix }: Race, count: number): readonly string[] | CrashOutcome => {
    const texts: string[] = [];
    for (let index = 0; index < count; index += 1) {
      const text = nextResponse(connection);
      const failedIndex = index > prefix.length ? undefined : index - 1;
      if (typeof text !== "string") return toFailedOutcome(text, failedIndex, fail);
      const reason = parseError(text);
      // A failure at the start is a driver bug, and reading the response throws it.
      if (reason !== null && index === 0) read(text, null);
      if (reason !== null) return { kind: "crashed", reason, prefixIndex: failedIndex };
      texts.push(text);
    }
    return texts;
  };
  return (race, milliseconds) => {
    const requests = raceRequests(race, { toRequest, encode });
    const runs = Math.max(1, Math.floor(milliseconds / msPerRun));
    const outcomes = createOutcomeCounter<RaceOutcome>();
    const startedAt = performance.now();
    connection.send(Array.from({ length: runs }, () => requests).flat());
    for (let run = 0; run < runs; run += 1) {
      const responses = readRun(race, requests.length);
      if ("reason" in responses) {
        outcomes.add(`crashed ${responses.reason}`, () => responses);
        connection.cancel("restart");
        break;
      }
      outcomes.add(responses.join("\n"), () => parseOutcome(race, responses));
    }
    msPerRun = (performance.now() - startedAt) / runs;
    return { outcomes: outcomes.all(), canOverlap: true, knowsChoices: wantsChoices };
  };
};

/** Returns the next response, or the driver's failure. */
const nextResponse = (connection: Connection): string | CommandFailure => {
  let failure: CommandFailure | undefined;
  try {
    return connection.next((reason) => {
      failure = reason;
      throw new Error("no response");
    });
  } catch (error) {
    if (failure === undefined) throw error;
    return failure;
  }
};

/**
 * Converts a driver failure during a step to an outcome, and throws any other failure. `failedIndex` is the
 * prefix position of the first missing response, or -1 for the start.
 */
const toFailedOutcome = (
  failure: CommandFailure,
  failedIndex: number | undefined,
  fail: CommandCodec["fail"],
): CrashOutcome => {
  const isRace = failure.request?.kind === "together" || failure.request?.kind === "placeholder";
  if (failure.kind === "protocolError" || failure.kind === "startFailed" || (!isRace && failedIndex === -1))
    return fail(failure);
  const reason = failure.reason + summarizeOutput(failure.output);
  return { kind: "crashed", reason, prefixIndex: isRace ? undefined : failedIndex };
};

/** Returns the error that a response reports, if any. */
const parseError = (text: string): string | null => {
  if (!text.includes('"error"')) return null;
  const error = tryParseJson(text)?.["error"];
  if (error === undefined) return null;
  const reason = typeof error === "string" ? firstLine(error) : JSON.stringify(error);
  return `the implementation failed: ${reason}`;
};

const raceRequests = (
  { start, prefix, concurrent }: Race,
  { toRequest, encode }: Pick<CommandCodec, "toRequest" | "encode">,
): readonly DriverRequest[] => {
  const steps = concurrent.map((step) => toRequest({ ...step, after: undefined }).text);
  const text = `{"together":[${steps.join()}]}`;
  return [
    { kind: "start", text: encode.stateJson(start) },
    ...prefix.map(toRequest),
    ...steps.map((_, index): DriverRequest => ({ kind: index === 0 ? "together" : "placeholder", text })),
  ];
};
