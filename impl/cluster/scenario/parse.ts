import { faultVerbs } from "../../../traces/scenario/faultVerbs.ts";
import {
  type CommandVerb,
  type ParseError,
  type ParseResult,
  type Parsed,
  type ScenarioProblem,
  type ScenarioSource,
  type Statement,
  isParseError,
  parseError,
  parseMs,
  parseNumber,
  readStatements,
  toProblem,
  unknownVerb,
  usageError,
} from "../../../traces/scenario/syntax.ts";
import type { CoreTypes } from "../core.ts";
import type { ScriptCommand } from "../script.ts";
import { serverNames } from "../world.ts";
import { type Language, type Scenario, type Verb, addInstruction, withSetting } from "./language.ts";

/** Parses a scenario, or returns all of its problems. Never throws. */
export const parseScenario = <T extends CoreTypes>(
  { text, file }: ScenarioSource,
  language: Language<T>,
): Parsed<Scenario<T>> => {
  const problems: ScenarioProblem[] = [];
  const verbs = createVerbs(language);
  let scenario: Scenario<T> = { nodes: [], disks: {}, seed: 1, instructions: [], elapsed: 0 };
  const statements = readStatements(text);
  if (isParseError(statements)) return { ok: false, problems: [toProblem(file, 1, statements)] };
  for (const statement of statements) {
    const next = parseStatement(verbs, statement, scenario);
    if (!isParseError(next)) scenario = next;
    else problems.push(toProblem(file, statement.line, next));
    // Without nodes, every later node name would be reported as unknown.
    if (scenario.nodes.length === 0) break;
  }
  if (problems.length === 0)
    problems.push(...findMissingStatements(scenario, language).map((error) => toProblem(file, 1, error)));
  return problems.length === 0 ? { ok: true, value: scenario } : { ok: false, problems };
};

const parseStatement = <T extends CoreTypes>(
  verbs: ReadonlyMap<string, Verb<T>>,
  { words, text, line }: Statement,
  scenario: Scenario<T>,
): ParseResult<Scenario<T>> => {
  const [name = "", ...rest] = words;
  const verb = verbs.get(name);
  if (verb === undefined) return unknownVerb(name, verbs.keys());
  if (scenario.nodes.length === 0 && name !== "nodes")
    return parseError("SCN007", `"${name}" appears before the nodes statement`, "begin with: nodes COUNT");
  return verb.read({ words: rest, text, line }, scenario);
};

/**
 * Reports required statements that are missing. A scenario that cannot fail would pass vacuously, so it is
 * rejected.
 */
const findMissingStatements = <T extends CoreTypes>(
  { nodes, instructions }: Scenario<T>,
  { expect }: Language<T>,
): readonly ParseError[] => {
  if (nodes.length === 0)
    return [parseError("SCN007", "the scenario has no nodes statement", "begin with: nodes COUNT")];
  const has = (kind: string) => instructions.some((instruction) => instruction.kind === kind);
  return [
    ...(has("run") ? [] : [parseError("SCN007", "the scenario has no run statement", "add: run MS")]),
    ...(has("expect")
      ? []
      : [
          parseError(
            "SCN007",
            "the scenario has no expect statement",
            `add: ${expect.usage.split(" | ")[0] ?? ""}`,
          ),
        ]),
  ];
};

/** Returns all verbs of a core's scenario language. */
export const createVerbs = <T extends CoreTypes>(language: Language<T>): ReadonlyMap<string, Verb<T>> => {
  const commands = new Map<string, CommandVerb<ScriptCommand<T>>>(
    Object.entries({ ...faultVerbs(language.survivalKeyword), ...language.commands }),
  );
  return new Map<string, Verb<T>>([
    ["nodes", nodesVerb(language)],
    ["seed", seedVerb],
    ["at", atVerb(commands)],
    ["run", runVerb],
    ["expect", expectVerb(language)],
    ...[...commands].map(([name, verb]) => [name, immediateVerb(verb)] as const),
    ...Object.entries(language.verbs),
  ]);
};

/** `nodes 3` declares S1, S2 and S3. It must come first, because any other statement may refer to a node. */
const nodesVerb = <T extends CoreTypes>({ disk }: Language<T>): Verb<T> => {
  const usage = "nodes COUNT (1 to 9)";
  return {
    usage,
    read: ({ words: [word, ...extra] }, scenario) => {
      if (word === undefined || extra.length > 0) return usageError(usage);
      if (scenario.nodes.length > 0)
        return parseError("SCN007", "nodes is set twice", "remove one of the two statements");
      const count = parseNumber(word, 9);
      if (isParseError(count)) return count;
      if (count === 0) return parseError("SCN003", "a cluster needs at least one node", `usage: ${usage}`);
      const names = serverNames(count);
      const disks = Object.fromEntries(names.map((name) => [name, disk(count)]));
      return { ...scenario, nodes: names, disks };
    },
  };
};

/** `seed 7` sets the random seed. The default is 1. */
const seedVerb = {
  usage: "seed NUMBER",
  read: <T extends CoreTypes>(
    { words: [word, ...extra] }: Statement,
    scenario: Scenario<T>,
  ): ParseResult<Scenario<T>> => {
    if (word === undefined || extra.length > 0) return usageError(seedVerb.usage);
    const value = parseNumber(word, Number.MAX_SAFE_INTEGER);
    return isParseError(value) ? value : withSetting(scenario, { seed: value });
  },
};

/** `run 60000` advances virtual time. */
const runVerb = {
  usage: "run MS",
  read: <T extends CoreTypes>(
    { words: [word, ...extra] }: Statement,
    scenario: Scenario<T>,
  ): ParseResult<Scenario<T>> => {
    if (word === undefined || extra.length > 0) return usageError(runVerb.usage);
    const ms = parseMs(word);
    if (isParseError(ms)) return ms;
    const until = scenario.elapsed + ms;
    return { ...addInstruction(scenario, { kind: "run", until }), elapsed: until };
  },
};

type Commands<T extends CoreTypes> = ReadonlyMap<string, CommandVerb<ScriptCommand<T>>>;

/** `at 30000 pause S1` schedules a command at a future time. */
const atVerb = <T extends CoreTypes>(commands: Commands<T>): Verb<T> => {
  const usage = "at MS COMMAND";
  return {
    usage,
    read: ({ words: [time, name, ...words], line }, scenario) => {
      if (time === undefined || name === undefined) return usageError(usage);
      const ms = parseMs(time);
      if (isParseError(ms)) return ms;
      const verb = commands.get(name);
      if (verb === undefined) return unknownVerb(name, commands.keys());
      if (ms < scenario.elapsed)
        return parseError(
          "SCN007",
          `time ${ms} is in the past: the preceding run statements end at ${scenario.elapsed}`,
          "move the statement further up",
        );
      return addCommand(verb, { at: ms, words, line }, scenario);
    },
  };
};

/** `expect leader S2 term 1` is checked between `run` statements. */
const expectVerb = <T extends CoreTypes>({ expect: { usage, read } }: Language<T>): Verb<T> => ({
  usage,
  read: ({ words, text, line }, scenario) => {
    const expectation = read(words, scenario);
    return isParseError(expectation)
      ? expectation
      : addInstruction(scenario, { kind: "expect", line, text, expectation });
  },
});

/** Creates a verb that executes a command at the current time, for commands without `at`. */
export const immediateVerb = <T extends CoreTypes>(verb: CommandVerb<ScriptCommand<T>>): Verb<T> => ({
  usage: verb.usage,
  read: ({ words, line }, scenario) => addCommand(verb, { at: scenario.elapsed, words, line }, scenario),
});

const addCommand = <T extends CoreTypes>(
  verb: CommandVerb<ScriptCommand<T>>,
  { at: time, words, line }: Pick<Statement, "words" | "line"> & { readonly at: number },
  scenario: Scenario<T>,
): ParseResult<Scenario<T>> => {
  const command = verb.read(words, scenario);
  return isParseError(command)
    ? command
    : addInstruction(scenario, { kind: "command", at: time, command, line });
};
