import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageVersion } from "../../common/files.ts";
import { renderWorkflow } from "./projectFiles.ts";
import { wheelName, wheelSteps } from "./wheelSteps.ts";

const sitePackages = directoryForSuite();

const stepsFor = (directUrl: object) => {
  const metadata = path.join(sitePackages, "tla_conformance-1.0.0.dist-info");
  mkdirSync(metadata, { recursive: true });
  writeFileSync(path.join(metadata, "direct_url.json"), JSON.stringify(directUrl));
  return wheelSteps(sitePackages);
};

const GIT = { vcs_info: { commit_id: "abc" } };
const COPY = `./${wheelName(packageVersion())}`;

test.each([
  ["1.1.0", "1.1.0"],
  ["1.1.0-rc.1", "1.1.0rc1"],
  ["2.0.0-beta.12", "2.0.0b12"],
  ["2.0.0-alpha", "2.0.0a0"],
  ["2.0.0-dev.3", "2.0.0.dev3"],
])("the wheel of version %s is named for %s", (version, normalized) => {
  expect(wheelName(version)).toBe(`tla_conformance-${normalized}-py3-none-any.whl`);
});

test.each([
  [{ url: "https://ann:secret@example.com/tool", ...GIT }, "git+https://example.com/tool@abc", 0],
  [{ url: "ssh://git@example.com/tool", ...GIT }, "git+ssh://git@example.com/tool@abc", 0],
  [{ url: "https://example.com/a.whl?token=secret", archive_info: {} }, "https://example.com/a.whl", 0],
  [{ url: pathToFileURL("docs/a $b.whl").href, archive_info: {} }, "'./docs/a $b.whl'", 1],
  [{ url: "file:///elsewhere/a.whl", archive_info: {} }, COPY, 1],
  [{ url: "file:///elsewhere/tool", ...GIT }, COPY, 1],
  [{}, COPY, 1],
])("a wheel from %j is installed from %s", (directUrl, source, adviceCount) => {
  const { install, advice } = stepsFor(directUrl);
  expect([install, advice.length]).toEqual([`pipx install ${source}`, adviceCount]);
});

test("a project that depends on the wheel does not install it again", () => {
  const steps = wheelSteps(sitePackages, { install: [], run: ["uv", "run"], hasTool: true });
  expect(steps).toEqual({ run: "uv run tla-conformance", advice: [] });
});

test("the workflow installs the wheel before the tests, and does not use npm", () => {
  const program = { driverFile: "", command: [], testCommand: "pytest" };
  const text = renderWorkflow(sitePackages, { program, wheel: stepsFor({}) });
  expect(text).toContain(`"pipx install ${COPY}"\n      - run: pytest\n      - run: tla-conformance\n`);
  expect(text).not.toMatch(/np[mx] /);
});
