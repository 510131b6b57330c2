import { jsonText } from "../../../../traces/format/jsonValue.ts";
import type { LogConverter } from "../../../../traces/logs/converters/converter.ts";
import {
  EventsWithDoubts,
  type RecordDoubt,
  type Convert,
} from "../../../../traces/logs/converters/convertResult.ts";
import { withSample, type SampledLine } from "../../../../traces/logs/patterns/lineSample.ts";
import { OPEN_ACTION } from "../../../../traces/logs/patterns/patternTable.ts";
import type { PatternRow } from "../../../../traces/logs/patterns/patternTypes.ts";
import { LineError } from "../../../../traces/logs/patterns/printedValues.ts";
import { adviseRows } from "../../../../traces/logs/patterns/rowAdvice.ts";
import { adviseTimes } from "../../../../traces/logs/patterns/timeAdvice.ts";
import { unreadIds, unreadVariables } from "../../../../traces/logs/patterns/valueDoubts.ts";
import { allOf, failure, success, type Problem, type Result } from "../../../../traces/problem.ts";
import { memoizeByIdentity } from "../../../common/collections.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { classifyEvents } from "../idConstants.ts";
import { domainsOf } from "../idDomains.ts";
import { modelValueSets } from "../values/lostModelValues.ts";
import type { MappingPlan } from "../values/mappingPlan.ts";
import { createEventBuilder, type BuildContext } from "./buildEvent.ts";
import { createNoneWatch } from "./printedNones.ts";
import { TimeReader } from "./readTime.ts";
import { ValueReader } from "./readValue.ts";
import {
  findUnreadIds,
  findUnreadVariables,
  resolveRow,
  type ResolvedRow,
  type Section,
} from "./resolveTargets.ts";
import { joinNames, pluralize } from "../../../common/text.ts";
import { quoteSource } from "../../../../traces/format/sourceLine.ts";

/**
 * Completes the converter for the `patterns` of a config file, which needs the names and types of the spec. Any other
 * converter is returned as it is. Problems: CFG120, and CFG121 for an open row.
 */
export const bindPatterns = (
  converter: LogConverter | undefined,
  spec: LoadedSpec,
): Result<LogConverter | undefined> => {
  if (converter?.patterns === undefined) return success(converter);
  const sample: SampledLine[] = [];
  const { patterns, maySkip } = converter;
  const table = withSample(patterns, sample);
  const resolved = allOf(table.rows.map((row) => resolve(row, spec)));
  if (!resolved.ok) return failure(...withFewOpenRows(resolved.problems));
  const events = resolved.value.flatMap((row) => (row ? { line: 1, event: toExample(row) } : []));
  const plan = classifyEvents({ events }, spec);
  if (!plan.ok) return plan;
  const context = createContext(plan.value, spec);
  const rows = table.rows.map((row, index) => {
    const resolvedRow = resolved.value[index];
    return {
      build: resolvedRow && createEventBuilder(resolvedRow, row, context),
      doubts: findLabelDoubts(row, spec),
    };
  });
  const convert: Convert = (record, place) => {
    const found = table.find(record);
    if (found === undefined) return null;
    const { index, values, match } = found;
    try {
      if (values instanceof LineError) throw values;
      const doubts = rows[index]?.doubts.slice() ?? [];
      const event = match && rows[index]?.build?.(match, record, place, doubts);
      const rowDoubts = table.findDoubts(record);
      if (rowDoubts.length + doubts.length === 0) return event;
      const about = table.rows[index]?.pattern;
      return new EventsWithDoubts(
        event,
        [...rowDoubts, ...doubts].map((doubt) => ({ ...doubt, about })),
      );
    } catch (error) {
      if (!(error instanceof LineError)) throw error;
      throw new LineError(`with the pattern ${jsonText(table.rows[index]?.pattern)}, ${error.message}`);
    }
  };
  const advise: LogConverter["advise"] = (warnings) =>
    adviseTimes(adviseRows(warnings, patterns, sample, maySkip !== undefined), patterns, sample);
  return success({ ...converter, patterns: table, convert, advise, checkRun: context.times.checkRun });
};

const findLabelDoubts = (row: PatternRow, spec: LoadedSpec): readonly RecordDoubt[] => {
  const [variables, ids] = [findUnreadVariables(row, spec), findUnreadIds(row, spec)];
  if (variables.length > 0) return [unreadVariables(row, variables)];
  return ids.length === 0 ? [] : [unreadIds(row, ids)];
};

const createContext = (plan: MappingPlan, spec: LoadedSpec): BuildContext => {
  const { skew = 0, deadlines = {}, idConstants = [], constantsOf } = spec.declarations ?? {};
  const nameSets = modelValueSets(spec).filter(
    (name) => constantsOf !== undefined || idConstants.includes(name),
  );
  const reader = new ValueReader(plan, spec.modules.quint !== undefined, nameSets);
  const longestDuration = Math.max(skew, ...Object.values(deadlines).map(({ ms = 0 }) => ms + skew));
  return {
    classes: plan,
    reader,
    times: new TimeReader(),
    longestDuration,
    comparesTimes: longestDuration > 0 || spec.declarations?.skew !== undefined,
    isFreeName: (action, argument) => ["STRING", ...idConstants].includes(domainsOf(spec)(action)(argument)),
    watchNones: createNoneWatch(spec),
    namesLikeNone: memoizeByIdentity(() => new Set()),
  };
};

const MAX_OPEN_ROWS = 10;

/** A new proposal may have dozens of open rows. */
const withFewOpenRows = (problems: readonly Problem[]): readonly Problem[] => {
  const omitted = problems.filter(({ code }) => code === "CFG121").slice(MAX_OPEN_ROWS);
  if (omitted.length === 0) return problems;
  const rest = { code: "CFG121", message: `patterns has ${pluralize(omitted.length, "more open row")}` };
  return [...problems.filter((problem) => !omitted.includes(problem)), rest];
};

const listActions = ({ shape }: LoadedSpec): string =>
  joinNames([
    ...new Set(
      shape.occurrences.flatMap(({ name, leaf }) => (leaf && !name.includes("@") ? `"${name}"` : [])),
    ),
  ]);

const resolve = (row: PatternRow, spec: LoadedSpec): Result<ResolvedRow | undefined> => {
  const subject = `the row ${jsonText(row.pattern)} of patterns`;
  if (!row.isChecked) return success(undefined);
  if (row.action === OPEN_ACTION)
    return failure({
      code: "CFG121",
      message: `${subject} is still open`,
      source: quoteSource(`${jsonText(row.pattern)}: "?"`),
      repair: `Replace "?" with null if these lines are not steps, or else with their action: ${listActions(spec)}.`,
    });
  const result = resolveRow(row, spec);
  return result.ok
    ? result
    : failure(
        ...result.problems.map((problem) => ({ ...problem, message: `in ${subject}, ${problem.message}` })),
      );
};

/** Returns an event with the names of a row. */
const toExample = ({ action, targets }: ResolvedRow) => {
  const namesIn = (section: Section): Record<string, 0> =>
    Object.fromEntries(targets.filter((target) => target.section === section).map(({ name }) => [name, 0]));
  return { seq: 1, action, args: namesIn("args"), state: namesIn("state"), before: namesIn("before") };
};
