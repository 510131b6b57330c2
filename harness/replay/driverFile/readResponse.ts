import { parseStepResponse } from "./wrapDriver.ts";
import type { Deviation, SpecState, SpecStep, SystemResponse } from "../driver.ts";
import type { DriverContext } from "./driverContext.ts";
import { withoutFurtherChoices } from "../furtherChoices.ts";
import { plainArgs } from "./plainValue.ts";
import type { PlainStep } from "./userDriver.ts";
import { parseExactJson, toRoundedItfNumber } from "../../../traces/format/exactJson.ts";

/** A parsed response from a driver process (docs/reference/driver-protocol.md). */
export interface DriverResponse {
  readonly state: SpecState | undefined;
  readonly refused: string | undefined;
  /** Interprets the response as the result of the given step. */
  readonly resultFor: (step: SpecStep) => SystemResponse;
}

export type ResponseReader = (text: string, step: SpecStep | null, onError?: () => void) => DriverResponse;

/**
 * Creates a response parser. Parsed responses are cached because drivers report the same states repeatedly.
 * `deviations` collects the known deviations that the driver has reported so far.
 */
export const createResponseReader = (context: DriverContext) => {
  let cache = new Map<string, DriverResponse>();
  let cachedLength = 0;
  const deviations: Deviation[] = [];
  const read: ResponseReader = (text, step, onError) => {
    const cached = cache.get(text);
    if (cached !== undefined) return cached;
    const location = step === null ? "" : ` at ${formatRequestedStep(step)}`;
    const fail = (message: string): never => context.fail("DRV004", message, FIX_RESPONSE);
    const fields =
      tryParseJson(text) ?? fail(`the driver's response${location} is not valid JSON: ${text.slice(0, 200)}`);
    // Many JSON libraries write null for an absent field.
    const [error, refused, state, instead, deviates] = FIELDS.map((name) => fields[name] ?? undefined);
    if (error !== undefined) {
      onError?.();
      const reason = `failed: ${formatValue(error)}`;
      return step === null
        ? context.fail("DRV003", `the driver ${reason}`, FIX_DRIVER_FAILURE)
        : context.failAt(step, { code: "DRV003", reason, cost: 1 });
    }
    if (refused !== undefined && typeof refused !== "string")
      return fail(`invalid response${location}: "refused" must be a string with the reason`);
    if (deviates !== undefined && (typeof deviates !== "string" || deviates === ""))
      return fail(`invalid response${location}: "deviates" must be a non-empty string with the reason`);
    const hasKnownField = FIELDS.some((name) => name in fields);
    if (!hasKnownField && !/^\{\s*\}$/.test(text))
      return fail(
        `the driver's response${location} has neither "state" nor "refused": ${text.slice(0, 200)}`,
      );
    const deviation = deviates === undefined ? undefined : internDeviation(deviates, deviations, context);
    const response: DriverResponse = {
      refused,
      state: state === undefined ? undefined : context.parseState(state),
      resultFor: (requested) =>
        deviation === undefined
          ? parseStepResponse(refused ?? omitEmptyArgs(instead) ?? true, requested, context)
          : { kind: "taken", action: requested.action, args: requested.args, deviation },
    };
    cachedLength += text.length;
    if (cachedLength > MAX_CACHED_LENGTH) [cache, cachedLength] = [new Map<string, DriverResponse>(), 0];
    cache.set(text, response);
    return response;
  };
  return { read, deviations };
};

/** The total length of the cached responses. A simulation meets new states without end. */
const MAX_CACHED_LENGTH = 16_000_000;

const FIELDS = ["error", "refused", "state", "instead", "deviates"];

/** Removes `args` if it is null or `[]`, which is how Go, PHP and Lua can write an empty map. */
const omitEmptyArgs = (step: unknown): unknown => {
  if (typeof step !== "object" || step === null || !("args" in step)) return step;
  const { args, ...rest } = step;
  return args === null || (Array.isArray(args) && args.length === 0) ? rest : step;
};

/** No spec has a fraction, so one that is rounded cannot match either. */
const readNumeral = toRoundedItfNumber;

export const tryParseJson = (text: string): Readonly<Record<string, unknown>> | null => {
  try {
    return parseExactJson(text, readNumeral) as Readonly<Record<string, unknown>>;
  } catch {
    return null;
  }
};

/**
 * Finds or registers a deviation. A driver process does not declare deviations, but reports them as they
 * occur.
 */
const internDeviation = (
  reason: string,
  deviations: Deviation[],
  { file, fail }: DriverContext,
): Deviation => {
  const existing = deviations.find(({ id }) => id === reason);
  if (existing !== undefined) return existing;
  if (deviations.length === MAX_DEVIATIONS)
    fail(
      "DRV004",
      `the driver reported more than ${MAX_DEVIATIONS} different reasons for deviations: ${reason}`,
      {
        repair: "Use one fixed reason for each kind of deviation, without values from the step.",
      },
    );
  const deviation: Deviation = { id: reason, reason, where: file, matches: () => false };
  deviations.push(deviation);
  return deviation;
};

const MAX_DEVIATIONS = 100;

export const FIX_RESPONSE = { repair: "See docs/reference/driver-protocol.md for the driver protocol." };
export const FIX_DRIVER_FAILURE = {
  repair: "Check the driver's output. A driver must reject any step that the system cannot take.",
};

/** Formats a step for messages, with its arguments as the driver receives them. */
export const formatRequestedStep = ({ action, args }: SpecStep): string =>
  formatStep({ action, args: plainArgs(withoutFurtherChoices(args)) });

/** Formats the step in a serialized request for messages. */
export const formatSentStep = (json: string): string =>
  formatStep(parseExactJson(json, readNumeral) as PlainStep);

const formatStep = ({ action, args }: Pick<PlainStep, "action" | "args">): string => {
  const bindings = Object.entries(args).map(([name, value]) => `${name} = ${formatValue(value)}`);
  return bindings.length === 0 ? action : `${action}(${bindings.join(", ")})`;
};

const formatValue = (value: unknown): string => (typeof value === "string" ? value : JSON.stringify(value));
