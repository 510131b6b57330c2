import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { packageFile, packageVersion } from "../harness/common/files.ts";
import { RELEASES } from "../harness/tlc/install/releases.ts";
import { releaseNotes } from "./releaseNotes.ts";

const CHANGELOG = `# Changelog

## [Unreleased]

## [2.0.0] - 2030-01-03

## [1.1.0] - 2030-01-02

### New

- A command.

## [1.0.0] - 2030-01-01

- The first release.
`;

test("returns the section of the tagged version", () => {
  expect(releaseNotes("v1.1.0", "1.1.0", CHANGELOG)).toBe("### New\n\n- A command.");
  expect(releaseNotes("v1.1.0-rc.1", "1.1.0-rc.1", CHANGELOG)).toBe("### New\n\n- A command.");
});

test("refuses another tag, and a version whose section is missing or empty", () => {
  expect(() => releaseNotes("v1.0.0", "1.1.0", CHANGELOG)).toThrow("package.json has version 1.1.0");
  expect(() => releaseNotes("v1.2.0", "1.2.0", CHANGELOG)).toThrow("no section");
  expect(() => releaseNotes("v2.0.0", "2.0.0", CHANGELOG)).toThrow("no section");
});

test("the changelog and the installation commands have the current version", () => {
  const read = (file: string): string => readFileSync(packageFile(file), "utf8");
  const version = packageVersion();
  expect(() => releaseNotes(`v${version}`, version, read("CHANGELOG.md"))).not.toThrow();
  const final = version.replace(/-.*/u, "");
  expect(read("docs/ci.md").match(/(?<=uses: OWNER\/tla-conformance@)\S+/gu)).toEqual([`v${final}`]);
  const tarballs = `${read("README.md")}${read("docs/reference/installation.md")}`.match(
    /tla-conformance-\d\S*\.tgz/gu,
  );
  expect(new Set(tarballs)).toEqual(new Set([`tla-conformance-${final}.tgz`]));
});

test("the release workflow requires the build of TLC that the package prefers", () => {
  const workflow = readFileSync(packageFile(".github", "workflows", "release.yml"), "utf8");
  expect(/^ {2}TLC_JAR: (.*)$/mu.exec(workflow)?.[1]).toBe(RELEASES[0]?.fileName);
});
