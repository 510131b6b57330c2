import { rmSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import * as Schema from "@effect/schema/Schema";
import { build } from "esbuild";
import { packageFile } from "../../harness/common/files.ts";
import type { NodeSink, NodeTransition } from "../../impl/cluster/tcp/node.ts";
import { hasSink, noSink, serverNames } from "../../impl/cluster/world.ts";
import type { Election, Transition, TransitionSink } from "../../impl/election/core.ts";
import { randomScenario, simulate } from "../../impl/election/simulate.ts";
import { step } from "../../impl/elector/step.ts";
import type { ElectorInput, ElectorState, NodeId } from "../../impl/elector/types.ts";
import { nodeEvent, transitionEvent } from "../../impl/systems/election/projection.ts";
import { recordTrace } from "../../traces/recorder/record.ts";
import { eventLine } from "../../traces/recorder/recordLine.ts";
import { isTraceEvent } from "../../traces/format/validateLine.ts";
import { Event } from "../../traces/format/traceDefinition.ts";
import { compareVariants, median, type Bench, type Benchmark, type Variant } from "./runner.ts";

/**
 * Measures the overhead of tracing on the pure core, in the simulated cluster, and when writing a trace file. Also
 * compares the trace validator with `@effect/schema`. Only the ratios are meaningful.
 */
export const traceBenchmark: Benchmark<"seed" | "steps" | "rounds"> = {
  sizes: { seed: 1, steps: 16_000, rounds: 40 },
  /** `steps` is the chunk size on the pure core. All slower variants use a tenth of it. */
  run: async (bench, { seed, steps, rounds: counted }) => {
    const rounds = { seed, warmUp: Math.ceil(counted / 4), counted };
    const few = Math.ceil(steps / 10);
    const prepared = collectSteps(seed, few);
    const chunks = { few: prepared, many: Array.from({ length: 10 }, () => prepared).flat() };
    const file = path.join(bench.directory, "S1.ndjson");
    // The tightest limit needs the most rounds, and the core is fast.
    compareVariants(bench, "1. the pure core", coreVariants(chunks), { ...rounds, counted: 5 * counted });
    compareVariants(bench, "2. the simulated cluster", clusterVariants(seed, few), rounds);
    compareVariants(bench, "3. the trace of a process", fileVariants(chunks, file), rounds);
    compareVariants(bench, "4. validating events", validatorVariants(seed, few), rounds);
    await compareLoadTimes(bench, rounds.warmUp);
  },
};

/** The inputs of one step of a node. */
interface StepInput {
  readonly state: ElectorState;
  readonly input: ElectorInput;
  readonly connected: readonly NodeId[];
}

/** Slow variants run `few` steps and fast variants run `many`, so that every chunk takes milliseconds. */
interface Chunks {
  readonly few: readonly StepInput[];
  readonly many: readonly StepInput[];
}

/** Collects the steps that take an action in a random run of three nodes with fault injection. */
export const collectSteps = (seed: number, steps: number): readonly StepInput[] => {
  const prepared: StepInput[] = [];
  const observedStep: typeof step = (state, input) => {
    const result = step(state, input);
    const connected = state.nodes.filter((node) => node !== state.self);
    if (result.action !== null) prepared.push({ state, input, connected });
    return result;
  };
  simulate({ ...randomScenario({ nodes: serverNames(3), seed, steps, faults: true }), step: observedStep });
  return prepared;
};

/** The pure core: `step` alone, and `step` with different sinks. */
const coreVariants = ({ many }: Chunks): readonly Variant[] => {
  // Retain the steps beyond their chunk, so that the measurement includes the cost of garbage collection.
  let retained: NodeTransition<Election>[] = [];
  const retainAll = (): number => {
    retained = [];
    return traceAll(many, (transition) => `${retained.push(transition)}`);
  };
  return [
    { name: "step() alone", run: () => stepAll(many) },
    { name: "no-op sink, the default of a driver", limit: 1.05, run: () => traceAll(many, NO_SINK) },
    { name: "a sink that discards each step", run: () => traceAll(many, () => "") },
    { name: "a sink that retains each step", limit: 3, run: retainAll },
  ];
};

/** The work that a node does before it sends the messages of a step (impl/systems/election/tcpNode.ts). */
const fileVariants = ({ few }: Chunks, file: string): readonly Variant[] => [
  { name: "step() alone", run: () => stepAll(few) },
  { name: "recorded without a file", run: () => recordAll(few, undefined) },
  { name: "recorded to a file: write(2) at each step", run: () => recordAll(few, file) },
];

/** The default sink of the simulated cluster. */
const NO_SINK = noSink as unknown as NodeSink<Election>;

const stepAll = (prepared: readonly StepInput[]): number => {
  let last: unknown;
  for (const { state, input } of prepared) last = step(state, input);
  return countIf(last, prepared);
};

const traceAll = (prepared: readonly StepInput[], sink: NodeSink<Election>): number => {
  let last: unknown;
  for (const { state: before, input, connected } of prepared) {
    const result = step(before, input);
    const { action, state } = result;
    // The same condition as in the simulated cluster (impl/cluster/eventQueue.ts).
    if (action !== null && hasSink(sink)) sink({ action, state, connected, at: input.now });
    last = result;
  }
  return countIf(last, prepared);
};

/** Uses the last result, so that the compiler cannot remove the steps. */
const countIf = (last: unknown, prepared: readonly StepInput[]): number =>
  last === undefined ? 0 : prepared.length;

const recordAll = (prepared: readonly StepInput[], file: string | undefined): number => {
  if (file !== undefined) rmSync(file, { force: true });
  const trace = recordTrace({ spec: "BlazingMQLeaderElection", file, node: "S1" });
  const steps = traceAll(prepared, (transition) => {
    const { action, args, state } = nodeEvent(transition);
    return trace.step(action, args, state);
  });
  trace.close();
  return steps;
};

/**
 * The simulated cluster of three nodes, with fault injection. It always has a sink, so the default is the baseline.
 */
const clusterVariants = (seed: number, steps: number): readonly Variant[] => {
  const schedule = randomScenario({ nodes: serverNames(3), seed, steps, faults: true });
  const run = (sink: TransitionSink): number => simulate({ ...schedule, sink }).steps;
  // Retain the steps beyond their chunk, so that the measurement includes the cost of garbage collection.
  let retained: Transition[] = [];
  const retainAll = (): number => {
    retained = [];
    return run((transition) => void retained.push(transition));
  };
  return [
    { name: "no-op sink, the default", run: () => simulate(schedule).steps },
    { name: "a sink that discards each step", run: () => run(() => undefined) },
    { name: "recording: retaining the steps", limit: 3, run: retainAll },
    {
      name: "recording: retaining the steps and converting them to events",
      limit: 3,
      run: () => {
        const steps = retainAll();
        return retained.map(transitionEvent).length === 0 ? 0 : steps;
      },
    },
  ];
};

/** Validates the parsed events of a random run of three nodes. */
const validatorVariants = (seed: number, steps: number): readonly Variant[] => {
  const transitions: Transition[] = [];
  const scenario = randomScenario({ nodes: serverNames(3), seed, steps, faults: true });
  simulate({ ...scenario, sink: (transition) => void transitions.push(transition) });
  const events = transitions.map((transition, index): unknown =>
    JSON.parse(eventLine({ ...transitionEvent(transition), id: undefined, seq: index + 1 })),
  );
  const decode = Schema.decodeUnknownResult(Event, { onExcessProperty: "error" });
  const validateAll = (isValid: (event: unknown) => boolean) => (): number => {
    if (!events.every(isValid)) throw new Error("the benchmark generated an invalid event");
    return events.length;
  };
  return [
    { name: "traces/format/validateLine.ts", run: validateAll(isTraceEvent) },
    { name: "@effect/schema", run: validateAll((event) => decode(event)._tag === "Success") },
  ];
};

/** Compares the time to import each validator from a bundle like the published one. */
const compareLoadTimes = async ({ directory, compare }: Bench, rounds: number): Promise<void> => {
  await build({
    entryPoints: [
      packageFile("traces", "format", "validateLine.ts"),
      packageFile("traces", "format", "traceDefinition.ts"),
    ],
    outdir: directory,
    outExtension: { ".js": ".mjs" },
    bundle: true,
    format: "esm",
    minifyWhitespace: true,
    minifySyntax: true,
  });
  const loadTime = async (name: string, round: number): Promise<number> => {
    const start = performance.now();
    // The query string bypasses the module cache.
    await import(`${pathToFileURL(path.join(directory, `${name}.mjs`)).href}?${round}`);
    return performance.now() - start;
  };
  const ratios: number[] = [];
  for (let round = 0; round < rounds; round++)
    ratios.push((await loadTime("traceDefinition", round)) / (await loadTime("validateLine", round)));
  compare("loading @effect/schema instead of traces/format/validateLine.ts", median(ratios));
};
