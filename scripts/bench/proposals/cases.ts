import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { crc32 } from "node:zlib";
import { packageFile } from "../../../harness/files.ts";
import { createRandom, type Random } from "../../../harness/oracles/differential/fixtures/random.ts";
import { disguise } from "./disguise.ts";
import { logText } from "./logText.ts";
import { idOf, mutate, observe, type ObservedRun } from "./observe.ts";
import { plainVerdicts } from "./plainTrace.ts";
import { simulateRuns, type Model, type Run } from "./runs.ts";
import { describeStyle, drawStyle, LOGGERS, type Style } from "./styles.ts";
import type { Subject } from "./subjects.ts";

/** The contents of case.json. File names are relative to the directory of the case. */
export interface Case {
  readonly name: string;
  readonly style: string;
  readonly spec: string;
  /** Absent for a Quint spec. */
  readonly cfg?: string;
  readonly sample: string;
  /** A correct log with other runs and ids. */
  readonly other: string;
  /** The same as `other`, except for the value of `wrongField` in one record. */
  readonly wrong: string;
  readonly wrongField: string;
}

interface Request {
  /** Each case gets a subdirectory with its name. */
  readonly directory: string;
  readonly scratch: string;
  readonly seed: number;
  readonly loggers?: readonly string[];
  readonly signal: AbortSignal;
}

const LOG_FILES = { sample: "sample.log", other: "other.log", wrong: "wrong.log" };
const MAX_MUTATIONS = 30;

/** Writes the two or three cases of a spec. A case depends only on the seed and on its name. */
export const writeCases = async (
  name: string,
  subject: Subject,
  { directory, scratch, seed, loggers, signal }: Request,
): Promise<readonly Case[]> => {
  const randomFor = (...purpose: string[]) => createRandom(seed, crc32([name, ...purpose].join(" ")));
  const { shuffled, between } = randomFor();
  const selected = shuffled(Object.entries(LOGGERS))
    .slice(0, between(2, 3))
    .filter(([logger]) => loggers?.includes(logger) ?? true);
  if (selected.length === 0) return [];
  const outDir = path.join(scratch, name);
  const { spec, cfg } = writeModel(subject, outDir);
  const model = { spec: path.join(outDir, spec), cfg: cfg && path.join(outDir, cfg), outDir };
  const runs = await simulateRuns(model, seed, signal);
  const cases: Case[] = [];
  for (const [loggerName, logger] of selected) {
    const random = randomFor(loggerName);
    const drawn = drawStyle(logger, subject, random);
    const isNameTaken = Object.keys(logger.envelope(new Date(0), "info")).some((field) =>
      runs[0]?.[0]?.after.has(field),
    );
    const style = isNameTaken ? { ...drawn, stateField: "state" } : drawn;
    const [sample = [], other = []] = chooseRuns(runs, subject, style, random).map((log) =>
      log.map((run) => observe(run, subject, style)),
    );
    const verdicts = await plainVerdicts([...sample, ...other], model, signal);
    if (verdicts.some((verdict) => verdict !== "conforms"))
      throw new Error(`${name}: the verdicts of correct runs are ${verdicts.join(", ")}`);
    const wrong = await drawWrong(() => mutate(other, subject, random), model, signal);
    const caseName = `${name}-${loggerName}`;
    const write = (file: string, text: string) => writeFileSync(path.join(directory, caseName, file), text);
    const writeLog = (file: string, observed: readonly ObservedRun[], purpose: string) => {
      const noise = randomFor(loggerName, purpose);
      const records = disguise(observed, subject, style, noise);
      write(file, logText(records, style, noise));
      return records;
    };
    writeModel(subject, path.join(directory, caseName));
    writeLog(LOG_FILES.sample, sample, "sample");
    writeLog(LOG_FILES.other, other, "other");
    const wrongField = writeLog(LOG_FILES.wrong, wrong, "other")
      .flatMap((record) => record.wrongField ?? [])
      .join();
    const written = { name: caseName, style: describeStyle(style), spec, cfg, ...LOG_FILES, wrongField };
    write("case.json", `${JSON.stringify(written, null, 2)}\n`);
    cases.push(written);
  }
  return cases;
};

const writeModel = ({ file, constants }: Subject, directory: string): Pick<Case, "spec" | "cfg"> => {
  const { base, name, ext } = path.parse(file);
  const read = (extension: string) => readFileSync(packageFile(path.dirname(file), name + extension), "utf8");
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, base), read(ext));
  if (ext === ".qnt") return { spec: base };
  const text =
    constants === undefined
      ? read(".cfg")
      : `INIT Init\nNEXT Next\n${constants && `CONSTANTS ${constants}\n`}`;
  writeFileSync(path.join(directory, `${name}.cfg`), text);
  return { spec: base, cfg: `${name}.cfg` };
};

/**
 * Chooses the runs of the sample and of the other log, with as many different actions as possible. To be fair, the
 * other log has no action that the sample lacks, and each run names all nodes if the cfg does not.
 */
const chooseRuns = (
  runs: readonly Run[],
  { nodes, file }: Subject,
  style: Style,
  random: Random,
): readonly (readonly Run[])[] => {
  const actionsOf = (log: readonly Run[]) => new Set(log.flat().map(({ action }) => action));
  const names = (run: Run, id: unknown) =>
    run.some(({ args }) => Object.values(args).some((value) => idOf(value) === id));
  const choose = (candidates: readonly Run[]): readonly Run[] => {
    const log: Run[] = [];
    while (log.length < (style.run === undefined ? 1 : 4)) {
      const score = (run: Run) => actionsOf([...log, run]).size + actionsOf([run]).size / 100;
      const [best] = candidates
        .filter((run) => !log.includes(run))
        .toSorted((left, right) => score(right) - score(left));
      if (best === undefined) throw new Error(`${file}: too few suitable runs`);
      log.push(best);
    }
    return log;
  };
  const usable = random
    .shuffled(runs)
    .filter((run) => style.ids === "cfg" || nodes?.ids.every((id) => names(run, id)));
  const sample = choose(usable);
  const known = actionsOf(sample);
  return [
    sample,
    choose(usable.filter((run) => !sample.includes(run) && run.every(({ action }) => known.has(action)))),
  ];
};

/** Draws mutations until one diverges, given only what the log shows. */
const drawWrong = async (draw: () => readonly ObservedRun[], model: Model, signal: AbortSignal) => {
  for (let attempt = 0; attempt < MAX_MUTATIONS; attempt += 1) {
    const runs = draw();
    if ((await plainVerdicts(runs, model, signal)).includes("diverges")) return runs;
  }
  throw new Error(`${model.spec}: no mutation diverges`);
};
