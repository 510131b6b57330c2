import { linksAmong, type Fault, type Link, type Range } from "../../traces/scenario/faults.ts";
import { faultVerbs } from "../../traces/scenario/faultVerbs.ts";
import {
  isParseError,
  parseError,
  parseLink,
  parseMs,
  parseNode,
  parseNumber,
  parseRange,
  readStatements,
  toProblem,
  unknownVerb,
  usageError,
  type CommandVerb,
  type NodeScope,
  type ParseResult,
  type ScenarioSource,
} from "../../traces/scenario/syntax.ts";
import { failure, success, type Problem, type Result } from "../../traces/problem.ts";
import { createRandomFraction } from "../replay/sample.ts";
import type { RandomFault } from "./options.ts";
import type { Settings } from "./settings.ts";

export type Action =
  | Extract<
      Fault,
      { kind: "pause" | "resume" | "cut" | "heal" | "disconnect" | "crash" | "stop" | "restart" }
    >
  | { readonly kind: "isolate"; readonly node: string }
  /** Without `link` and `node`, the delay applies to all links. */
  | { readonly kind: "delay"; readonly range: Range; readonly link?: Link; readonly node?: string }
  | { readonly kind: "healAll" }
  | { readonly kind: "run"; readonly ms: number }
  | { readonly kind: "await"; readonly event: string; readonly ms: number }
  | {
      readonly kind: "custom";
      readonly verb: string;
      readonly node: string;
      readonly args: readonly string[];
    }
  | { readonly kind: "repeat"; readonly count: number };

export interface Step {
  readonly text: string;
  /** Its nodes may be roles, which are resolved when the step is executed. */
  readonly action: Action;
}

export interface Schedule {
  readonly steps: readonly Step[];
  /** The number of runs that the schedule asks for. */
  readonly repeat: number;
}

export const SCHEDULE_SUFFIX = ".scenario";

/** How long a step waits for an event or a role, unless it says otherwise. */
export const AWAIT_MS = 20_000;

export const MAX_RUNS = 1000;

const LINK_ACTIONS: ReadonlySet<Action["kind"]> = new Set(["cut", "isolate", "delay", "disconnect"]);

export const eventNames = ({ events, clientEvents }: Settings): readonly string[] => [
  ...Object.keys(events),
  ...clientEvents,
];

/** Returns `leader` and the followers, if the cluster can tell its leader. */
export const leaderRoles = (settings: Settings): readonly string[] =>
  Object.hasOwn(settings.roles, "leader") || eventNames(settings).includes("elected")
    ? settings.nodes.map((_, index) => (index === 0 ? "leader" : `follower${index}`))
    : [];

/** Parses a schedule. Problems: SCN001, SCN003, SCN006, SCN011 and SCN012. */
export const parseSchedule = ({ text, file }: ScenarioSource, settings: Settings): Result<Schedule> => {
  const statements = readStatements(text);
  if (isParseError(statements)) return failure(toProblem(file, 1, statements));
  const verbs = createVerbs(settings);
  const names = [settings.nodes, leaderRoles(settings), Object.keys(settings.roles), eventNames(settings)];
  const scope = { nodes: [...new Set(names.flat())] };
  const problems: Problem[] = [];
  const steps: Step[] = [];
  let repeat = 1;
  for (const {
    words: [verb = "", ...words],
    line,
  } of statements) {
    const action = verbs.get(verb)?.read(words, scope) ?? unknownVerb(verb, verbs.keys());
    if (isParseError(action)) problems.push(toProblem(file, line, action));
    else if (LINK_ACTIONS.has(action.kind) && !settings.hasLinkFaults)
      problems.push(toProblem(file, line, NO_LINKS));
    else if (action.kind === "repeat") repeat = action.count;
    else steps.push({ text: [verb, ...words].join(" "), action });
  }
  return problems.length === 0 ? success({ steps, repeat }) : failure(...problems);
};

const NO_LINKS = parseError(
  "SCN012",
  "this cluster has no links to cut or delay",
  'give it several nodes and a port, and include "cut" in its faults',
);

export const formatSchedule = ({ steps, repeat }: Schedule): string =>
  [...(repeat === 1 ? [] : [`repeat ${repeat}`]), ...steps.map(({ text }) => text), ""].join("\n");

const createVerbs = (settings: Settings): ReadonlyMap<string, CommandVerb<Action>> => {
  const shared = faultVerbs("");
  const heal = realVerb(shared.heal);
  const crash = realVerb(shared.crash);
  return new Map<string, CommandVerb<Action>>([
    ...(["cut", "disconnect", "pause", "resume", "stop", "restart"] as const).map(
      (name) => [name, realVerb(shared[name])] as const,
    ),
    [
      "heal",
      {
        ...heal,
        read: (words, scope) => (words.length === 0 ? { kind: "healAll" } : heal.read(words, scope)),
      },
    ],
    ["crash", crash],
    ["kill", crash],
    ["isolate", nodeVerb("isolate NODE", 0, (node) => ({ kind: "isolate", node }))],
    ["delay", DELAY],
    ["run", RUN],
    ["sleep", RUN],
    ["await", awaitVerb(eventNames(settings))],
    ["repeat", REPEAT],
    ...Object.keys(settings.steps).map(
      (verb) =>
        [
          verb,
          nodeVerb(`${verb} NODE [ARGUMENT ...]`, Infinity, (node, args) => ({
            kind: "custom",
            verb,
            node,
            args,
          })),
        ] as const,
    ),
  ]);
};

/** Only a simulation can choose when a fault is noticed, and what survives a crash. */
const realVerb = (verb: CommandVerb<Fault>): CommandVerb<Action> => {
  const usage = verb.usage.replace(/ \[(?:noticed| N\]).*/u, "");
  return {
    usage,
    read: (words, scope) => {
      const fault = words.includes("noticed") ? usageError(usage) : verb.read(words, scope);
      return isParseError(fault) && fault.repair === usageError(verb.usage).repair
        ? usageError(usage)
        : (fault as ParseResult<Action>);
    },
  };
};

const nodeVerb = (
  usage: string,
  maxArgs: number,
  toAction: (node: string, args: readonly string[]) => Action,
): CommandVerb<Action> => ({
  usage,
  read: ([name, ...args], scope) => {
    const node = name === undefined || args.length > maxArgs ? usageError(usage) : parseNode(name, scope);
    return isParseError(node) ? node : toAction(node, args);
  },
});

const DELAY: CommandVerb<Action> = {
  usage: "delay [NODE | FROM>TO] MS | MIN..MAX",
  read: (words: readonly string[], scope: NodeScope) => {
    const [time, target, ...extra] = words.toReversed();
    if (time === undefined || extra.length > 0) return usageError(DELAY.usage);
    const range = parseRange(time.includes("..") ? time : `${time}..${time}`);
    if (isParseError(range)) return range;
    if (target === undefined) return { kind: "delay", range };
    const place = target.includes(">") ? parseLink(target, scope) : parseNode(target, scope);
    if (isParseError(place)) return place;
    return typeof place === "string"
      ? { kind: "delay", range, node: place }
      : { kind: "delay", range, link: place };
  },
};

const RUN: CommandVerb<Action> = {
  usage: "run MS",
  read: ([word, ...extra]) => {
    const ms = word === undefined || extra.length > 0 ? usageError(RUN.usage) : parseMs(word);
    return isParseError(ms) ? ms : { kind: "run", ms };
  },
};

const REPEAT: CommandVerb<Action> = {
  usage: `repeat COUNT (1 to ${MAX_RUNS})`,
  read: ([word, ...extra]) => {
    const count = word === undefined || extra.length > 0 ? 0 : parseNumber(word, MAX_RUNS);
    if (isParseError(count)) return count;
    return count === 0 ? usageError(REPEAT.usage) : { kind: "repeat", count };
  },
};

const awaitVerb = (events: readonly string[]): CommandVerb<Action> => {
  const usage = "await EVENT [within MS]";
  return {
    usage,
    read: ([event, within, time, ...extra]) => {
      if (
        event === undefined ||
        (within !== undefined && (within !== "within" || time === undefined)) ||
        extra.length > 0
      )
        return usageError(usage);
      if (!events.includes(event))
        return parseError(
          "SCN001",
          `there is no event "${event}"`,
          `declare it in events or clientEvents (declared: ${events.join(", ") || "none"})`,
        );
      const ms = time === undefined ? AWAIT_MS : parseMs(time);
      return isParseError(ms) ? ms : { kind: "await", event, ms };
    },
  };
};

const RANDOM_EPISODES = 3;
const FAULT_DURATIONS = [500, 1500, 3000];

/** Returns the text of a schedule in which each fault is healed before the next. Half of them aim at the leader. */
export const randomSchedule = (seed: number, settings: Settings): string => {
  const fraction = createRandomFraction(seed);
  let draws = 0;
  const pick = <T>(items: readonly T[]): T | undefined =>
    items[Math.floor(fraction(0, draws++) * items.length)];
  const roles = leaderRoles(settings);
  const targets = roles.length > 0 ? roles : settings.nodes;
  const drawFault = (): string => {
    const node =
      (roles.length > 0 && pick([true, false]) === true
        ? "leader"
        : pick(targets.slice(roles.length > 1 ? 1 : 0))) ?? "";
    const link = pick(linksAmong(targets).filter(({ from, to }) => from === node || to === node));
    const texts: Readonly<Record<RandomFault, string>> = {
      isolate: `isolate ${node}`,
      cut: `cut ${link?.from ?? ""}${pick([">", " "]) ?? ""}${link?.to ?? ""}`,
      delay: `delay ${node} 100..300`,
      pause: `pause ${node}`,
      crash: `crash ${node}`,
    };
    const fault = pick(settings.faults);
    return fault === undefined ? "" : texts[fault];
  };
  const episodes = Array.from({ length: RANDOM_EPISODES }, () => [
    "run 500",
    drawFault(),
    `run ${pick(FAULT_DURATIONS) ?? 0}`,
    "heal",
  ]);
  return [...episodes.flat(), "run 500"].join("\n");
};
