import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parseArgs } from "node:util";
import { fileSize } from "../common/files.ts";
import { isPathFileName, readPathFile } from "../replay/simulation/pathFile.ts";
import { tryParseTlaValue } from "../spec/values/valueParser.ts";
import { errorToString } from "../common/text.ts";
import type { ScheduleSource } from "./options.ts";
import { scheduleOrThrow, type RunRequest } from "./runCluster.ts";
import { MAX_RUNS, parseSchedule, randomSchedule, SCHEDULE_SUFFIX, type Schedule } from "./schedule.ts";
import { ClusterError, optionError, type Settings } from "./settings.ts";

export interface PlannedRun extends Pick<RunRequest, "schedule" | "seed"> {
  readonly name: string;
  readonly isRandom: boolean;
}

export interface PlanRequest {
  readonly seed: number;
  readonly all: boolean;
  readonly args: readonly string[];
  /** The directory to which the paths in the options are relative. */
  readonly configDir?: string | undefined;
  readonly regressions?: string | undefined;
}

const RUNS_WITH_ALL = 5;
const MAX_FILE_BYTES = 4 * 1024 * 1024;
const USAGE = "Pass [--schedule NAME|FILE|STEPS] [--runs N]. Without --schedule, the schedules are random.";

/** Returns the runs that the arguments ask for, or else the schedules of the options, the regressions and the random runs. */
export const planRuns = async (settings: Settings, request: PlanRequest): Promise<readonly PlannedRun[]> => {
  const { seed, all, args, configDir = ".", regressions } = request;
  const random = (count: number): readonly PlannedRun[] =>
    Array.from({ length: count }, (_, index) => {
      // Adjacent values of --seed must not share their schedules.
      const runSeed = (seed - 1) * MAX_RUNS * RUNS_WITH_ALL + index + 1;
      const text = randomSchedule(runSeed, settings);
      const { steps } = scheduleOrThrow(parseSchedule({ text, file: "random" }, settings));
      return { name: `random-${index + 1}`, seed: runSeed, schedule: steps, isRandom: true };
    });
  const repeated = async (
    name: string,
    source: ScheduleSource,
    directory: string,
    runs?: number,
  ): Promise<readonly PlannedRun[]> => {
    const { steps, repeat } =
      typeof source === "function"
        ? { steps: source, repeat: 1 }
        : await readSchedule(source, { name, directory }, settings);
    return Array.from({ length: runs ?? repeat }, (_, index) => ({
      name: `${name}-${index + 1}`,
      seed: seed + index,
      schedule: steps,
      isRandom: false,
    }));
  };
  if (args.length > 0) {
    const { schedule, runs } = readArguments(args);
    if (schedule === undefined) return random(runs ?? 1);
    const named = Object.hasOwn(settings.schedules, schedule) ? settings.schedules[schedule] : undefined;
    return named === undefined
      ? repeated("schedule", schedule, ".", runs)
      : repeated(schedule, named, configDir, runs);
  }
  const planned: PlannedRun[] = [];
  for (const [name, source] of Object.entries(settings.schedules))
    planned.push(...(await repeated(name, source, configDir)));
  if (regressions !== undefined && existsSync(regressions))
    for (const file of readdirSync(regressions)
      .filter((name) => name.endsWith(SCHEDULE_SUFFIX))
      .sort())
      planned.push(
        ...(await repeated(`regression-${path.basename(file, SCHEDULE_SUFFIX)}`, file, regressions)),
      );
  planned.push(...random(settings.randomRuns * (all ? RUNS_WITH_ALL : 1)));
  if (planned.length === 0) throw optionError("there is nothing to run: set schedules or randomRuns");
  if (new Set(planned.map(({ name }) => name)).size < planned.length)
    throw optionError('the names "random" and "regression-..." are reserved, and cannot name a schedule');
  return planned;
};

const readArguments = (
  args: readonly string[],
): { readonly schedule: string | undefined; readonly runs: number | undefined } => {
  try {
    const { schedule, runs } = parseArgs({
      args: [...args],
      options: { schedule: { type: "string" }, runs: { type: "string" } },
    }).values;
    if (runs !== undefined && (!/^[1-9]\d*$/u.test(runs) || Number(runs) > MAX_RUNS))
      throw new Error(`--runs expects a number from 1 to ${MAX_RUNS}, found ${runs}`);
    return { schedule, runs: runs === undefined ? undefined : Number(runs) };
  } catch (error) {
    throw new ClusterError(errorToString(error), USAGE);
  }
};

/** Reads the steps themselves, a .scenario file, or a counterexample's path file. */
export const readSchedule = async (
  source: string | readonly string[],
  { name, directory }: { readonly name: string; readonly directory: string },
  settings: Settings,
): Promise<Schedule> => {
  const text = [source].flat().join("\n");
  if (!isPathFileName(text) && !text.endsWith(SCHEDULE_SUFFIX))
    return scheduleOrThrow(parseSchedule({ text, file: name }, settings));
  const file = path.relative(".", path.resolve(directory, text));
  if (!existsSync(file)) throw new ClusterError(`the schedule ${file} does not exist`, "Correct the path.");
  if (isPathFileName(text))
    return scheduleOrThrow(parseSchedule({ text: await convertPath(file, settings), file }, settings));
  if (fileSize(file) > MAX_FILE_BYTES)
    throw new ClusterError(`the schedule ${file} is larger than 4 MiB`, "Split it.");
  return scheduleOrThrow(
    parseSchedule({ text: new TextDecoder().decode(readFileSync(file)), file }, settings),
  );
};

const convertPath = async (file: string, { fromAction = {} }: Settings): Promise<string> => {
  const saved = await readPathFile(file);
  if (!saved.ok)
    throw new ClusterError(`${file}: ${saved.problems[0]?.message ?? ""}`, saved.problems[0]?.repair ?? "");
  const steps = saved.value.steps.flatMap(({ action, args }) => {
    const convert = Object.hasOwn(fromAction, action) ? fromAction[action] : undefined;
    if (args === undefined && (convert?.length ?? 0) > 0)
      throw new ClusterError(
        `${file} lacks the arguments of ${action}`,
        "Save the counterexample again, with model --cfg NAME.",
      );
    const words = Object.fromEntries(Object.entries(args ?? {}).map(([name, text]) => [name, toWord(text)]));
    return convert?.(words) ?? [];
  });
  if (steps.length === 0) throw optionError(`fromAction converts no action of ${file} to a step`);
  return steps.join("\n");
};

/** A string loses its quotes, and any other value keeps its TLA+ syntax. */
const toWord = (text: string): string => {
  const value = tryParseTlaValue(text);
  return value?.kind === "string" ? value.value : text;
};
