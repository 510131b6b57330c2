import { randomBytes } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import { readFileSync, statSync } from "node:fs";
import path from "node:path";
import { Readable } from "node:stream";
import { gunzipSync, gzipSync } from "node:zlib";
import { ownJar } from "./program.ts";
import type { Child } from "./supervise.ts";
import type { TlcJob } from "./job.ts";
import { javaOptions } from "./java.ts";
import type { KnownOutputs } from "./toolchain.ts";
import { zipEntries } from "./zipDirectory.ts";
import { digestOf, openStore, type StoreLimits } from "./cache/store.ts";

/**
 * Distinguishes the output of generated modules from the spec's own, which may look like ours: no spec written before
 * this process started contains the mark.
 */
export const PRINT_MARK = `Conf_${randomBytes(8).toString("hex")}`;

/** Stands for the mark in what is kept: every process has its own, all of one length. */
const ANY_MARK = PRINT_MARK.replace(/[^_]+$/, (digits) => "0".repeat(digits.length));

const withoutMark = (text: string): string => text.replaceAll(PRINT_MARK, ANY_MARK);
const withMark = (text: string): string => text.replaceAll(ANY_MARK, PRINT_MARK);

/** Larger outputs cost more to keep than they save. */
const MAX_BYTES = 8 * 1024 * 1024;

/** Success, violations, and expressions that TLC cannot evaluate. After any other end, TLC might do better next time. */
const FINAL: readonly (number | null)[] = [0, 10, 11, 12, 13, 14, 75, 76, 77];

/** These depend on the machine. */
const LIMITS = ["OutOfMemoryError", "StackOverflowError", "OutOfTime"];

/** What the file of a run has; undefined if it is too long, or if the run may end in another way next time. */
const lastingOutput = (status: number | null, file: string): string | undefined => {
  if (!FINAL.includes(status) || statSync(file).size > MAX_BYTES) return undefined;
  const text = readFileSync(file, "latin1");
  return [...LIMITS, ANY_MARK].some((word) => text.includes(word)) ? undefined : withoutMark(text);
};

export interface ModuleTexts {
  readonly names: readonly string[];
  readonly texts: readonly string[];
}

/** The file next to a root module from which the search reads its runs (search/README.md). */
export const SEARCH_INPUT = "Conf_Search.txt";

/** The modules in the folder of a job's root module, and the input of the search. */
export const modulesBeside = async ({ module }: TlcJob): Promise<ModuleTexts> => {
  const folder = path.dirname(path.resolve(module));
  const names = (await readdir(folder))
    .filter((name) => name.endsWith(".tla") || name === SEARCH_INPUT)
    .toSorted();
  const texts = await Promise.all(names.map((name) => readFile(path.join(folder, name), "latin1")));
  return { names, texts };
};

/**
 * The key of a run; undefined if its output may depend on more than the modules beside its root module, the
 * configuration, the options, the jar and Java: on files, on chance, or on the time.
 */
export const outputKey = async (job: TlcJob, { names, texts }: ModuleTexts): Promise<string | undefined> => {
  const { java, jar } = job.toolchain;
  const writesFiles = job.dump !== undefined || job.checkpoints !== undefined;
  const isRandom = job.simulate !== undefined;
  if (writesFiles || isRandom || job.keepPrints === false || java.identity === undefined) return undefined;
  if ((job.classPath ?? []).length > 0) return undefined;
  // A Java option for a folder with further modules.
  if (javaOptions(process.env).some((options) => options?.includes("TLA-Library"))) return undefined;
  if (await readsMore({ names, texts }, jar.path)) return undefined;
  const { workers, deadlock, coverage = false } = job;
  const config = withoutMark(await readFile(job.config, "latin1"));
  const asked = [path.basename(job.module), workers, deadlock, coverage];
  return digestOf(jar.sha256, ownClasses(), java.identity, asked, config, names, texts.map(withoutMark));
};

let ownDigest: string | undefined;

/** The search is part of a run, so its output depends on our own classes, too. */
const ownClasses = (): string => (ownDigest ??= digestOf(readFileSync(ownJar(), "latin1")));

/** Modules of TLC and its community that only calculate; others may read files or the clock. */
export const PURE_MODULES: ReadonlySet<string> = new Set(
  (
    "Naturals Integers Reals Sequences FiniteSets Bags TLC RealTime Toolbox BagsExt Bitwise Combinatorics " +
    "DyadicRationals FiniteSetsExt Folds Functions Graphs Relation SequencesExt UndirectedGraphs"
  ).split(" "),
);

/** Operators of the module TLC that depend on chance, the time, or the state of the search. */
const OTHERS = ["RandomElement", "JavaTime", "TLCGet"];

/** Modules with this prefix are the checker's own. */
const OWN = "Conf_";

/**
 * Whether modules may use something besides each other that does not only calculate. A word in a comment is enough:
 * this may say yes too often, never too rarely, and needs no parser.
 */
const readsMore = async ({ names, texts }: ModuleTexts, jar: string): Promise<boolean> => {
  const shipped = [...((await zipEntries(jar))?.keys() ?? [])].filter((name) => name.endsWith(".tla"));
  const suspects = new Set([...shipped.map((name) => path.basename(name, ".tla")), ...OTHERS]);
  for (const name of [...PURE_MODULES, ...names.map((file) => path.basename(file, ".tla"))])
    suspects.delete(name);
  const ofSpec = texts.filter((_, index) => names[index]?.startsWith(OWN) !== true);
  return ofSpec.some((text) => text.match(/\w+/g)?.some((word) => suspects.has(word)));
};

const FOLDERS = 256;

/** At most 4,096 outputs and 512 MiB. */
const FOLDER_LIMITS: StoreLimits = {
  folderEntries: 4096 / FOLDERS,
  folderBytes: (512 * 2 ** 20) / FOLDERS,
  entryBytes: 2 ** 20,
  spread: true,
};

/** The folder of TLC's outputs in the tool's cache folder. */
export const outputFolder = (folder: string): string => path.join(folder, "outputs");

/** Keeps what TLC has printed. It only saves time, so problems with the folder are not reported. */
export const openOutputs = async (folder: string): Promise<KnownOutputs> => {
  const store = await openStore(outputFolder(folder), FOLDER_LIMITS);
  return {
    get: (key) => store.get(key, finishedRun),
    keep: (key, status, file) => {
      const text = lastingOutput(status, file);
      if (text === undefined) return;
      const stdout = gzipSync(Buffer.from(text, "latin1"), { level: 1 }).toString("base64");
      store.put(key, { status, stdout });
      store.close();
    },
  };
};

const finishedRun = (payload: unknown): Child => {
  const { status, stdout } = payload as { readonly status: number; readonly stdout: string };
  const text = gunzipSync(Buffer.from(stdout, "base64")).toString("latin1");
  return {
    stdout: Readable.from([Buffer.from(withMark(text), "latin1")]),
    stderr: Readable.from([]),
    stop: () => undefined,
    conclude: () => undefined,
    ended: Promise.resolve({ status }),
  };
};
