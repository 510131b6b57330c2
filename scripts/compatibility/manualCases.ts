import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { extract } from "tar";
import { pageCommands } from "../e2e/fixtures/readmeCommands.ts";
import { skipsIn, unknownSkewIn } from "./tests/declarations.ts";
import type { Cases, Declaration } from "./case.ts";

/** Extracts the user docs of 1.4.0, with their examples, to `manual` in a directory. Returns the cases that they show. */
export const extractManualCases = async (directory: string): Promise<Cases> => {
  await extract({
    file: path.join(import.meta.dirname, "manual-1.4.0.tar.br"),
    cwd: directory,
    strict: true,
  });
  const root = path.join(directory, "manual");
  const read = (page: string): string => readFileSync(path.join(root, page), "utf8");
  const pages = readdirSync(root, { recursive: true, encoding: "utf8" }).filter((name) =>
    name.endsWith(".md"),
  );
  return {
    ...optionCases(read("docs/reference/cli.md")),
    ...Object.fromEntries(pages.toSorted().flatMap((page) => exampleCases(page, read(page)))),
    // The README's examples are also on other pages.
    ...Object.fromEntries(exampleCases("README.md", read("README.md"))),
  };
};

/** The other commands, those of the tutorial, need files that its reader writes. */
const exampleCases = (page: string, text: string): readonly (readonly [string, Cases[string]])[] =>
  pageCommands(text)
    .filter(({ command }) => command.includes("docs/example/"))
    .map(({ command, exitCode }) => {
      const args = command.replace("npx tla-conformance ", "");
      const lacks = page === "README.md" ? [] : declarationsFor(args);
      return [args, { run: `tla ${args}`, exit: exitCode, isSlow: page !== "README.md", lacks }];
    });

/** The README's examples need none. */
const declarationsFor = (args: string): readonly Declaration[] => {
  const [, example] = /--config docs\/example\/(jobs|otel|replica)\//u.exec(args) ?? [];
  if (example === undefined) return [];
  // The other config files of an example extend this one.
  const file = `docs/example/${example}/conformance.config.mjs`;
  const hasSeveralLogs = example === "jobs" && !args.includes("alone");
  return [skipsIn(file), ...(hasSeveralLogs ? [unknownSkewIn(file)] : [])];
};

/** Each command must still have the options that the reference lists for it, except those that it called hidden. */
const optionCases = (reference: string): Cases =>
  Object.fromEntries(
    reference.split(/^##+ /mu).flatMap((section) => {
      const command = /^`([\w-]+)`/u.exec(section)?.[1];
      const options = section
        .split("\n")
        .filter((line) => !line.includes("Not shown in the help"))
        .flatMap(
          (line) => line.match(line.startsWith("[Shared options]") ? SHARED_OPTIONS : OWN_OPTION) ?? [],
        );
      if (command === undefined || options.length === 0) return [];
      const out = options.map((option) => new RegExp(`^ +(?:-\\w, )?${option}(?![\\w-])`, "mu"));
      return [[`the options of ${command}`, { run: `tla ${command} --help`, out }]];
    }),
  );

const SHARED_OPTIONS = /(?<=`)--[\w-]+/gu;
const OWN_OPTION = /(?<=^\| `)--[\w-]+/gu;
