import { readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../../common/files.ts";
import { check, type CheckOptions } from "./check.ts";

// The paths are relative, as in the docs, because tests run in the package's root directory.
const MAIL_DIR = path.join("docs", "example", "mail");
const mailFiles = (...names: readonly string[]) => names.map((name) => path.join(MAIL_DIR, name));
const CONFIG = path.join(MAIL_DIR, "conformance.config.json");

const root = directoryForSuite();

const runCheck = (paths: readonly string[], options: CheckOptions) => {
  const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
  return check(paths, { outDir: path.join(root, "out"), verbose: true, cache: false, ...options }, context);
};

/** Returns the lines of each output block in docs/unlogged-actions.md, without the "..." lines. */
const documentedOutputs = (): readonly (readonly string[])[] =>
  readFileSync(packageFile("docs/unlogged-actions.md"), "utf8")
    .split("```")
    .filter((block) => block.startsWith("\nconforms "))
    .map((block) => block.split("\n").filter((line) => line !== "" && line !== "..."));

describe("the example in docs/unlogged-actions.md", () => {
  it("produces the documented output", async () => {
    const [conformingLines] = documentedOutputs();
    expect(conformingLines).toHaveLength(5);
    const conforming = await runCheck(mailFiles("home.ndjson", "office.ndjson"), {
      merge: true,
      config: CONFIG,
    });
    for (const line of conformingLines ?? []) expect(conforming.text.split("\n")).toContain(line);
    expect(conforming.exitCode).toBe(0);
    const diverging = await runCheck(mailFiles("wrong.ndjson", "office.ndjson"), {
      merge: true,
      config: CONFIG,
    });
    expect(diverging.text.split("\n")).toEqual(
      expect.arrayContaining([
        "diverges     docs/example/mail/office.ndjson + docs/example/mail/wrong.ndjson: 4 of 5 events matched",
        "  docs/example/mail/wrong.ndjson:3: event 5, step 1 of 2 of Take, Deliver(id = 1) is not allowed by the spec",
        "  with at most 2 silent steps before each event",
        "    this condition is false: id \\in bag, where id = 1 and bag = {2} or {} (Mail.tla:17:6)",
      ]),
    );
    expect(diverging.exitCode).toBe(1);
  });

  it("rejects an unknown silent action and a --max-silent above the limit", async () => {
    const paths = mailFiles("home.ndjson", "office.ndjson");
    const unknownAction = await runCheck(paths, { merge: true, config: CONFIG, silent: "Loose" });
    expect(unknownAction.text).toMatch(/USE020: Loose is declared silent.*\n.*Did you mean Lose\?/);
    expect(unknownAction.exitCode).toBe(64);
    const excessiveBound = await runCheck(paths, { config: CONFIG, maxSilent: "1001" });
    expect(excessiveBound).toMatchObject({ exitCode: 64, json: { errors: [{ code: "USE001" }] } });
  });
});
