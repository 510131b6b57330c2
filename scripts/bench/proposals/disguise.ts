import type { Random } from "../../../harness/oracles/differential/fixtures/random.ts";
import type { TlaValue } from "../../../harness/spec/values/value.ts";
import { idOf, type Fact, type Observation, type ObservedRun } from "./observe.ts";
import type { Fields, Style } from "./styles.ts";
import type { Subject } from "./subjects.ts";

/** The record of a step, without the logger's fields. */
export interface StepRecord {
  readonly message: string;
  readonly fields: Fields;
  /** The dotted path of the wrong value, without the positions in lists. */
  readonly wrongField?: string;
}

/** Returns the records that an application writes for some runs, interleaved. */
export const disguise = (
  runs: readonly ObservedRun[],
  subject: Subject,
  style: Style,
  random: Random,
): readonly StepRecord[] => {
  const ids = drawIds(subject, style, random);
  const queues = runs.map((run) => {
    const key =
      style.run === undefined
        ? {}
        : { [fieldName(style, style.run, "id")]: `${style.run.slice(0, 3)}_${hex(8, random)}` };
    return run
      .filter(({ action }) => action !== subject.clock?.action)
      .map((step) => toRecord(step, { ...key }, { subject, style, ids }));
  });
  const turns = random.shuffled(queues.flatMap((queue) => queue.map(() => queue)));
  return turns.flatMap((queue) => queue.shift() ?? []);
};

export const hex = (length: number, { between }: Random): string =>
  Array.from({ length }, () => between(0, 15).toString(16)).join("");

const drawIds = ({ nodes }: Subject, { ids }: Style, random: Random): ReadonlyMap<unknown, string> => {
  if (nodes === undefined || ids === "cfg") return new Map();
  const first = random.between(1, 90);
  const draw = {
    numbered: (index: number) => `${nodes.noun}-${first + index}`,
    hex: () => `${nodes.noun.charAt(0)}-${hex(8, random)}`,
    uuid: () => [8, 4, 4, 4, 12].map((length) => hex(length, random)).join("-"),
  }[ids];
  return new Map(nodes.ids.map((id, index) => [id, draw(index)]));
};

interface Application {
  readonly subject: Subject;
  readonly style: Style;
  readonly ids: ReadonlyMap<unknown, string>;
}

const toRecord = (
  { action, args, facts }: Observation,
  fields: Fields,
  application: Application,
): StepRecord => {
  const { subject, style } = application;
  for (const [parameter, value] of Object.entries(args))
    setField(fields, argumentPath(parameter, value, application), toJson(value, application));
  const root = style.stateField === undefined ? [] : [style.stateField];
  const table = [...root, `${subject.nodes?.noun ?? ""}s`.replace(/sss$/u, "sses")];
  const rows = new Map<unknown, Fields>();
  const write = ({ variable, node, isSize, value }: Fact): readonly string[] => {
    const name = fieldName(style, variable, isSize ? (style.sizeSuffix ?? "") : "");
    const [id, json] = [node && toJson(node, application), toJson(value, application)];
    if (node === undefined || style.state === "acting") return setField(fields, [...root, name], json);
    if (style.state !== "rows") return setField(fields, [...root, name, String(id)], json);
    rows.set(id, { id, ...rows.get(id), [name]: json });
    return [...table, name];
  };
  const paths = facts.map(write);
  if (rows.size > 0) setField(fields, table, [...rows.values()]);
  const wrongField = paths[facts.findIndex(({ isWrong }) => isWrong)]?.join(".");
  return { message: eventName(action, application), fields, wrongField };
};

const eventName = (action: string, { subject: { messages, file }, style }: Application): string => {
  const message = messages[action];
  if (message === undefined) throw new Error(`${file}: no message for ${action}`);
  // Only a message such as "lock released" is still clear without its first word.
  const verb = /^\w+ (\w+)$/u.exec(message)?.[1] ?? snakeCase(message);
  return { snake: snakeCase(action), camel: camelCase(action), verb, event: snakeCase(message), message }[
    style.names
  ];
};

const argumentPath = (
  parameter: string,
  value: TlaValue,
  { subject, style }: Application,
): readonly string[] => {
  const noun = subject.nouns?.[parameter] ?? parameter;
  const id = idOf(value);
  const isId = typeof id === "string" && subject.nodes?.ids.includes(id) === true;
  if (style.args === "parameter") return [parameter];
  if (style.args === "nested") return ["args", parameter];
  if (style.args === "object" && isId) return [noun, "id"];
  return [fieldName(style, noun, style.args === "id" && isId ? "id" : "")];
};

const toJson = (value: TlaValue, application: Application): unknown => {
  const convert = (part: TlaValue) => toJson(part, application);
  if (value.kind === "bool") return value.value;
  if ("elements" in value) return value.elements.map(convert);
  if (value.kind === "function")
    return Object.fromEntries(value.entries.map(([key, part]) => [String(convert(key)), convert(part)]));
  if (value.kind === "record") {
    const { tag, value: payload } = Object.fromEntries(value.fields);
    // An application writes a Quint variant without a payload as its name.
    if (tag !== undefined && payload?.kind === "seq" && payload.elements.length === 0) return convert(tag);
    return Object.fromEntries(
      value.fields.map(([name, part]) => [application.ids.get(name) ?? name, convert(part)]),
    );
  }
  const id = idOf(value);
  return application.style.hasNull && id === application.subject.none
    ? null
    : (application.ids.get(id) ?? id);
};

/** Sets a nested field and returns its path. Overwriting a field would hide a fact, so it is an error. */
export const setField = (fields: Fields, path: readonly string[], value: unknown): readonly string[] => {
  const [name = "", ...rest] = path;
  if (rest.length > 0) setField((fields[name] ??= {}) as Fields, rest, value);
  else if (name in fields) throw new Error(`two fields are named ${name}`);
  else fields[name] = value;
  return path;
};

const snakeCase = (text: string): string =>
  text
    .trim()
    .replaceAll(/(?<=[a-z])(?=[A-Z])| /gu, "_")
    .toLowerCase();

const camelCase = (text: string): string =>
  snakeCase(text).replaceAll(/_(.)/gu, (_, letter: string) => letter.toUpperCase());

export const fieldName = ({ logger }: Style, ...words: readonly string[]): string =>
  (logger.isCamelCase ? camelCase : snakeCase)(words.join(" "));
