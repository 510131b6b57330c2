import { describe, expect, test } from "vitest";
import { registerCluster } from "./fixtures/registerCluster.ts";
import { formatSchedule, parseSchedule, randomSchedule } from "./schedule.ts";
import { toSettings } from "./settings.ts";

const settingsWith = (options: object = {}) =>
  toSettings({ ...registerCluster, nodes: ["a", "b", "c"], ...options });
const parse = (text: string, options?: object) =>
  parseSchedule({ text, file: "test.scenario" }, settingsWith(options));

describe("parseSchedule", () => {
  test.for<readonly [string, object]>([
    ["cut a>leader", { kind: "cut", links: [{ from: "a", to: "leader" }] }],
    ["heal a b", { kind: "heal", links: [{ from: "a" }, { from: "b" }] }],
    ["heal", { kind: "healAll" }],
    ["kill follower2", { kind: "crash", node: "follower2" }],
    ["pause written for 20", { kind: "pause", node: "written", forMs: 20 }],
    ["delay 5..9", { kind: "delay", range: { min: 5, max: 9 } }],
    ["delay a 7", { kind: "delay", node: "a", range: { min: 7, max: 7 } }],
    ["sleep 3 # a comment; crash a", { kind: "run", ms: 3 }],
    ["await elected within 5", { kind: "await", event: "elected", ms: 5 }],
  ])("reads %s", ([text, action]) => {
    expect(parse(text)).toMatchObject({ value: { steps: [{ action }] } });
  });

  test.for<readonly [string, string, object?]>([
    ["explode a", "SCN001"],
    ["skew a 2", "SCN001"],
    ["crash follower3", "SCN001"],
    ["crash leader", "SCN001", { events: {} }],
    ["run 1s", "SCN003"],
    ["cut a b noticed in 1..2", "SCN006"],
    ["repeat 0", "SCN006"],
    ["await elected within", "SCN006"],
    ["await elceted", "SCN001"],
    ["isolate a", "SCN012", { faults: ["crash"] }],
    ["isolate a", "SCN012", { nodes: ["a"] }],
  ])("rejects %s with %s", ([text, code, options]) => {
    expect(parse(`run 1; heal\r\n${text}`, options)).toMatchObject({ problems: [{ code, line: 2 }] });
  });

  test("reads what formatSchedule writes", () => {
    const parsed = parse("repeat 3; isolate  leader\nawait elected");
    expect(parsed.ok && formatSchedule(parsed.value)).toBe("repeat 3\nisolate leader\nawait elected\n");
  });
});

test.for([{}, { events: {} }, { nodes: ["a"] }, { faults: ["cut"] }])(
  "random schedules are valid and depend on the seed: %j",
  (options) => {
    const texts = Array.from({ length: 50 }, (_, seed) => randomSchedule(seed, settingsWith(options)));
    expect(texts.filter((text) => !parse(text, options).ok)).toEqual([]);
    expect(new Set(texts).size).toBeGreaterThan(30);
    expect(randomSchedule(7, settingsWith(options))).toBe(texts[7]);
  },
);

test.for<readonly [object, string]>([
  [{ comand: () => [] }, "did you mean command?"],
  [{ nodes: ["a", "a"] }, "nodes must be"],
  [{ nodes: ["../a"] }, "nodes must be"],
  [{ command: undefined }, "command is missing"],
  [{ events: { up: "text" } }, "regular expressions"],
  [{ minOperations: -1 }, "minOperations must be"],
  [{ restartOn: [256] }, "restartOn must be"],
  [{ client: () => ["true"] }, "cannot be combined"],
])("invalid options are refused: %j", ([options, message]) => {
  expect(() => settingsWith(options)).toThrow(message);
});
