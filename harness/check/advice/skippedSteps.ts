import { detached } from "../../../traces/logs/logEntry.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { createNameFinder } from "../../common/words.ts";
import type { SkippedStep } from "../checkReport.ts";
import { type MergedRun } from "../input/mergedRuns.ts";
import { readRuns } from "../input/runReader.ts";
import type { SkipListener } from "../../../traces/logs/converters/converter.ts";

/** The number of kinds that are reported for each action. */
const MAX_KINDS = 5;

/**
 * Finds the skipped records whose message has the name of an action. It reads the logs again, because the counts of a
 * run lack rare kinds and the ends of long messages, and because a skipped record does not say which run it is from.
 */
export const findSkippedSteps = async (
  actions: readonly string[],
  logs: MergedRun,
  spec: LoadedSpec,
): Promise<readonly SkippedStep[]> => {
  const findActions = createNameFinder(actions);
  const steps = new Map<string, SkippedStep>();
  const onSkip: SkipListener = (message, kind, { file, line }) => {
    for (const action of findActions(message)) {
      const key = `${action} ${kind}`;
      const step = steps.get(key) ?? { action, kind: detached(kind), count: 0, file, line };
      steps.set(key, { ...step, count: step.count + 1 });
    }
  };
  const { declarations } = spec;
  if (declarations?.fromLog === undefined) return [];
  await readRuns([logs], {
    ...spec,
    declarations: { ...declarations, fromLog: { ...declarations.fromLog, onSkip } },
  });
  const sorted = [...steps.values()].toSorted((left, right) => right.count - left.count);
  return actions.flatMap((name) => sorted.filter(({ action }) => action === name).slice(0, MAX_KINDS));
};
