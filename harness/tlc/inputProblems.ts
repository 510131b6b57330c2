import path from "node:path";
import { fileURLToPath } from "node:url";
import type { Problem } from "../../traces/problem.ts";
import { NEWER_TLC_FIX } from "./advice.ts";
import { CODE, type ToolMessage } from "./messages.ts";
import type { TlcRun } from "./run.ts";
import { NON_LATIN1_FIX, sanyProblems, joinMessageLines } from "./sanyText.ts";
import { orUnpackFailure } from "./unpackFailure.ts";

type RunDetails = Pick<TlcRun, "module" | "config" | "sanyText" | "messages" | "command">;

/**
 * Converts a TLC error about the spec, its cfg or a library into problems that the user can fix. Returns an
 * empty list for any other error.
 */
export const inputProblems = (message: ToolMessage, run: RunDetails): readonly Problem[] => {
  if (message.code === CODE.parsingFailed || message.code === CODE.parsingFailedModule) {
    const problems = orUnpackFailure(sanyProblems(run.sanyText));
    return problems.length > 0 ? problems : [unlocatedParseFailure(message, run)];
  }
  for (const cause of withCauses(message)) {
    const mapping = PROBLEM_MAPPINGS.find(({ messageCodes }) => messageCodes.includes(cause.code));
    if (mapping !== undefined) return [toProblem(mapping, cause, run)];
  }
  return incompatibleLibraryProblems(message, run);
};

/**
 * Returns a message and all messages nested in it. TLC wraps the errors of its cfg parser in a general error.
 */
export const withCauses = (message: ToolMessage): readonly ToolMessage[] => [
  message,
  ...message.nested.flatMap(withCauses),
];

interface ProblemMapping {
  readonly code: string;
  /** The codes of the TLC messages that map to this problem. */
  readonly messageCodes: readonly number[];
  readonly repair: string;
}

const PROBLEM_MAPPINGS: readonly ProblemMapping[] = [
  { code: "CFG002", messageCodes: [5001], repair: "Check the path and its permissions." },
  {
    code: "CFG032",
    messageCodes: [5002, 5003, 5004, 5005, 5006, 5007],
    repair:
      "Fix the line; a keyword (CONSTANT, SPECIFICATION, INVARIANT, ...) comes first, then its entries.",
  },
  { code: "CFG033", messageCodes: [2222], repair: "Add CONSTANT <name> = <value> to the cfg." },
  {
    code: "CFG034",
    messageCodes: [2223, 2224, 2225, 2226, 2242, 2245, 2281],
    repair: "Fix the assignment or substitution of this constant.",
  },
  {
    code: "CFG011",
    messageCodes: [2228, 2229, 2234, 2235],
    repair:
      "Check the spelling: the name must refer to an operator without parameters that the spec defines.",
  },
  {
    code: "CFG010",
    messageCodes: [2227, 2231, 2232],
    repair: "Specify either SPECIFICATION, or INIT and NEXT.",
  },
  {
    code: "CFG037",
    messageCodes: [2146, 2149, 2230, 2233, 2236, 2237, 2241, 2243, 2272, 2273, 2274, 2288, 2300],
    repair:
      "Use a definition of the right kind: a state predicate for an invariant, a temporal formula for a property.",
  },
  {
    code: "CFG037",
    messageCodes: [2253, 2255, 2257, 2258, 2259],
    repair:
      "Specify a property that some behaviour could violate, and add the fairness conditions that it needs to the spec.",
  },
  {
    code: "CFG037",
    messageCodes: [2279, 2284],
    repair: "Check properties in a separate cfg, without SYMMETRY or constraints.",
  },
  {
    code: "SPC056",
    messageCodes: [2118, 2256],
    repair:
      "Look for a conjunct of Init that is never true with these constants, or a constraint that no initial state satisfies.",
  },
  {
    code: "SPC038",
    messageCodes: [2140, 2213, 2214, 2238, 2239, 2240, 2244, 2249, 2301],
    repair: "Write the spec as Init /\\ [][Next]_vars /\\ fairness, with formulas that TLC can check.",
  },
  {
    code: "TLC001",
    messageCodes: [1101, 1102],
    repair: "Check the options passed to TLC; this version of TLC may be too old or too new for one of them.",
  },
];

const toProblem = (mapping: ProblemMapping, { text }: ToolMessage, run: RunDetails): Problem => {
  const line = /^TLC found an error in the configuration file\b.*?\bat line (\d+)/s.exec(text)?.[1];
  return {
    code: mapping.code,
    message: joinMessageLines([text]),
    file: fileOf(mapping, run),
    line: line === undefined ? undefined : Number(line),
    repair: mapping.repair,
    ...(mapping.code === "CFG033" && describeMissingConstant(text)),
    ...(text.includes(UNREADABLE_TOKEN) && {
      message: "the cfg contains a character that TLC cannot read",
      repair: NON_LATIN1_FIX,
    }),
  };
};

/** Part of the message of Conf_CfgTokens.java. */
const UNREADABLE_TOKEN = "a string that it can read";

const describeMissingConstant = (text: string): Pick<Problem, "message" | "repair"> | undefined => {
  const name = /\bconstant parameter (\w+) /.exec(text)?.[1];
  if (name === undefined) return undefined;
  return {
    message: `the constant ${name} has no value`,
    repair: `Add CONSTANT ${name} = VALUE to the cfg, with a VALUE such as 3, {a, b} or the model value ${name}.`,
  };
};

/**
 * Returns the file to report. SPC056 has none, because either the spec or the cfg may be the reason that
 * there is no initial state.
 */
const fileOf = ({ code }: ProblemMapping, { module, config }: RunDetails): string | undefined => {
  if (code.startsWith("CFG")) return config;
  return code === "SPC038" ? module : undefined;
};

const unlocatedParseFailure = ({ text }: ToolMessage, { module }: RunDetails): Problem => ({
  code: "SPC037",
  message: joinMessageLines([text]),
  file: module,
  repair: "See tlc.out in the run directory for the full output of SANY.",
});

/**
 * Matches a linkage error. The JVM prints only the missing method signature or class, or that the class needs
 * a newer Java version.
 */
const LINKAGE_ERROR =
  /^'?(?:[\w.$[\]]+ )+[\w.$]+\([^)]*\)'?$|^(?:[a-z]\w*\/)+[\w$]+$|NoSuch(?:Method|Field)Error|NoClassDefFoundError|AbstractMethodError|IncompatibleClassChange|^Expected (?:non-)?static |class file version|more recent version of the Java/m;

/**
 * Reports SPC058 if an error comes from a library's Java code that was compiled for another version of TLC or
 * Java.
 */
const incompatibleLibraryProblems = (error: ToolMessage, run: RunDetails): readonly Problem[] => {
  const cause = withCauses(error).find(
    ({ code, text }) =>
      code === CODE.overrideFailed ||
      code === CODE.overrideUnreadable ||
      // If the operator is called before the first state, TLC does not mention that a library overrides it.
      (code === CODE.general && /\bjava\.lang\.\w+Error\b/.test(text) && librariesOf(run).length > 0),
  );
  const lines = cause?.text.split("\n").map((line) => line.replace(/^[\s:]+/, ""));
  const reason = lines?.findLast((line) => LINKAGE_ERROR.test(line));
  if (cause === undefined || reason === undefined) return [];
  return [
    {
      code: "SPC058",
      file: findLibrary(cause.text, run),
      message: `the Java code of this library is incompatible with this version of TLC or Java: ${reason.trim()}`,
      repair: `Recent CommunityModules require a current TLC. ${NEWER_TLC_FIX} For another library, use a version that matches your TLC and Java.`,
    },
  ];
};

/**
 * Returns the library that caused an error. TLC logs where it loads each override from, and a class that
 * fails to load must be in one of the libraries.
 */
const findLibrary = (text: string, run: RunDetails): string | undefined => {
  const method = /\S+\([^)]*\)/.exec(text)?.[0];
  const loadMessages = run.messages.filter(({ code }) => code === CODE.overrideLoaded);
  const loadMessage = loadMessages.find((message) => method !== undefined && message.text.includes(method));
  const jar = /\bjar:(file:.+?)!\//.exec(loadMessage?.text ?? "")?.[1];
  if (jar !== undefined) return fileURLToPath(jar);
  const libraries = librariesOf(run);
  return libraries.length === 1 ? libraries[0] : undefined;
};

/** Returns the entries of the class path after the support jar and TLC's jar. */
const librariesOf = ({ command }: RunDetails): readonly string[] =>
  (command[command.indexOf("-cp") + 1] ?? "").split(path.delimiter).slice(2);
