import type { AdviceSession } from "../../../check/advice/withAdvice.ts";
import type { CheckPlan } from "../../../check/checkRuns.ts";
import type { ConfigAdvice } from "../../../check/checkReport.ts";
import type { RunStore } from "../../../check/runStore.ts";
import type { OpenedProject } from "../../session/openProject.ts";
import { hashFiles } from "../../session/shardPlan.ts";
import { addTraceSides } from "../../sourcePointers/addSides.ts";

/** Returns the steps of a check that the config file asks for, with their caches. */
export const planCheck = (
  runs: RunStore,
  {
    project,
    spec,
    converters,
    session,
  }: Pick<OpenedProject<unknown>, "project" | "spec" | "converters" | "session">,
) => {
  // As with verdicts, only trace files are cached, because a key cannot cover `fromLog`.
  const findEntry: AdviceSession["findEntry"] = async ({ file, outcome }, unlogged) =>
    runs.inputs.includes(file) && outcome.facts.records === undefined
      ? session.cache?.result<ConfigAdvice | null>(spec, "advice", await hashFiles([file]), unlogged)
      : undefined;
  return {
    session,
    converters,
    mustReject: project.mustReject,
    advice: session.advice === false ? undefined : { findEntry },
    evidence: {
      verdictsFor: (restricted) =>
        session.cache?.verdicts(restricted, { coverage: false, reasons: "conforms" }),
    },
    findsAcceptedViolations: true,
    findings: project.findings,
    annotate: (result) => addTraceSides(result, { spec, session, project }),
  } satisfies Partial<CheckPlan>;
};
