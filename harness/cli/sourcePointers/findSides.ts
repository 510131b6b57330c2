import type { Divergence } from "../../check/checkReport.ts";
import { memoize } from "../../common/collections.ts";
import type { FailureSides, SourceLine } from "../../common/failureSides.ts";
import { blamedAction, concurrentActions, performedAction } from "../../replay/performedStep.ts";
import type { ReplayFailure } from "../../replay/replayReport.ts";
import { crashSiteOf, unusedDeviationOf } from "../../report/failedStep.ts";
import { splitActionNames } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { Project } from "../config/project.ts";
import { linkNameOf, listActionNames, listCodeFiles, scanCode } from "../drift/projectCode.ts";
import { catchProblems } from "../session/command.ts";
import type { Session } from "../session/session.ts";
import { rankCodeLines, withoutSetupFiles } from "./codeLines.ts";
import { findReplayLines } from "./replayLines.ts";
import { divergenceLines } from "./specLines.ts";

export interface SidesContext {
  readonly spec: LoadedSpec;
  readonly session: Session;
  /** Without a project that has a config file, the code is not searched. */
  readonly project?: Project | undefined;
}

/** Links use this name for the initial state. Too many functions are called `init` for their names to count. */
const INITIAL = "Init";

/** The number of lines that each side lists. */
const MAX_LINES = 5;

/** Scanning more files would delay the report by many seconds. */
const MAX_FILES = 5000;

export const findDivergenceSides = async (
  divergences: readonly Divergence[],
  context: SidesContext,
): Promise<ReadonlyMap<Divergence, FailureSides>> => {
  const { spec } = context;
  const actionOf = ({ action, initial }: Divergence): string | null => (initial ? null : action);
  const namesOf = (divergence: Divergence): readonly string[] =>
    [divergence.initial ? INITIAL : divergence.action, divergence.part?.event].flatMap((name) =>
      name == null ? [] : splitActionNames(name),
    );
  const findCode = await createCodeFinder(divergences.flatMap(namesOf), context);
  return new Map(
    divergences.map((divergence) => [
      divergence,
      toSides(actionOf(divergence), divergenceLines(divergence, spec), findCode?.(namesOf(divergence)), spec),
    ]),
  );
};

export const findReplaySides = async (
  allFailures: readonly ReplayFailure[],
  context: SidesContext,
): Promise<ReadonlyMap<ReplayFailure, FailureSides>> => {
  const { spec, session } = context;
  const failures = allFailures.filter((failure) => unusedDeviationOf(failure) === undefined);
  const namesOf = (failure: ReplayFailure): readonly string[] =>
    concurrentActions(failure) ??
    [blamedAction(failure), performedAction(failure)].map((name) => name ?? INITIAL);
  const [specLines, findCode] = await Promise.all([
    findReplayLines(failures, spec, session),
    createCodeFinder(failures.flatMap(namesOf), context),
  ]);
  return new Map(
    failures.map((failure, index) => [
      failure,
      toSides(
        concurrentActions(failure) ? null : performedAction(failure),
        specLines[index] ?? [],
        withCrashSite(failure, findCode?.(namesOf(failure))),
        spec,
      ),
    ]),
  );
};

/** The action's definition stays first, because the line that throws often only uses a wrong value. */
const withCrashSite = (failure: ReplayFailure, lines: FailureSides["code"]): FailureSides["code"] => {
  const at = crashSiteOf(failure);
  return at === undefined ? lines : (lines ?? []).toSpliced(1, 0, { ...at, note: "threw the error" });
};

const toSides = (
  action: string | null,
  specLines: readonly SourceLine[],
  codeLines: readonly SourceLine[] | undefined,
  spec: LoadedSpec,
): FailureSides => ({
  action: action === null ? null : linkNameOf(action, spec),
  spec: specLines.slice(0, MAX_LINES),
  code: codeLines?.slice(0, MAX_LINES),
});

/** Scans the code for some actions. Returns undefined if its files are unknown or too many. */
const createCodeFinder = async (actions: readonly string[], { project, spec, session }: SidesContext) => {
  if (project?.file == null || project.code?.length === 0 || actions.length === 0) return undefined;
  const files = await catchProblems(() => listCodeFiles(project));
  if (!files.ok || files.value.code.length > MAX_FILES) return undefined;
  // With all names, `tryLock` counts for TryLock and not for Lock, and the scan is the one that `drift` has cached.
  const names = [
    ...new Set([
      ...listActionNames(spec),
      ...actions.filter((name) => name !== INITIAL).map((name) => linkNameOf(name, spec)),
    ]),
  ];
  const scan = withoutSetupFiles(scanCode([project], files.value.code, names, session), project.file);
  const linesOf = memoize((name: string) => rankCodeLines(linkNameOf(name, spec), scan));
  return (selected: readonly string[]): readonly SourceLine[] =>
    [...new Set(selected)].flatMap((name) => linesOf(name));
};
