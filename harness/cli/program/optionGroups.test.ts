import { Command } from "commander";
import { expect, test } from "vitest";
import { addCommands, COMMAND_GROUPS } from "./commands.ts";

const program = new Command();
addCommands(program, () => () => Promise.resolve());

const helpOf = (name: string): string =>
  program.commands.find((command) => command.name() === name)?.helpInformation() ?? "";

const flagsIn = (text: string): readonly string[] => text.match(/(?<=^ {2})--\S+/gm) ?? [];

const groupsOf = (name: string): readonly string[] =>
  helpOf(name)
    .split("\n\n")
    .filter((paragraph) => flagsIn(paragraph).length > 0);

test.each(Object.values(COMMAND_GROUPS).flat())(
  "the help of $name starts with its common options, and shows each option once",
  ({ name, commonFlags, options }) => {
    const [first = ""] = groupsOf(name);
    expect(first).toMatch(/^Common options:/);
    expect(flagsIn(first)).toEqual(commonFlags);
    const visible = options.flatMap(({ hidden, long = "" }) => (hidden ? [] : long));
    expect(flagsIn(helpOf(name)).toSorted()).toEqual(visible.toSorted());
  },
);

test("an option that is common for one command keeps its heading in the others", () => {
  const groupOfSpec = (name: string) => groupsOf(name).find((group) => flagsIn(group).includes("--spec"));
  expect(groupOfSpec("check")).toMatch(/^Common options:/);
  expect(groupOfSpec("run")).toMatch(/^Spec and config file:/);
});

const QUINT = "--main --init --step --invariant --invariants --no-invariant";
const SPEC = `--spec --cfg --config --project --library ${QUINT}`;
const VALIDATION = "--silent --max-silent --complete --search";
const RUN = "--json --out-dir --timeout --memory --jobs --no-cache --tla2tools";

/** The commands and options in the help of version 1.2.0. */
const RELEASED_HELP = {
  init: `--spec --cfg --log --language --agents --vscode --library ${QUINT} --json --memory`,
  run: `--all --bail --no-mutation --since --watch ${SPEC} ${RUN} --verbose --reporter --compact --no-advice --seed --shard`,
  check: `--merge --strict --follow --keep-going --watch ${SPEC} ${VALIDATION} --every-order --coverage --lcov --witness ${RUN} --verbose --reporter --compact --no-advice --shard`,
  replay: `--driver --path --mutant --watch ${SPEC} --max-states --max-depth --negative --walk-steps --simulate --depth --parallel --emit --out ${RUN} --reporter --seed --shard`,
  debug: `--terminal --path --driver --mutant ${SPEC} ${VALIDATION} ${RUN} --max-states --max-depth --seed`,
  shrink: `--out --time-limit --mutant --force ${SPEC} ${VALIDATION} ${RUN} --verbose`,
  show: "--out-dir --json",
  model: `--all ${SPEC} ${RUN} --verbose --reporter`,
  graph: `--out --strict ${SPEC} --max-states --max-depth --no-branches --simulate --depth ${RUN} --seed`,
  types: `--out --language ${SPEC} ${RUN}`,
  coverage: "--out --lcov --json",
  mutate: `--operators --limit --min-score --out ${SPEC} ${VALIDATION} ${RUN} --verbose --seed`,
  drift: `--since --strict ${SPEC} ${RUN}`,
  record: "--out --force --mutant --config --project --json --out-dir --seed",
  "merge-shards": "--reporter --json --compact --verbose",
  mcp: `${SPEC} ${RUN}`,
  doctor: "--install-tlc --install-java --yes --clear-cache --config --json --tla2tools",
};

test.each(Object.entries(RELEASED_HELP))("the help shows %s and all its released options", (name, flags) => {
  expect(program.helpInformation()).toContain(`\n  ${name} `);
  expect(flagsIn(helpOf(name))).toEqual(expect.arrayContaining(flags.split(" ")));
});
