import { openProject } from "../../../harness/cli/session/openProject.ts";
import { orFail } from "../../../harness/cli/session/command.ts";
import { stateAt } from "../../../harness/replay/simulation/behaviour.ts";
import { withGenerator } from "../../../harness/replay/simulation/generator.ts";
import type { SpecState } from "../../../harness/replay/driver.ts";
import type { TlaValue } from "../../../harness/spec/values/value.ts";

export interface Step {
  readonly action: string;
  readonly args: Readonly<Record<string, TlaValue>>;
  readonly before: SpecState;
  readonly after: SpecState;
}

export type Run = readonly Step[];

/** The options that select a model, in the API and in the commands. */
export interface Model {
  readonly spec: string;
  readonly cfg?: string;
  readonly outDir: string;
}

const RUN_COUNT = 120;
const RUN_LENGTH = 40;

/** Returns random behaviours of a model. */
export const simulateRuns = async (
  model: Model,
  seed: number,
  signal: AbortSignal,
): Promise<readonly Run[]> => {
  const context = { env: process.env, signal, progress: () => undefined };
  const { spec, session } = await openProject("graph", { ...model, jobs: "1" }, context, {
    purpose: "graph",
  });
  const behaviours = await withGenerator(spec, { ...session, seed }, ({ walk }) =>
    Promise.all(
      Array.from({ length: RUN_COUNT }, (_, index) => walk({ number: index + 1, length: RUN_LENGTH })),
    ),
  );
  return orFail(behaviours).map((behaviour) =>
    behaviour.transitions.map(({ step: { named }, target }, position) => ({
      action: named.action,
      args: named.args,
      before: stateAt(behaviour, position).values,
      after: target.values,
    })),
  );
};
