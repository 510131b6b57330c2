import { isObject } from "../../traces/format/jsonValue.ts";
import { nearestName } from "../../traces/problem.ts";
import type { ClusterOptions, RandomFault } from "./options.ts";

/** A failure of the cluster or of its description, with advice. */
export class ClusterError extends Error {
  readonly repair: string;

  constructor(message: string, repair: string) {
    super(message);
    this.repair = repair;
  }
}

type Defaulted =
  | "restartOn"
  | "events"
  | "clientEvents"
  | "roles"
  | "clients"
  | "timeout"
  | "stepTimeout"
  | "finishTimeout"
  | "readyTimeout"
  | "pace"
  | "minOperations"
  | "schedules"
  | "randomRuns"
  | "faults"
  | "steps";

export type Settings = ClusterOptions &
  Required<Pick<ClusterOptions, Defaulted>> & {
    /** Whether links can be cut, so that all traffic between nodes must be forwarded. */
    readonly hasLinkFaults: boolean;
  };

const MAX_NODES = 32;
const MAX_CLIENTS = 256;
const MAX_MS = 86_400_000;
const LINK_FAULTS: readonly RandomFault[] = ["isolate", "cut", "delay"];
const FAULTS: readonly RandomFault[] = [...LINK_FAULTS, "pause", "crash"];

type Rule = readonly [expected: string, accepts: (value: unknown) => boolean];

/** Names occur in schedules and in file names. */
const isName = (value: unknown): boolean => typeof value === "string" && /^\w[\w.-]{0,63}$/u.test(value);
const isFunction = (value: unknown): boolean => typeof value === "function";
const isString = (value: unknown): boolean => typeof value === "string";

const FUNCTION: Rule = ["a function", isFunction];

const integer = (min: number, max: number): Rule => [
  `an integer from ${min} to ${max}`,
  (value) => Number.isInteger(value) && min <= Number(value) && Number(value) <= max,
];

const names = (min: number): Rule => [
  `a list of ${min} to ${MAX_NODES} different names, each one word`,
  (value) =>
    Array.isArray(value) &&
    value.every(isName) &&
    new Set(value).size === value.length &&
    min <= value.length &&
    value.length <= MAX_NODES,
];

const named = (what: string, accepts: (value: unknown) => boolean): Rule => [
  `an object whose keys are single words and whose values are ${what}`,
  (value) => isObject(value) && Object.entries(value).every(([name, item]) => isName(name) && accepts(item)),
];

const RULES: Readonly<Record<keyof ClusterOptions, Rule>> = {
  nodes: names(1),
  ports: names(0),
  network: ['"private" or "proxies"', (value) => value === "private" || value === "proxies"],
  setup: FUNCTION,
  command: FUNCTION,
  restartOn: [
    "a list of exit codes from 0 to 255",
    (value) => Array.isArray(value) && value.every(integer(0, 255)[1]),
  ],
  env: FUNCTION,
  user: ["{ uid, gid }", (value) => isObject(value) && [value["uid"], value["gid"]].every(Number.isInteger)],
  ready: ["a function or a regular expression", (value) => isFunction(value) || value instanceof RegExp],
  events: named("regular expressions", (value) => value instanceof RegExp),
  clientEvents: names(0),
  roles: named("functions", isFunction),
  clients: integer(1, MAX_CLIENTS),
  operation: FUNCTION,
  client: FUNCTION,
  finish: FUNCTION,
  close: FUNCTION,
  keepData: ["true or false", (value) => typeof value === "boolean"],
  timeout: integer(1, MAX_MS),
  stepTimeout: integer(1, MAX_MS),
  finishTimeout: integer(1, MAX_MS),
  readyTimeout: integer(1, MAX_MS),
  pace: integer(0, MAX_MS),
  minOperations: integer(0, 2_000_000),
  schedules: named("schedules", (value) => isFunction(value) || [value].flat().every(isString)),
  randomRuns: integer(0, 1000),
  faults: [
    `a list of ${FAULTS.join(", ")}`,
    (value) => Array.isArray(value) && value.every((item) => FAULTS.some((fault) => fault === item)),
  ],
  steps: named("functions", isFunction),
  fromAction: named("functions", isFunction),
};

export const optionError = (message: string): ClusterError =>
  new ClusterError(
    `cluster(): ${message}`,
    "Correct the config file. docs/reference/clusters.md describes the options.",
  );

/** Validates the options and adds the defaults. */
export const toSettings = (input: ClusterOptions): Settings => {
  if (!isObject(input)) throw optionError("expected an object with options");
  const given = Object.entries(input).filter(([, value]) => value !== undefined);
  const rules = new Map(Object.entries(RULES));
  for (const [key, value] of given) {
    const rule = rules.get(key);
    if (rule === undefined)
      throw optionError(`unknown option ${key}; did you mean ${nearestName(key, [...rules.keys()]) ?? ""}?`);
    if (!rule[1](value)) throw optionError(`${key} must be ${rule[0]}`);
  }
  for (const key of ["nodes", "ports", "command"])
    if (given.every(([name]) => name !== key)) throw optionError(`${key} is missing`);
  const options = Object.fromEntries(given) as unknown as ClusterOptions;
  if (options.operation && options.client) throw optionError("operation and client cannot be combined");
  const hasLinks = options.nodes.length > 1 && options.ports.length > 0;
  const faults = (options.faults ?? FAULTS).filter((fault) => hasLinks || !LINK_FAULTS.includes(fault));
  const { timeout = 5000 } = options;
  return {
    restartOn: [],
    events: {},
    clientEvents: [],
    roles: {},
    clients: options.nodes.length,
    timeout,
    stepTimeout: timeout,
    finishTimeout: timeout,
    readyTimeout: 60_000,
    pace: 50,
    minOperations: 10,
    schedules: {},
    randomRuns: options.schedules === undefined ? 3 : 0,
    steps: {},
    ...options,
    faults,
    hasLinkFaults: faults.some((fault) => LINK_FAULTS.includes(fault)),
  };
};

export const hasClients = ({ operation, client, finish }: Settings): boolean =>
  (operation ?? client ?? finish) !== undefined;

export const hasHistory = (settings: Settings): boolean => hasClients(settings) && settings.minOperations > 0;
