import type { Case, ExpectedJson } from "../case.ts";

// The arguments and expectations that cases in several files share.

export const LOCK = "--spec Lock.tla --cfg Lock.cfg";
export const DESK = "--spec desk/Desk.tla --cfg desk/Desk.cfg";
export const DRIVER = `${DESK} --driver desk/driver.mjs`;

export const REPORT = {
  errors: Array,
  warnings: Array,
  runDir: String,
  durationMs: Number,
  "tlc.version": String,
  "tlc.runs": Number,
};
export const SPEC = { "spec.file": /Lock.tla$/, "spec.cfg": /Lock.cfg$/ };

export const POST = "--spec Post.tla --cfg Post.cfg";

/** Expects these verdicts for the traces of a report, and no other traces. */
export const verdicts = (...all: readonly string[]): ExpectedJson => ({
  "traces.length": all.length,
  ...Object.fromEntries(all.map((verdict, index) => [`traces.${index}.verdict`, verdict])),
});

/** Marks a case whose result rests on doubts: it has the exit code `exit` unless they are acknowledged. */
export const restingOn = (codes: readonly [string, ...string[]], testCase: Case, exit: 1 | 2 = 2): Case => ({
  ...testCase,
  upgrade: {
    step: "Doubts always count",
    exit,
    out: new RegExp(`"doubt": *"${codes[0]}"`),
    run: `tla() { $CLI "$@" ${codes.map((code) => `--acknowledge ${code}`).join(" ")}; }\n${testCase.run}`,
  },
});

/** Returns a case that checks a model which ends. `run` appends its argument to the cfg. */
export const withEndingModel = (run: (cfgLine: string) => string, testCase: Omit<Case, "run">): Case => ({
  ...testCase,
  run: run(""),
  upgrade: {
    step: "A deadlock fails `model` and `run`",
    exit: 1,
    out: /deadlock/,
    run: run("CHECK_DEADLOCK FALSE"),
  },
});

export const CONFORMS = /\bconforms?\b/;
export const DIVERGES = /\bdiverges\b/;

/** Commits all files of the directory to a new repository. The same files give the same hash as in useRelease.sh. */
export const COMMIT =
  `git init -q --object-format=sha1 && git add -A && GIT_AUTHOR_DATE="$DATE" GIT_COMMITTER_DATE="$DATE"
  git -c user.name=user -c user.email=user@localhost -c commit.gpgsign=false commit -q -m files`
    .replaceAll("$DATE", "1767225600 +0000")
    .replace("\n ", "");

/** Returns a shell word for the path of a file in the package, whichever directory it is in. */
export const packedFile = (name: string): string => `"$(find "$PACKAGE" -name ${name} | head -1)"`;

export const PASSES = { verdict: "conforms" };
export const divergesAt = (line: number, more: object = {}): object => ({
  verdict: "diverges",
  divergence: { line, ...more },
});

const DOUBTED = { verdict: "inconclusive", cause: "doubt", doubt: "CFG123" };

/** The results for project/doubts/logs. The doubt about the first log is acknowledged. */
export const WITH_DOUBTS = [PASSES, DOUBTED, { ...DOUBTED, mismatch: { line: 2 } }, divergesAt(2)];
