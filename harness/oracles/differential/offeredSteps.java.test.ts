import { describe, expect, test } from "vitest";
import type { Trace } from "../../../traces/format/trace.ts";
import type { Result } from "../../../traces/problem.ts";
import { Debugger } from "../../debug/debugger.ts";
import type { State } from "../../debug/protocol.ts";
import { withEvaluatorPool } from "../../evaluator/pool.ts";
import type { EnabledAction, TraceReport } from "../../check/checkReport.ts";
import { validateRunsToReport, withTempDir } from "../../check/fixtures/validate.ts";
import { loadGeneratedSpec, withSettings } from "./fixtures/compare.ts";
import { generateSpec, MODULE_NAME } from "./fixtures/generateSpec.ts";
import { initialNodes, takeEdge, type Model, type Settings } from "./fixtures/oracle.ts";
import { createRandom, itemAt, type Random } from "./fixtures/random.ts";
import { readIntegerEnv, scaledCount, TEST_SEED } from "./fixtures/seeds.ts";

// After a prefix of a trace, a step is offered if and only if the prefix with that step as its next event conforms.

type Step = Pick<EnabledAction, "action"> & Partial<EnabledAction>;

const keyOf = ({ action, args = {} }: Step): string =>
  `${action} ${JSON.stringify(Object.entries(args).sort())}`;

const sortedKeys = (steps: readonly Step[]): readonly string[] => [...new Set(steps.map(keyOf))].sort();

const toTrace = (steps: readonly Step[], index = 0): Trace => ({
  file: String(index),
  header: { format: "tla-trace", version: 1, spec: MODULE_NAME },
  events: steps.map((step, position) => ({ line: position + 2, event: { seq: position + 1, ...step } })),
});

const valueOf = <T>(result: Result<T>): T => {
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

/** Logs a random behaviour, without some silent steps and arguments. `isCritical` is set if a property rules out a next step. */
const randomPrefix = (model: Model, random: Random): { steps: readonly Step[]; isCritical: boolean } => {
  const { graph, settings } = model;
  const steps: Step[] = [];
  let node = random.pick(initialNodes(model));
  let silentSteps = 0;
  for (let length = random.between(1, 8); length > 0; length -= 1) {
    const moves = itemAt(graph.edges, node.state).flatMap((edge) =>
      takeEdge(model, node, edge).map((next) => ({ edge, next })),
    );
    if (moves.length === 0) break;
    const { edge, next } = random.pick(moves);
    const isSilent = settings.silent.includes(edge.action) && silentSteps < (settings.maxSilent ?? 0);
    if (!isSilent) steps.push({ action: edge.action, ...(random.chance(0.8) && { args: edge.args }) });
    silentSteps = isSilent ? silentSteps + 1 : 0;
    node = next;
  }
  const isCritical = itemAt(graph.edges, node.state).some((edge) => takeEdge(model, node, edge).length === 0);
  return { steps, isCritical };
};

interface Offer {
  readonly steps: readonly Step[];
  /** The steps that are marked as violating a property. */
  readonly forbidden: readonly (Step & { readonly violates: readonly string[] })[];
  readonly isComplete: boolean;
}

/** Returns what a user finds who tries every matching state, and who takes the silent steps by hand. */
const offerOfDebugger = async (
  debug: Debugger,
  prefix: readonly Step[],
  { silent, maxSilent = 0 }: Settings,
): Promise<Offer> => {
  const { number: trace } = valueOf(await debug.validate(prefix));
  const matching = valueOf(await debug.states({ trace, position: prefix.length }));
  const lists = [];
  let { states } = matching;
  for (let silentSteps = 0; silentSteps <= maxSilent; silentSteps += 1) {
    const successors = new Map<string, State>();
    for (const state of states) {
      const list = valueOf(await debug.steps(state));
      lists.push(list);
      for (const { action, after, violates } of list.steps)
        if (silent.includes(action) && violates.length === 0) successors.set(JSON.stringify(after), after);
    }
    states = [...successors.values()];
  }
  const steps = lists.flatMap((list) => list.steps);
  return {
    steps: steps.filter(({ violates }) => violates.length === 0),
    forbidden: steps.filter(({ violates }) => violates.length > 0),
    isComplete: [matching, ...lists].every(({ incompleteReason }) => incompleteReason === undefined),
  };
};

const offerOfReport = ({ divergence }: TraceReport): Offer => ({
  steps: divergence?.enabled ?? [],
  forbidden: divergence?.forbidden ?? [],
  isComplete: divergence?.incomplete?.some(({ what }) => what === "enabled") !== true,
});

/** An incomplete offer may omit steps. */
const expectOffer = ({ steps, isComplete }: Offer, conforming: readonly Step[], context: string): void => {
  const [offered, expected] = [sortedKeys(steps), sortedKeys(conforming)];
  expect
    .soft(offered, context)
    .toEqual(isComplete ? expected : expected.filter((key) => offered.includes(key)));
};

/** Compares the offers after random prefixes, and returns labels for the kinds of cases that were compared. */
const compareOffers = (seed: number, prefixCount: number, isCached: boolean): Promise<readonly string[]> =>
  withTempDir(async (directory) => {
    const {
      spec: generated,
      graph,
      loaded,
      session: tlc,
    } = await loadGeneratedSpec(seed, directory, isCached);
    const random = createRandom(seed, 1);
    const settings: Settings =
      seed % 2 === 0
        ? { silent: [], compose: {} }
        : { silent: [random.pick(generated.actions).name], maxSilent: random.between(1, 2), compose: {} };
    const model = { graph, settings, properties: generated.properties };
    if (initialNodes(model).length === 0) return [];
    const spec = withSettings(loaded, settings);
    const edges = graph.edges.flat().map(({ action, args }): Step => ({ action, args }));
    const candidates = [...new Map(edges.map((step) => [keyOf(step), step])).values()];
    const walks = Array.from({ length: 20 * prefixCount }, () => randomPrefix(model, random));
    const prefixes = [...walks.filter(({ isCritical }) => isCritical).slice(0, prefixCount - 1), ...walks]
      .map(({ steps }) => steps)
      .filter((steps) => steps.length > 0)
      .slice(0, prefixCount);
    if (prefixes.length === 0) return [];

    return withEvaluatorPool(tlc, async (session) => {
      const validate = async (traces: readonly (readonly Step[])[], reasons: "conforms" | "all") => {
        const options = { ...session, reasons, includeLikelyCauses: false };
        const { traces: reports, errors } = await validateRunsToReport(traces.map(toTrace), spec, options);
        expect(errors).toEqual([]);
        return reports.toSorted((left, right) => Number(left.file) - Number(right.file));
      };
      const [opened = []] = prefixes;
      const debug = new Debugger(
        { trace: toTrace(opened), report: itemAt(await validate([opened], "conforms"), 0) },
        spec,
        {
          session,
          system: { options: { files: {}, values: {} }, hasDriver: false },
        },
      );
      const labels: string[] = [];
      for (const prefix of prefixes) {
        const context = `seed ${seed}, after ${JSON.stringify(prefix)}`;
        const reports = await validate(
          candidates.map((step) => [...prefix, step]),
          "conforms",
        );
        const withVerdict = (verdict: string) =>
          candidates.filter((_, index) => reports[index]?.verdict === verdict);
        const [conforming, diverging] = [withVerdict("conforms"), withVerdict("diverges")];
        expect(conforming.length + diverging.length, context).toBe(candidates.length);

        const offer = await offerOfDebugger(debug, prefix, settings);
        expectOffer(offer, conforming, `debug, ${context}`);
        const forbidden = offer.forbidden.filter((step) => sortedKeys(diverging).includes(keyOf(step)));
        const kindOf = (name: string): string => itemAt(generated.properties, Number(name.at(-1))).kind;
        if (offer.isComplete)
          labels.push("debug", ...forbidden.flatMap(({ violates }) => violates.map(kindOf)));
        if (offer.isComplete && settings.silent.length > 0) labels.push("silent steps");

        const [mismatch] = [...forbidden, ...diverging];
        if (mismatch === undefined) continue;
        const { action, args } = mismatch;
        const reported = offerOfReport(itemAt(await validate([[...prefix, { action, args }]], "all"), 0));
        expectOffer(reported, conforming, `explain ${keyOf(mismatch)}, ${context}`);
        if (reported.isComplete) labels.push("explain");
      }
      await debug.close();
      return labels;
    });
  });

const KINDS = ["debug", "explain", "silent steps", "invariant", "[][A]_v", "[](P => []Q)"];

describe("explain and debug offer exactly the steps that the search can take", () => {
  test("on two specs", async () => {
    const labels: string[] = [];
    for (const seed of [454, 857]) labels.push(...(await compareOffers(seed, 5, true)));
    expect(labels).toEqual(expect.arrayContaining(KINDS));
  });

  describe("on many specs", { tags: "nightly" }, () => {
    const firstSeed = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;
    const seeds = Array.from(
      { length: readIntegerEnv("DIFFERENTIAL_SPECS") ?? scaledCount(200) },
      (_, index) => firstSeed + index,
    ).filter((seed) => generateSpec(seed).properties.length > 0);
    const labels = new Set<string>();

    test.each(seeds)("seed %i", async (seed) => {
      for (const label of await compareOffers(seed, 12, false)) labels.add(label);
    });

    test.skipIf(seeds.length < 50)("each kind of case occurs", () => {
      expect([...labels]).toEqual(expect.arrayContaining(KINDS));
    });
  });
});
