import type { ShrinkReport, ShrinkSide, ShrunkSide } from "../check/shrink/phases.ts";
import { divergenceLines } from "./divergenceText.ts";
import { counted, seconds, warningLine } from "../text.ts";
import { asText, errorLines } from "./lines.ts";

/** `tla-conformance shrink` for people: both divergences side by side, and the steps from one to the other. */
export const shrinkText = (
  { verdict, original, shrunk, ...report }: ShrinkReport,
  verbose: boolean,
): string =>
  asText(
    errorLines(report.errors),
    original === null && verdict !== null && `${verdict}: only a trace that diverges can be shrunk`,
    original !== null && sideLines("original", original, verbose),
    report.steps.map(({ step, events, facts }) => `  ${STEPS[step]}: ${size({ events, facts })}`),
    shrunk !== null && shrunkLines(shrunk, verbose),
    // The others are about what a pass is worth.
    report.warnings.filter(({ code }) => code.startsWith("TRC")).map(warningLine),
    report.interrupted && "stopped early: this is the best so far",
    `${counted(report.tlc.runs, "TLC run")}, ${seconds(report.durationMs)}`,
  );

const STEPS: Readonly<Record<ShrinkReport["steps"][number]["step"], string>> = {
  suffix: "without what comes after the divergence",
  nodes: "without nodes",
  loops: "without ways back to the same states",
  events: "without events that are not needed",
  shorter: "by a shorter behaviour of the spec",
  facts: "without logged values that are not needed",
};

const sideLines = (name: string, side: ShrinkSide, verbose: boolean): readonly string[] => [
  `${name} ${side.file}: ${size(side)}`,
  ...divergenceLines(side.file, side.divergence, { verbose }),
];

const shrunkLines = (shrunk: ShrunkSide, verbose: boolean): readonly string[] => [
  ...sideLines("shrunk to", shrunk, verbose),
  `  ${[
    shrunk.checkedAgain ? "read from its file and judged again: the same reason" : "not judged again",
    shrunk.minimalEvents ? "no single event can go" : "not all events were tried",
    shrunk.minimalFacts ? "nothing else that is logged can go" : "not all logged values were tried",
    shrunk.shortestWay === true
      ? "no behaviour of the spec leads there in fewer steps"
      : "whether a shorter behaviour leads there is not known",
  ].join("; ")}`,
];

const size = ({ events, facts }: { readonly events: number; readonly facts: number }): string =>
  `${counted(events, "event")}, ${counted(facts, "logged value")}`;
