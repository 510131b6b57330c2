import { existsSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { DIFFERENCE_ROWS, TOPICS } from "../../impl/systems/published/differences.ts";
import { pageCommands } from "./fixtures/readmeCommands.ts";

const page = readFileSync(packageFile("docs", "blazingmq", "findings.md"), "utf8");

/** Returns the text under a heading, up to the next heading of the same or a higher level. */
const section = (heading: string): string => {
  const [hashes = ""] = heading.split(" ");
  const start = page.indexOf(`\n${heading}\n`);
  if (start === -1) throw new Error(`no heading ${heading}`);
  const rest = page.slice(start + heading.length + 2);
  const end = rest.search(new RegExp(`^#{1,${hashes.length}} `, "mu"));
  return end === -1 ? rest : rest.slice(0, end);
};

/** Returns the rows of the table under a heading, keyed by their first cell. */
const rowsOf = (heading: string): ReadonlyMap<string, string> =>
  new Map(
    [...section(heading).matchAll(/^\| (.*?) +\| (.*) \|$/gmu)].map(([, first = "", rest = ""]) => [
      first,
      rest,
    ]),
  );

describe("docs/blazingmq/findings.md", () => {
  const differences = rowsOf("### Differences");

  test("has a row for every topic of the comparison", () => {
    expect([...differences.keys()].filter((topic) => topic !== "topic" && !topic.startsWith("-"))).toEqual(
      TOPICS,
    );
  });

  test.each(DIFFERENCE_ROWS)("lists the trace $id in the row for its topic", ({ id, topic }) => {
    expect(differences.get(topic)).toContain(`\`${id}\``);
  });

  test("lists every reported bug and every peculiarity", () => {
    expect([...rowsOf("### Reported bugs").keys()]).toEqual(expect.arrayContaining(["#1292", "#313"]));
    const numbers = ["E1", "E2", "E3", "E4", "E5", "E6", "E7", "E8"];
    expect([...rowsOf("### Peculiarities of the code").keys()]).toEqual(expect.arrayContaining(numbers));
  });

  test("cites only files that exist", () => {
    const names = page.matchAll(
      /(?<![\w/])((?:spec|impl|traces|harness|scripts|docs)\/[\w./-]*\w)(?![\w*/])/gu,
    );
    const missing = [...names]
      .map((match) => match[1] ?? "")
      .filter((name) => !existsSync(packageFile(...name.split("/"))));
    expect(missing).toEqual([]);
  });

  test("states the exit code of every command", () => {
    const commands = pageCommands(page);
    const lines = page.split("\n").filter((line) => line.startsWith("npx tla-conformance "));
    expect(commands.map(({ command }) => command)).toHaveLength(lines.length);
  });
});
