import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { shardOfKey } from "../../common/shard.ts";
import { NO_DECLARATIONS, type Declarations } from "../../spec/load/declarations.ts";
import type { Project } from "../config/project.ts";
import type { Runs } from "./groupRuns.ts";
import { KEY_DIGEST, planShard, type ShardPlan } from "./shardPlan.ts";

const root = directoryForSuite();
const write = (name: string, text: string): string => {
  writeFileSync(path.join(root, name), text);
  return path.join(root, name);
};
const trace = write("run.ndjson", '{"format":"tla-trace","version":1}\n');
const [log, rotated, otherLog] = [write("a.log", "a\n"), write("a.log.1", "aa\n"), write("b.log", "bbb\n")];
const KEYS = Array.from({ length: 20 }, (_, index) => `key ${index}`);

const planAll = (
  inputs: Runs,
  declarations: Partial<Declarations> = {},
  mustReject?: Project["mustReject"],
) => {
  const project = {
    declarations: { ...NO_DECLARATIONS, conversion: "fromLog", ...declarations },
    declaredIn: { file: otherLog },
    mustReject,
  } as Project;
  const plans = [1, 2, 3].map((index) => planShard(inputs, project, { shard: { index, of: 3 } }));
  return Promise.all(plans).then((all) => ({ plans: all, project }));
};

/** Returns the numbers of the shards that check a run. */
const ownersOf = (plans: readonly ShardPlan[], input: Runs[number], name?: string): readonly number[] =>
  plans.flatMap((plan, index) => {
    const file = typeof input === "string" ? input : (input.files.at(-1) ?? "");
    return plan.runs.includes(input) && plan.ownsRun(name, file) ? [index + 1] : [];
  });

it("divides named runs by key, and everything else by size", async () => {
  const inputs = [trace, { files: [rotated, log] }, otherLog];
  const { plans } = await planAll(inputs);
  expect(inputs.map((input) => ownersOf(plans, input))).toEqual([[1], [2], [3]]);
  expect(plans.filter(({ runs }) => runs.includes(trace))).toHaveLength(1);
  for (const input of inputs.slice(1))
    for (const key of KEYS) expect(ownersOf(plans, input, key)).toEqual([shardOfKey(key, 3)]);
});

it("keeps a log whole for fromRun, for mustReject without a run, and if two inputs contain it", async () => {
  const overlapping = [{ files: [log] }, { files: [log, otherLog] }];
  for (const [inputs, { plans }] of [
    [[log], await planAll([log], { conversion: "fromRun" })],
    [[log], await planAll([log], {}, [{ file: log, line: 1 }])],
    [overlapping, await planAll(overlapping)],
  ] as const)
    for (const input of inputs)
      for (const key of KEYS) expect(ownersOf(plans, input, key)).toEqual(ownersOf(plans, input).slice(0, 1));
});

it("applies an entry of mustReject only in the shard of its run", async () => {
  const { plans, project } = await planAll(
    [log],
    {},
    KEYS.map((run) => ({ file: log, line: 1, run })),
  );
  for (const plan of plans)
    expect(plan.withOwnNegativeRuns(project).mustReject?.map(({ run }) => run)).toEqual(
      KEYS.filter((key) => plan.ownsRun(key, log)),
    );
});

it("is compatible with shards that divide only files, until a log names a run", async () => {
  const { plans, project } = await planAll([log]);
  for (const plan of plans) {
    plan.ownsRun(undefined, log);
    expect(Object.keys(await plan.inputDigests([log], project))).toEqual(["traces"]);
    plan.ownsRun("key", log);
    expect(Object.keys(await plan.inputDigests([log], project))).toEqual(["traces", KEY_DIGEST]);
  }
});
