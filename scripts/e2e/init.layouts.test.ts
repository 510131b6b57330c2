import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { cpp } from "../../languages/cpp/language.ts";
import { go } from "../../languages/go/language.ts";
import { java } from "../../languages/java/language.ts";
import { readMavenBuild } from "../../languages/java/maven.ts";
import { javascript } from "../../languages/javascript/language.ts";
import type { Language } from "../../languages/language.ts";
import { python } from "../../languages/python/language.ts";
import { rust } from "../../languages/rust/language.ts";
import { typescript } from "../../languages/typescript/language.ts";

// Tests how `init` detects the project layout from build files. init.java.test.ts tests that the generated
// code runs.

const root = realpathSync(mkdtempSync(path.join(os.tmpdir(), "conf-layouts-")));
afterAll(() => rmSync(root, { recursive: true, force: true }));

type Files = Readonly<Record<string, string>>;

/** Creates the files, and returns what `init` would do in the directory `app`. */
const planOf = (files: Files, language: Language = java) => {
  const [projectRoot, previousCwd] = [mkdtempSync(path.join(root, "p")), process.cwd()];
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(projectRoot, file)), { recursive: true });
    writeFileSync(path.join(projectRoot, file), text);
  }
  process.chdir(path.join(projectRoot, "app"));
  try {
    const { files: plannedFiles, values = {}, program } = language.scaffold(null, []);
    const obstacle = language.findSetupError?.()?.message;
    return {
      obstacle,
      files: Object.keys(plannedFiles),
      values,
      ...program,
      hints: program?.hints?.join("\n"),
    };
  } finally {
    process.chdir(previousCwd);
  }
};

const tag = (name: string, ...parts: readonly string[]): string => `<${name}>${parts.join("")}</${name}>`;
const pom = (name: string, ...parts: readonly string[]): string =>
  tag("project", tag("artifactId", name), ...parts);
const parent = (name: string, extraXml = ""): string => tag("parent", tag("artifactId", name), extraXml);
const dependsOn = (name: string): string => tag("dependencies", tag("dependency", tag("artifactId", name)));
const sourceDirectories = (main: string, tests: string): string =>
  tag("build", tag("sourceDirectory", main), tag("testSourceDirectory", tests));
const gradle = (script: string): Files => ({ "app/build.gradle": script });

describe("the source directories", () => {
  test.each<Files>([
    { "app/pom.xml": pom("app", sourceDirectories("${project.basedir}/code", "checks/")) },
    {
      "pom.xml": pom("top", sourceDirectories("${code}", "checks"), tag("properties", tag("code", "other"))),
      "app/pom.xml": pom("app", parent("top"), tag("properties", tag("code", "code"))),
    },
    {
      "pom.xml": pom(
        "top",
        tag("modules", tag("module", "base"), tag("module", "app")),
        sourceDirectories("a", "b"),
      ),
      "base/pom.xml": pom("base", sourceDirectories("code", "checks")),
      "app/pom.xml": pom("app", parent("base", "<relativePath/>")),
    },
    gradle(
      "sourceSets {\n main {\n  resources { srcDirs = ['r'] }\n  java { srcDirs = ['code'] }\n }\n test { java.srcDirs = ['checks'] }\n}",
    ),
    gradle(
      'sourceSets["main"].java.setSrcDirs(listOf("code"))\nsourceSets.test { java { setSrcDirs(listOf("checks")) } }',
    ),
    {
      "settings.gradle": "include 'app'",
      "build.gradle": "subprojects {\n sourceSets.main.java.srcDirs = [\n'build/made',\n'code']\n}",
      ...gradle("sourceSets.test.java.srcDirs = ['checks']\n// sourceSets.test.java.srcDirs = ['old']"),
    },
  ])("are read from the build files: %j", (files) => {
    expect(planOf(files)).toMatchObject({
      obstacle: undefined,
      files: ["code/tla/Tla.java", "checks/conformance/Model.java", "checks/conformance/ModelTest.java"],
    });
  });

  test.each<Files>([
    {
      "app/pom.xml": pom(
        "app",
        tag("build", tag("plugins", tag("plugins"), tag("sourceDirectory", "grammar"))),
      ),
    },
    { "pom.xml": pom("top", sourceDirectories("a", "b")), "app/pom.xml": pom("app", parent("far")) },
    { ...gradle("sourceSets.main.java.srcDir 'more'"), "app/more/A.java": "" },
    { ...gradle(""), "app/src/jmh/java/A.java": "", "app/sub/build.gradle": "", "app/sub/x/A.java": "" },
  ])("default to the standard layout: %j", (files) => {
    expect(planOf(files)).toMatchObject({
      obstacle: undefined,
      driverFile: "src/test/java/conformance/Model.java",
    });
  });

  test.each<[Files, string]>([
    [
      { "app/pom.xml": pom("app", sourceDirectories("${env.CODE}", "t")) },
      "<sourceDirectory> is ${env.CODE}",
    ],
    [{ "app/pom.xml": pom("app", parent("far")), "app/code/A.java": "" }, "no src/main/java"],
    [{ ...gradle(""), "app/t/A.java": "import org.junit.Test;" }, "no src/test/java"],
    [gradle("sourceSets.test.java.srcDirs = [somewhere]"), "the source set test"],
  ])("are not guessed if the build files do not determine them: %j", (files, message) => {
    expect(planOf(files).obstacle).toContain(message);
  });
});

test("the driver's classpath uses Maven's configured output directories", () => {
  const build = tag(
    "build",
    tag("directory", "out"),
    tag("outputDirectory", "${project.build.directory}/main"),
  );
  const directory = mkdtempSync(path.join(root, "p"));
  writeFileSync(path.join(directory, "pom.xml"), pom("app", build));
  expect(readMavenBuild(directory).classDirectories).toEqual(["out/test-classes", "out/main"]);
});

test("init warns about a filter that may keep Surefire from running the test", () => {
  const hintsWith = (pattern: string) => {
    const plugin = tag(
      "plugin",
      tag("artifactId", "maven-surefire-plugin"),
      tag("includes", tag("include", pattern)),
    );
    return planOf({ "app/pom.xml": pom("app", tag("plugins", plugin)) }).hints;
  };
  expect(hintsWith("**/*Spec.java")).toContain("<includes>");
  expect(hintsWith("**/*Test.java")).not.toContain("<includes>");
});

test.each<Files>([
  { "app/pom.xml": pom("app", tag("dependencyManagement", dependsOn("junit-jupiter")), dependsOn("junit")) },
  { "app/pom.xml": pom("app", tag("profiles", dependsOn("junit-jupiter")), dependsOn("junit")) },
  {
    "base/pom.xml": pom("base", dependsOn("junit")),
    "app/pom.xml": pom("app", parent("base", tag("relativePath", "../base"))),
  },
  { "app/pom.xml": pom("app", parent("far")), "app/src/test/java/A.java": "import org.junit.*;" },
  { "settings.gradle": "", "build.gradle": "subprojects { 'junit:junit:4.13' }", ...gradle("// no jupiter") },
])("a project that uses JUnit 4 gets a JUnit 4 test: %j", (files) => {
  expect(planOf(files).values["annotation"]).toBe("org.junit.Test");
});

describe("when another module already contains Tla.java", () => {
  const modules = (moduleInfo: string, dependencies: string): Files => ({
    "pom.xml": pom("top", tag("modules", tag("module", "core"), tag("module", "app"))),
    "core/pom.xml": pom("core"),
    "core/src/main/java/tla/Tla.java": "",
    "app/pom.xml": pom("app", dependencies),
    ...(moduleInfo !== "" && {
      "core/src/main/java/module-info.java": moduleInfo,
      "app/src/main/java/module-info.java": "module app {}",
    }),
  });

  test("a dependent module uses that copy, provided that the package is exported", () => {
    expect(planOf(modules("module core {}", dependsOn("core"))).obstacle).toContain(
      "../core has the package tla",
    );
    const { obstacle, files } = planOf(modules("module core { exports tla; }", dependsOn("core")));
    expect([obstacle, files.length]).toEqual([undefined, 2]);
  });

  test("an unrelated module gets a copy in its test sources, or in its main sources without module-info.java", () => {
    expect(planOf(modules("module core {}", "")).files).toContain("src/test/java/tla/Tla.java");
    expect(planOf(modules("", "")).files).toContain("src/main/java/tla/Tla.java");
  });
});

test.each<[Files, string]>([
  [{ "app/setup.py": "" }, '["."]'],
  [{ "app/src/shop/a.py": "" }, '[".", "src"]'],
  [{ "app/pyproject.toml": 'pythonpath = [\n  "./lib",\n  "gone",\n]', "app/lib/a.py": "" }, '["lib", "."]'],
  [
    { "app/pytest.ini": "pythonpath = a\n  b\nx = c", "app/a/_": "", "app/b/_": "", "app/c/_": "" },
    '["a", "b", "."]',
  ],
  [{ "app/setup.py": 'setup(package_dir={"": "lib"})', "app/lib/a.py": "" }, '[".", "lib"]'],
])("a Python driver finds the sources of a package that is not installed: %j", (files, roots) => {
  expect(planOf(files, python).values["roots"]).toBe(roots);
});

const inApp = (files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([file, text]) => [`app/${file}`, text]));

test.each<[Files, string, Language]>([
  [{ "tests/test_model.py": "" }, "conformance/test_conformance.py", python],
  [{ "a/test_model.py": "", "b/test_conformance.py": "" }, "conformance/test_conformance2.py", python],
  [
    {
      "../.git": "",
      "../b/conformance/model.py": "import tla",
      "../b/conformance/test_model.py": "",
      "a.py": "",
    },
    "conformance/conformance_model.py",
    python,
  ],
  [{ "src/model/a.py": "" }, "conformance/conformance_model.py", python],
  [{ "shop/__init__.py": "", "shop/model.py": "", "tools/model.py": "" }, "conformance/model.py", python],
  [{ "tla/__init__.py": "" }, "conformance/tla_client.py", python],
  [{ "pytest.ini": "python_files = tests.py *_test.py" }, "conformance/model_test.py", python],
  [{ conformance: "" }, "tests/conformance/model.py", python],
  [{ "go.mod": "", "tla/Door.tla": "" }, "tla/tla.go", go],
  [{ "go.mod": "", "tla/parser.go": "" }, "tlaclient/tla.go", go],
  [{ "go.mod": "", conformance: "" }, "tlaconformance/main.go", go],
  [{ "Cargo.toml": "", "src/tla/mod.rs": "" }, "src/tla_client.rs", rust],
  [{ "Cargo.toml": '[[test]]\nname = "conformance"' }, "tests/tla_conformance/main.rs", rust],
  [
    { "Cargo.toml": "", "../Cargo.toml": "[workspace]", "../b/examples/conformance.rs": "" },
    "examples/tla_conformance.rs",
    rust,
  ],
  [{ "src/main/java/conformance/Model.java": "" }, "src/test/java/tlaconformance/Model.java", java],
  [{ "test/CMakeLists.txt": "add_executable(conformance a.cpp)" }, "tla_conformance/model.cpp", cpp],
  [{ "CMakeLists.txt": "add_executable(conformance-tests a.cpp)" }, "conformance/model.cpp", cpp],
  [{ "src/trace/index.js": "" }, "src/tlaTrace.js", javascript],
  [{ "src/trace.ts": "", "src/specTypes.ts": "" }, "src/tlaSpecTypes.ts", typescript],
])("in a project with %j, init writes %s, also on a second run", (existing, expected, language) => {
  const { files } = planOf(inApp(existing), language);
  expect(files).toContain(expected);
  const written = Object.fromEntries(files.map((file) => [file, "import tla # tla-conformance"]));
  expect(planOf(inApp({ ...existing, ...written }), language).files).toEqual(files);
});

const gradleWrapper = (version: string): Files => ({
  ...gradle("JavaLanguageVersion.of(25)"),
  "settings.gradle": "",
  gradlew: "",
  "gradle/wrapper/gradle-wrapper.properties": `distributionUrl=gradle-${version}-bin.zip`,
});

test.each<[Files, string, number]>([
  [gradle(""), "gradle test --rerun-tasks", 25],
  [gradleWrapper("7.5.1"), "sh ../gradlew test --rerun-tasks", 17],
  [gradleWrapper("8.14"), "sh ../gradlew test --rerun", 21],
  [gradleWrapper("9.1.0"), "sh ../gradlew test --rerun", 25],
  [inApp({ "pom.xml": tag("release", "25"), mvnw: "" }), "sh ./mvnw -q test", 25],
  [
    inApp({ ".mvn/extensions.xml": "maven-build-cache-extension" }),
    "mvn -q test -Dmaven.build.cache.enabled=false",
    25,
  ],
])("the workflow for %j runs %s on Java %i", (files, workflowTestCommand, javaVersion) => {
  expect(planOf(files)).toMatchObject({ workflowTestCommand, javaVersion });
});

test.each<[Files, string, string]>([
  [{ "app/a.py": "", "uv.lock": "" }, "{python}", "uv run python"],
  [{ "app/poetry.lock": "" }, "poetry", "poetry run python"],
  [{ "app/Pipfile.lock": "" }, "pipenv", "pipenv run python"],
])("a Python project with %j keeps its package manager", (files, program, inWorkflow) => {
  const { command, workflowTestCommand } = planOf(files, python);
  expect([command?.[0], workflowTestCommand]).toEqual([program, `${inWorkflow} -m pytest conformance`]);
});

test.each(['edition = "2021"\nautotests = false', '[[test]]\nname = "old"'])(
  "init asks to declare the test if Cargo would not discover it: %s",
  (manifest) => expect(planOf({ "app/Cargo.toml": manifest }, rust).hints).toContain("add [[test]]"),
);
