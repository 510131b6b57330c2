import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { selectProject } from "../../session/openProject.ts";
import { warnUncheckedSystems } from "./uncheckedSystems.ts";

const LOGS = { traces: ["logs"] };
const OTHER_SPEC = { spec: "B.tla" };

test.for([
  ["configured", { a: LOGS, b: { ...LOGS, ...OTHER_SPEC } }, "a", /not b: Pass --project a, or use `run`/],
  ["configured", { "g/a": LOGS, "g/b": LOGS }, "g/a", /not g.b: Pass --project g\.$/],
  ["configured", { "g/a": LOGS, "g/b": LOGS, c: LOGS }, "g/a", /not g.b, c: .*`run`/],
  ["configured", { a: LOGS, b: {} }, "a", /^$/],
  ["given", { a: LOGS, b: LOGS }, "a", /^$/],
  ["given", { "g/a": {}, "g/b": {} }, "g/a", /not g.b: Pass --project g\.$/],
  ["test", { a: {}, b: { cfg: "Strict.cfg" } }, "a", /not b: Select the project/],
  ["test", { c: OTHER_SPEC, a: { silent: ["Up"] }, b: {} }, "a", /not b: Select the project/],
  ["test", { a: {}, b: LOGS, c: OTHER_SPEC }, "a", /^$/],
  ["test", { c: OTHER_SPEC, "g/a": {}, "g/b": OTHER_SPEC }, "g/a", /^$/],
] as const)("%s input, the systems %j, and only %s checked", async ([input, systems, name, expected]) => {
  const directory = directoryForTest();
  const config = path.join(directory, "conformance.config.json");
  const projects = Object.entries<object>(systems).map(([key, keys]) => ({
    name: key,
    spec: "A.tla",
    cfg: "A.cfg",
    ...keys,
  }));
  writeFileSync(config, JSON.stringify({ projects }));
  const project = await selectProject({ config, project: name });
  const warnings = await warnUncheckedSystems(project, { config }, input);
  expect(warnings.map(({ message, repair = "" }) => `${message}: ${repair}`).join("\n")).toMatch(expected);
  expect(await warnUncheckedSystems(project, { config, project: name }, input)).toEqual([]);
});
