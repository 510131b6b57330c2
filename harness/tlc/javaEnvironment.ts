import path from "node:path";
import type { Environment } from "../common/files.ts";
import { isAscii } from "./asciiPaths.ts";

// The environment is set up for the user's own programs. Its JVM options can keep a JVM with our options from starting
// (a second collector, -Xms above our -Xmx, an agent that needs a port), or print into TLC's output. No list of such
// options would be complete, so our JVMs inherit only system properties, which TLC and a spec's Java operators may read.

/** The variables from which a JVM reads options. A later one overrides an earlier one. */
const OPTION_VARIABLES: readonly string[] = ["JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"];

/** Matches one option with its quotes. The JVM knows no escape character. */
const OPTION = /(?:[^ \t-\r"']|"[^"]*"|'[^']*')+/g;

/** Matches a system property, except those of the JDK, which can also start an agent or replace a class loader. */
const INHERITED_OPTION = /^-D(?!(?:javax?|jdk|sun|com\.sun)\.)/;

/**
 * Java encodes file names in the charset of the locale, and Node always in UTF-8. The charset is ASCII if any variable
 * names a locale that is not installed, so only LC_ALL is reliable. macOS and Windows do not use these variables for it.
 */
const LOCALE: Environment = ["darwin", "win32"].includes(process.platform) ? {} : { LC_ALL: "C.UTF-8" };

/** Returns the options in the environment that our JVMs receive, with their quotes. */
export const inheritedJavaOptions = (env: Environment): readonly string[] =>
  OPTION_VARIABLES.flatMap((name) => env[name]?.match(OPTION) ?? []).filter((option) =>
    INHERITED_OPTION.test(option.replaceAll(/["']/g, "")),
  );

/** Returns the complete environment in which to start a program. Only that of `java` differs from `env`. */
export const environmentFor = (file: string, env: Environment): Environment => {
  if (path.basename(file, ".exe") !== "java") return env;
  const options = inheritedJavaOptions(env).join(" ");
  return {
    // Windows ignores the case of the names.
    ...Object.fromEntries(
      Object.entries(env).filter(([name]) => !OPTION_VARIABLES.includes(name.toUpperCase())),
    ),
    // The command line overrides this variable, and would show a password to other users.
    ...(options !== "" && { JAVA_TOOL_OPTIONS: options }),
    ...LOCALE,
  };
};

/** Adapts a `java` command that is printed for the user, whose shell runs it with all the variables of `env`. */
export const forUserShell = (
  command: readonly string[],
  cwd: string,
  env: Environment,
): readonly string[] => {
  const mayHaveCollector = OPTION_VARIABLES.some((name) => (env[name] ?? "") !== "");
  const locale = Object.entries(LOCALE).map((variable) => variable.join("="));
  return [
    ...(locale.length === 0 || [cwd, ...command].every(isAscii) ? [] : ["env", ...locale]),
    ...command.filter((word) => !mayHaveCollector || word !== "-XX:+UseParallelGC"),
  ];
};
