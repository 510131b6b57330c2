import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeAll, expect, test } from "vitest";
import { directoryForSuite, directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { makeProject } from "../config/fixtures/project.ts";
import { listCodeFiles } from "./projectCode.ts";

const root = directoryForSuite();
const SETTINGS = [
  ".env",
  ".env.js",
  "prod.env",
  "app.properties",
  "app.ini",
  "a.tfvars",
  "env.sh",
  "Dockerfile",
];
const CODE = ["lock.CPP", "lock.ex", "lock.go"];

beforeAll(() => {
  mkdirSync(path.join(root, "src"));
  for (const file of [...SETTINGS, ...CODE]) writeFileSync(path.join(root, "src", file), "TIMEOUT=30\n");
  symlinkSync(".env", path.join(root, "src", "link.py"));
});

test.each([
  [undefined, CODE],
  [["src"], CODE],
  [["src/**"], CODE],
  [["src/*.*"], CODE],
  [["src/{*,*.go}"], CODE],
  [["src/*.sh"], ["env.sh"]],
  [
    ["src", "src/Dockerfile"],
    ["Dockerfile", ...CODE],
  ],
])("with code %j, only %j are code", async (code, expected) => {
  const file = path.join(root, "conformance.config.json");
  const files = await listCodeFiles(
    makeProject({ file, code: code?.map((entry) => path.join(root, entry)) }),
  );
  expect(files.code.map((name) => path.basename(name)).toSorted()).toEqual(expected);
  expect(files.all).toContain(path.join("src", "env.sh"));
});

test("a file is a test only if `test` is a word of its name", async () => {
  const directory = directoryForTest();
  const code = ["CONTEST.C", "Latest.java", "attests.go", "latest.js"];
  const tests = [
    "LockTest.java",
    "IOTests.cs",
    "a_tests.rs",
    "a_unittest.cc",
    "conftest.py",
    "test.c",
    "tests.py",
  ];
  for (const name of [...code, ...tests]) writeFileSync(path.join(directory, name), "");
  const files = await listCodeFiles(makeProject({ file: path.join(directory, "conformance.config.json") }));
  expect(files.code.map((name) => path.basename(name)).toSorted()).toEqual(code);
});
