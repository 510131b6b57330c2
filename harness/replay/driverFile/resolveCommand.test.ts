import { chmodSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { resolveCommand } from "./resolveCommand.ts";

const root = directoryForSuite();

const createProject = (files: Readonly<Record<string, string>>): string => {
  const directory = mkdtempSync(path.join(root, "p"));
  for (const [file, text] of Object.entries({ ...files, ".git": "" })) {
    mkdirSync(path.dirname(path.join(directory, file)), { recursive: true });
    writeFileSync(path.join(directory, file), text);
  }
  return directory;
};

test.each<[NodeJS.Platform, string, string]>([
  ["win32", "target/classes:lib/*", "target/classes;lib/*"],
  ["win32", "C:\\a b;d:/lib:out;", "C:\\a b;d:/lib;out;"],
  ["linux", "target/classes;lib/*", "target/classes:lib/*"],
  ["darwin", "a:/lib:", "a:/lib:"],
])("on %s, the class path %s becomes %s", async (platform, written, expected) => {
  const driver = { command: ["java", "-cp", written, "Main", "a:b;c"], directory: root };
  expect(await resolveCommand(driver, {}, { env: {}, platform })).toEqual({
    command: driver.command.with(2, expected),
  });
});

const venv = (name: string, python = "bin/python") => [`${name}/pyvenv.cfg`, `${name}/${python}`];

test.each<[NodeJS.Platform, string, readonly string[], string]>([
  ["linux", "{python}", ["bin/python", "bin/python3"], "python3"],
  ["linux", "{python}", ["bin/python"], "python"],
  ["linux", "{python}", venv(".venv"), ".venv/bin/python"],
  ["linux", "{python}", [...venv(".venv"), ...venv("app/venv")], "app/venv/bin/python"],
  ["linux", "{python}", [...venv(".venv"), ...venv("active")], "active/bin/python"],
  ["linux", "python3", venv(".venv"), "python3"],
  ["win32", "{python}", venv(".venv", "Scripts/python.exe"), ".venv/Scripts/python.exe"],
  ["win32", "python3", ["WindowsApps/python3.exe", "bin/python.exe"], "python"],
  ["win32", "{python}", ["WindowsApps/python.exe", "bin/py.exe"], "py"],
])("on %s, %s with the files %j is %s", async (platform, program, files, expected) => {
  const project = createProject(Object.fromEntries(files.map((file) => [file, ""])));
  const locate = (name: string): string => path.join(project, name);
  const env = {
    PATH: ["WindowsApps", "bin"].map(locate).join(path.delimiter),
    VIRTUAL_ENV: locate("active"),
  };
  expect(
    await resolveCommand({ command: [program], directory: locate("app") }, {}, { env, platform }),
  ).toEqual({
    command: [expected.includes("/") ? locate(expected) : expected],
  });
});

test("{python} ignores a virtual environment in a directory that all users share", async () => {
  const shared = createProject({ "venv/pyvenv.cfg": "", "venv/bin/python": "" });
  chmodSync(shared, 0o1777);
  const driver = { command: ["{python}"], directory: path.join(shared, "app") };
  expect(await resolveCommand(driver, {}, { env: {}, platform: "linux" })).toEqual({ command: ["python3"] });
});

test("{java} builds a driver once, with the project's wrapper", async () => {
  const gradlew = `mkdir built && printf 'lib.jar\\n/jdk/java' > "$TLA_CLASSPATH_FILE"`;
  const driver = { command: ["{java}", "Main"], directory: createProject({ "build.gradle": "", gradlew }) };
  const expected = { command: ["/jdk/java", "-cp", "lib.jar", "Main"] };
  expect(await Promise.all([resolveCommand(driver, {}), resolveCommand(driver, {})])).toEqual([
    expected,
    expected,
  ]);
});

test("{java} never starts stale classes after a failed build", async () => {
  const directory = createProject({
    "pom.xml": "<artifactId>a</artifactId>",
    mvnw: "echo no symbol; exit 1",
  });
  expect(await resolveCommand({ command: ["{java}", "Main"], directory }, {})).toEqual({
    error: "Maven could not compile the driver:\n    no symbol",
  });
});
