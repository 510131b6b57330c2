import { jsonText } from "../../../../traces/format/jsonValue.ts";
import {
  EventsWithDoubts,
  type RecordDoubt,
  type Convert,
} from "../../../../traces/logs/converters/convertResult.ts";
import { OPEN_ACTION } from "../../../../traces/logs/patterns/patternTable.ts";
import type { Header, PatternRow } from "../../../../traces/logs/patterns/patternTypes.ts";
import { LineError } from "../../../../traces/logs/patterns/printedValues.ts";
import {
  allOf,
  failure,
  success,
  type Problem,
  type Result,
  distinctProblems,
} from "../../../../traces/problem.ts";
import { memoizeByIdentity } from "../../../common/collections.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { Converters, ConvertibleSpec } from "../converters.ts";
import { classifyEvents } from "../idConstants.ts";
import { domainsOf } from "../idDomains.ts";
import { modelValueSets } from "../values/lostModelValues.ts";
import type { MappingPlan } from "../values/mappingPlan.ts";
import { createEventBuilder, type BuildContext } from "./buildEvent.ts";
import { KnownTexts } from "./knownTexts.ts";
import { createNoneWatch, type SpecWithNones } from "./printedNones.ts";
import { TimeReader } from "./readTime.ts";
import { ValueReader } from "./readValue.ts";
import { EVENT_TARGETS, resolveRow, resolveTime, type ResolvedRow, type Section } from "./resolveTargets.ts";
import { joinNames, pluralize } from "../../../common/text.ts";
import { quoteSource } from "../../../../traces/format/sourceLine.ts";
import { withHeader, withHeaderMatch } from "./withHeader.ts";
import { findLabelProblem } from "./unreadLabels.ts";

/**
 * Completes the converter for the `patterns` of a config file, which needs the names and types of the spec. Any other
 * converter is returned as it is. Problems: CFG120, CFG121, CFG124.
 */
export const bindPatterns = (system: ConvertibleSpec): Result<ConvertibleSpec> => {
  const { converters } = system;
  const converter = converters.fromLog;
  if (converter?.patterns === undefined) return success(system);
  const table = converter.patterns;
  const spec: SpecWithNones = { ...system.spec, nones: { hasQuoted: false } };
  // A line that has none of the headers is read as with the last entry.
  const headers = [...table.headers, undefined];
  const variants = table.rows.flatMap((row) => headers.map((header) => withHeader(row, header)));
  const resolved = allOf(
    variants.map((row, index) =>
      resolve(row, spec, table.headers.length > 0 && index % headers.length === table.headers.length),
    ),
  );
  const labelProblems = table.rows.flatMap((row) => findLabelProblem(row, spec) ?? []);
  if (!resolved.ok) return failure(...withFewOpenRows(distinctProblems(resolved.problems)));
  const problems = [...labelProblems, ...findUnusedNames(table.headers, resolved.value)];
  if (problems.length > 0) return failure(...problems);
  const events = resolved.value.flatMap((row) => (row ? { line: 1, event: toExample(row) } : []));
  const plan = classifyEvents({ events }, spec);
  if (!plan.ok) return plan;
  const context = createContext(plan.value, spec, converters);
  const builders = variants.map((row, index) => {
    const resolvedRow = resolved.value[index] ?? (converter.hasDeadlines ? resolveTime(row) : undefined);
    return resolvedRow && createEventBuilder(resolvedRow, row, context);
  });
  const convert: Convert = (record, place) => {
    const found = table.find(record);
    if (found === undefined) return null;
    const { index, match, error: matchError, message } = found;
    const row = table.rows[index];
    try {
      if (match === undefined) throw matchError ?? new Error("expected a match");
      if (row?.isChecked === true && message.header === undefined && table.headers.length > 0)
        throw new LineError("the line is a step, but does not begin with a pattern of header");
      const doubts: RecordDoubt[] = [];
      const build = builders[index * headers.length + headers.indexOf(message.header)];
      const event = build?.(withHeaderMatch(match, message.headerMatch), record, place, doubts);
      const rowDoubts = table.findDoubts(record);
      if (rowDoubts.length + doubts.length === 0) return event;
      const about = row?.pattern;
      return new EventsWithDoubts(
        event,
        [...rowDoubts, ...doubts].map((doubt) => ({ ...doubt, about })),
      );
    } catch (error) {
      if (!(error instanceof LineError)) throw error;
      throw new LineError(`with the pattern ${jsonText(row?.pattern)}, ${error.message}`);
    }
  };
  const fromLog = { ...converter, convert, checkRun: context.times.checkRun };
  return success({ spec, converters: { ...converters, fromLog } });
};

/** A misspelled name in a header would check nothing. */
const findUnusedNames = (
  headers: readonly Header[],
  rows: readonly (ResolvedRow | undefined)[],
): readonly Problem[] => {
  const used = new Set([
    "_",
    ...EVENT_TARGETS,
    ...rows.flatMap((row) => row?.targets.map(({ text }) => text) ?? []),
  ]);
  return headers.flatMap(({ pattern, placeholders }) =>
    placeholders
      .flatMap(({ targets }) => targets.filter((target) => !used.has(target)))
      .map((target) => ({
        code: "CFG120",
        message: `in the header ${jsonText(pattern)}, {${target}} names no variable, and no parameter or key of any row`,
        repair: "Correct the name, or write {_} for a value that is not checked.",
      })),
  );
};

const createContext = (plan: MappingPlan, spec: SpecWithNones, { constantsOf }: Converters): BuildContext => {
  const { idConstants = [] } = spec.declarations;
  const nameSets = modelValueSets(spec).filter(
    (name) => constantsOf !== undefined || idConstants.includes(name),
  );
  const reader = new ValueReader(plan, spec.modules.quint !== undefined, nameSets);
  return {
    classes: plan,
    reader,
    times: new TimeReader(spec.declarations),
    isFreeName: (action, argument) => ["STRING", ...idConstants].includes(domainsOf(spec)(action)(argument)),
    watchNones: createNoneWatch(spec),
    knownNames: new KnownTexts(),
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

const resolve = (
  row: PatternRow,
  spec: DeclaredSpec,
  lacksHeader: boolean,
): Result<ResolvedRow | undefined> => {
  const subject = `the row ${jsonText(row.pattern)} of patterns`;
  if (!row.isChecked || lacksHeader) return success(undefined);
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
