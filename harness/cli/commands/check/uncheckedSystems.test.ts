import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { catchProblems } from "../../session/command.ts";
import { selectProject } from "../../session/openProject.ts";
import { findDefaultGroup, refuseUncheckedSystems } from "./uncheckedSystems.ts";

const LOGS = { traces: ["logs"] };
const OTHER_SPEC = { spec: "B.tla" };

test.for([
  ["configured", { a: LOGS, b: { ...LOGS, ...OTHER_SPEC } }, "a", /not b: Pass --project a\.$/],
  ["configured", { "g/a": LOGS, "g/b": LOGS }, "g/a", /^the group g$/],
  ["configured", { "g/a": LOGS, "g/b": LOGS, c: LOGS }, "g/a", /not g.b, c: Pass --project g.a\.$/],
  ["configured", { a: LOGS, b: {} }, "a", /^$/],
  ["given", { a: LOGS, b: LOGS }, "a", /^$/],
  ["given", { "g/a": {}, "g/b": {} }, "g/a", /^the group g$/],
  ["given", { "g/a": { acknowledge: [{ code: "CFG112", reason: "Only g/a." }] }, "g/b": {} }, "g/a", /^$/],
  ["test", { a: {}, b: { cfg: "Strict.cfg" } }, "a", /not b: Select the project/],
  ["test", { "g/a": {}, "g/b": { cfg: "Strict.cfg" } }, "g/a", /not g.b: Select the project/],
  ["test", { c: OTHER_SPEC, a: { silent: ["Up"] }, b: {} }, "a", /not b: Select the project/],
  ["test", { a: {}, b: LOGS, c: OTHER_SPEC }, "a", /^$/],
  ["test", { c: OTHER_SPEC, "g/a": {}, "g/b": OTHER_SPEC }, "g/a", /^$/],
] as const)("%s input, the systems %j, and %s as the default", async ([input, systems, name, expected]) => {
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
  const group = await findDefaultGroup({ config }, input);
  const result = await catchProblems(() => refuseUncheckedSystems(project, { config }, input));
  const errors = result.ok ? [] : result.problems.map(({ message, repair = "" }) => `${message}: ${repair}`);
  expect(group === undefined ? errors.join() : `the group ${group}`).toMatch(expected);
  expect(await refuseUncheckedSystems(project, { config, project: name }, input)).toEqual([]);
});
