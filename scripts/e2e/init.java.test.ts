import { spawnSync } from "node:child_process";
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../harness/common/files.ts";
import { callCommand } from "../../harness/cli/fixtures/callCommand.ts";

// Tests `init` in existing projects. languages.java.test.ts tests it in a new project for each language.

const root = directoryForSuite();

const TIMEOUT_MS = 600_000;
const CLI = `${process.execPath} ${packageFile("dist", "cli.js")}`;
const UNIMPLEMENTED_MESSAGE = "write this part of the driver: start";

const DOOR = `---- MODULE door ----
VARIABLE open
Init == open = FALSE
Open == ~open /\\ open' = TRUE
Close == open /\\ open' = FALSE
Next == Open \\/ Close
Spec == Init /\\ [][Next]_open
====
`;

const CFG = "SPECIFICATION Spec\n";
const SPEC = { "model/door.tla": DOOR, "model/door.cfg": CFG };

/** Creates a project with the given files, and returns its directory. */
const createProject = (name: string, files: Readonly<Record<string, string>>): string => {
  const directory = path.join(root, name);
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(directory, file)), { recursive: true });
    writeFileSync(path.join(directory, file), text);
  }
  return directory;
};

const shell = (command: string, directory: string) => {
  const { status, stdout, stderr } = spawnSync("sh", ["-c", command], {
    cwd: directory,
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });
  return { status, text: `${stdout}\n${stderr}` };
};

const isAvailable = (probe: string): boolean => shell(probe, root).status === 0;

/** Runs a command that must succeed, and returns its output. */
const runSuccessfully = (command: string, directory: string): string => {
  const { status, text } = shell(command, directory);
  expect(status, text).toBe(0);
  return text;
};

const expectUnimplementedDriver = (command: string, directory: string): void => {
  const { status, text } = shell(command, directory);
  expect(status, text).not.toBe(0);
  expect(text).toContain(UNIMPLEMENTED_MESSAGE);
};

const POOL = `module pool {
  const MAX: int
  type Mode = Idle | Busy(int)
  var mode: Mode
  action init = mode' = Idle
  action take(id: int): bool = all { mode == Idle, mode' = Busy(id) }
  action step = { nondet id = 1.to(MAX).oneOf()  take(id) }
  val neverBusy = mode == Idle
  val isValid = mode != Busy(0)
}
module pair { import pool(MAX = 2).* }
`;

test("init chooses the main module and the invariants of a Quint spec", { tags: "nightly" }, () => {
  const directory = createProject("quint", { "pool.qnt": POOL, "go.mod": "module shop\n\ngo 1.23\n" });
  const read = (file: string): string => readFileSync(path.join(directory, file), "utf8");
  expect(runSuccessfully(`${CLI} init --memory 512`, directory)).toContain("are not checked: neverBusy\n");
  expect(JSON.parse(read("conformance.config.json"))).toMatchObject({
    quint: { main: "pair", invariants: ["isValid"] },
  });
  expect(read("conformance/main.go")).toContain("against pool.qnt.");
  expect(read("conformance/main.go")).toContain('// Idle is tla.Values{"tag": "Idle", "value": []any{}}');
  expect(runSuccessfully(`${CLI} model`, directory)).toContain("pair: checked invariant isValid\n");
  expect(runSuccessfully(`${CLI} model --no-invariant`, directory)).toContain(
    "pair: no invariant or property was checked\n  not checked: neverBusy, isValid.",
  );
  const config = { spec: "pool.qnt", quint: { main: "pair", invariants: ["neverBusy"] } };
  writeFileSync(path.join(directory, "conformance.config.json"), JSON.stringify(config));
  expect(shell(`${CLI} run`, directory).text).toMatch(/2: take\(id = \d\)/);
});

test("init finds the invariants of a qualified instance", { tags: "nightly" }, () => {
  const instance = "import pool(MAX = 2) as P  action init = P::init  action step = P::step";
  const directory = createProject("qualified", {
    "pool.qnt": POOL.replace("import pool(MAX = 2).*", instance),
  });
  runSuccessfully(`${CLI} init`, directory);
  expect(readFileSync(path.join(directory, "conformance.config.mjs"), "utf8")).toContain(
    '"invariants":["P::isValid"]',
  );
});

describe.skipIf(!isAvailable('pytest --version && python3 -c "import pytest, setuptools"'))(
  "init in a Python project",
  () => {
    test("writes a test that runs in any import mode, and keeps the project installable", () => {
      const directory = createProject("python", {
        "door.tla": DOOR,
        "door.cfg": CFG,
        "pyproject.toml": `[project]
name = "shop"
version = "1"

[tool.pytest.ini_options]
addopts = ["--import-mode=importlib"]
`,
        "shop/__init__.py": "",
      });
      const output = runSuccessfully(`${CLI} init`, directory);
      // This is the first step of pip install. It fails if a second directory could be a package.
      const install = `python3 -c "from setuptools import setup; setup()" -q egg_info --egg-base ${root}`;
      runSuccessfully(install, directory);
      const lines = /as a package:\n {4}(.*)\n {4}(.*)\n/.exec(output)?.slice(1) ?? [];
      appendFileSync(path.join(directory, "pyproject.toml"), `\n${lines.join("\n")}\n`);
      mkdirSync(path.join(directory, "runs"), { recursive: true });
      runSuccessfully(install, directory);
      expectUnimplementedDriver("pytest", directory);
      expectUnimplementedDriver("python3 -m pytest --import-mode=prepend", directory);
      expectUnimplementedDriver(`${CLI} replay`, directory);
    });

    test("finds a package in src without installing it", { tags: "nightly" }, () => {
      const directory = createProject("python-src", {
        ...SPEC,
        "pyproject.toml": "",
        "src/shop/__init__.py": "",
      });
      runSuccessfully(`${CLI} init`, directory);
      const driver = path.join(directory, "conformance", "model.py");
      writeFileSync(driver, readFileSync(driver, "utf8").replace("import tla", "import shop, tla"));
      expectUnimplementedDriver(`${CLI} replay`, directory);
    });
  },
);

/** Like `runSuccessfully`, for a command of the tool that needs no process of its own. */
const callSuccessfully = async (command: string, directory: string): Promise<string> => {
  const { status, stdout, stderr } = await callCommand(command.split(" "), directory);
  const text = `${stdout}\n${stderr}`;
  expect(status, text).toBe(0);
  return text;
};

test(
  "init writes the workflow at the repository root, with the project as its working directory",
  { tags: "slow" },
  async () => {
    const directory = createProject("repository/services/door", { ...SPEC, "requirements.txt": "" });
    mkdirSync(path.join(root, "repository", ".git"));
    const file = "../../.github/workflows/conformance-services-door.yml";
    const output = await callSuccessfully("init", directory);
    expect(output).toContain(`wrote  ${file}\n`);
    expect(output).toContain("in this directory or a parent in the same git repository");
    const text = readFileSync(path.join(directory, file), "utf8");
    expect(text).toContain('    defaults:\n      run: { working-directory: "services/door" }\n    steps:');
    expect(text).toContain('path: "services/door/runs/*/report.html"');
    expect(existsSync(path.join(directory, ".github"))).toBe(false);
  },
);

test("init saves the libraries that it finds or is given in the config file for later commands", async () => {
  const files = {
    "model/door.tla": DOOR.replace("VARIABLE", "EXTENDS Doors\nVARIABLE"),
    "model/door.cfg": CFG,
    "shared/Doors.tla": "---- MODULE Doors ----\n====\n",
  };
  const directory = createProject("library", { ...files, "requirements.txt": "" });
  await callSuccessfully("init", directory);
  await callSuccessfully("model", directory);
  const scriptProject = createProject("library-script", files);
  await callSuccessfully("init --library shared", scriptProject);
  expect(readFileSync(path.join(scriptProject, "conformance.config.mjs"), "utf8")).toContain(
    '  cfg: "model/door.cfg",\n  libraries: ["shared"],\n',
  );
});

const GO_MOD = "module shop\n\ngo 1.23\n";
const modules = (...names: readonly string[]): string =>
  `<packaging>pom</packaging><modules>${names.map((name) => `<module>${name}</module>`).join("")}</modules>`;

test("init writes nothing if --language asks for a driver that could not run", () => {
  const directory = createProject("refused", SPEC);
  const { status, text } = shell(`${CLI} init --language go`, directory);
  expect([status, text]).toEqual([64, expect.stringContaining("go mod init")]);
  expect(readdirSync(directory)).toEqual(["model"]);
});

test("init writes the rest if no driver fits, and later adds one for the spec in the config file", async () => {
  const directory = createProject("old-go", {
    "tla/door.tla": DOOR,
    "tla/models/large.cfg": CFG,
    "tla/models/small.cfg": CFG,
    "go.mod": "module shop\n\ngo 1.20\n",
  });
  expect(await callSuccessfully("init --cfg tla/models/small.cfg", directory)).toContain(
    "warning USE043: no driver was written",
  );
  expect(readdirSync(directory)).toEqual([".github", "conformance.config.json", "go.mod", "tla"]);
  expect(JSON.parse(readFileSync(path.join(directory, "conformance.config.json"), "utf8"))).toEqual({
    spec: "tla/door.tla",
    cfg: "tla/models/small.cfg",
    models: { "tla/models/small.cfg": "holds", "tla/models/large.cfg": { slow: true } },
  });
  // An existing graph file saves a run of TLC.
  createProject("old-go", { "go.mod": GO_MOD, "conformance/door.graph.json": "" });
  expect(await callSuccessfully("init", directory)).toContain(
    '"driver": {"command":["go","run","./conformance"]}',
  );
});

test("init detects a JavaScript project that has parts in other languages", async () => {
  const directory = createProject("mixed", { ...SPEC, "src/door.js": "", "native/Cargo.toml": "[package]" });
  expect(await callSuccessfully("init", directory)).toContain("wrote  conformance.config.mjs");
});

describe("init in a project in a compiled language", { tags: "nightly" }, () => {
  const hasMaven = isAvailable("mvn --version && javac --version");

  test.skipIf(!isAvailable("go version | grep -E 'go1\\.(2[3-9]|[3-9][0-9])'"))(
    "writes a test for a Go 1.21 module, even if the spec has a lowercase name",
    () => {
      const directory = createProject("go", { ...SPEC, "go.mod": "module example.com/shop\n\ngo 1.21\n" });
      const output = runSuccessfully(`${CLI} init`, directory);
      runSuccessfully("go vet ./...", directory);
      const command = / {2}(go test .*?) {2}/.exec(output)?.[1] ?? "";
      expect(command).toContain("-count=1");
      expectUnimplementedDriver(command, directory);
    },
    TIMEOUT_MS,
  );

  test.skipIf(!isAvailable("cargo --version | grep -E ' 1\\.([89][0-9]|[1-9][0-9]{2})'"))(
    "suggests a package of a Cargo workspace, and explains how tests can import its code",
    () => {
      const directory = createProject("rust", {
        ...SPEC,
        "Cargo.toml": '[workspace]\nmembers = ["crates/shop"]\nresolver = "2"\n',
        "crates/shop/Cargo.toml": '[package]\nname = "my-shop"\nversion = "1.0.0"\nedition = "2021"\n',
        "crates/shop/src/main.rs": "mod door;\nfn main() {\n    door::open();\n}\n",
        "crates/shop/src/door.rs": "pub fn open() {}\n",
      });
      const text = runSuccessfully(`${CLI} init`, directory);
      const command = /Add a driver in a package: (.*)/.exec(text)?.[1] ?? "";
      expect(runSuccessfully(command.replace("npx tla-conformance", CLI), directory)).toContain(
        "use my_shop::NAME;",
      );
      const member = path.join(directory, "crates", "shop");
      writeFileSync(path.join(member, "src", "lib.rs"), "pub mod door;\n");
      writeFileSync(
        path.join(member, "src", "main.rs"),
        "use my_shop::door;\nfn main() {\n    door::open();\n}\n",
      );
      appendFileSync(
        path.join(member, "tests", "conformance", "driver.rs"),
        "pub use my_shop::door::open;\n",
      );
      expectUnimplementedDriver("cargo test", directory);
    },
    TIMEOUT_MS,
  );

  test.skipIf(!hasMaven).each([
    { name: "JUnit 4", group: "junit", artifact: "junit", version: "4.13.2" },
    { name: "JUnit 5", group: "org.junit.jupiter", artifact: "junit-jupiter", version: "5.14.5" },
  ])(
    "writes a $name test that runs with an old Surefire, and gives the driver the project's dependencies",
    ({ group, artifact, version }) => {
      const dependency = (groupId: string, artifactId: string, dependencyVersion: string): string =>
        `<dependency><groupId>${groupId}</groupId><artifactId>${artifactId}</artifactId><version>${dependencyVersion}</version></dependency>`;
      const directory = createProject(artifact, {
        ...SPEC,
        "pom.xml": `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion><groupId>shop</groupId><artifactId>shop</artifactId><version>1</version>
  <properties>
    <maven.compiler.source>11</maven.compiler.source>
    <maven.compiler.target>11</maven.compiler.target>
  </properties>
  <dependencies>
    ${dependency(group, artifact, version)}
    ${dependency("com.google.code.gson", "gson", "2.11.0")}
  </dependencies>
  <build><plugins><plugin>
    <artifactId>maven-surefire-plugin</artifactId><version>2.12.4</version>
  </plugin></plugins></build>
</project>
`,
      });
      const command = / {2}(mvn .*?) {2}/.exec(runSuccessfully(`${CLI} init`, directory))?.[1] ?? "";
      const driver = path.join(directory, "src", "test", "java", "conformance", "Model.java");
      const text = readFileSync(driver, "utf8");
      writeFileSync(
        driver,
        text.replace("implements Tla.Driver {", "$&\n  final Object json = new com.google.gson.Gson();"),
      );
      // Nothing has been compiled yet.
      expectUnimplementedDriver(`${CLI} replay`, directory);
      expectUnimplementedDriver(command, directory);
    },
    TIMEOUT_MS,
  );

  test.skipIf(!hasMaven)(
    "gives a Maven module access to the modules it depends on, in both the test and replay",
    () => {
      const coordinates = (name: string): string =>
        `<groupId>shop</groupId><artifactId>${name}</artifactId><version>1</version>`;
      const pom = (name: string, extraXml: string): string =>
        `<project><modelVersion>4.0.0</modelVersion>${coordinates(name)}${extraXml}<properties>
  <maven.compiler.source>11</maven.compiler.source><maven.compiler.target>11</maven.compiler.target>
</properties></project>`;
      const rootProject = createProject("modules", {
        ...SPEC,
        "pom.xml": pom("top", modules("api", "services")),
        "api/pom.xml": pom("api", ""),
        "api/src/main/java/api/Key.java": "package api;\npublic class Key {}\n",
        "services/pom.xml": pom("services", modules("door")),
        "services/door/pom.xml": pom(
          "door",
          `<dependencies><dependency>${coordinates("api")}</dependency>
<dependency><groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version></dependency></dependencies>`,
        ),
      });
      const directory = path.join(rootProject, "services", "door");
      const output = runSuccessfully(`${CLI} init --spec ../../model/door.tla`, directory);
      const driver = path.join(directory, "src", "test", "java", "conformance", "Model.java");
      const text = readFileSync(driver, "utf8");
      writeFileSync(driver, text.replace("implements Tla.Driver {", "$&\n  Object key = new api.Key();"));
      expectUnimplementedDriver(/ {2}(mvn .*?) {2}/.exec(output)?.[1] ?? "", directory);
      // Run from the root, where tla-conformance is installed, as the workflow does.
      expectUnimplementedDriver(`${CLI} --config services/door/conformance.config.json`, rootProject);
    },
    TIMEOUT_MS,
  );

  test.skipIf(!hasMaven)(
    "shares one Tla.java between two modules with module-info.java and custom source directories",
    () => {
      const coordinates = (name: string): string =>
        `<groupId>shop</groupId><artifactId>${name}</artifactId><version>1</version>`;
      const pom = (extraXml: string): string =>
        `<project><modelVersion>4.0.0</modelVersion>${extraXml}</project>`;
      const plugin = (name: string, version: string): string =>
        `<plugin><artifactId>maven-${name}-plugin</artifactId><version>${version}</version></plugin>`;
      const parent = `<parent>${coordinates("top")}</parent>`;
      const rootProject = createProject("named", {
        ...SPEC,
        "pom.xml": pom(`${coordinates("top")}${modules("api", "door")}
<properties><maven.compiler.release>11</maven.compiler.release></properties>
<dependencies><dependency>
  <groupId>junit</groupId><artifactId>junit</artifactId><version>4.13.2</version><scope>test</scope>
</dependency></dependencies>
<build><sourceDirectory>code</sourceDirectory><testSourceDirectory>checks</testSourceDirectory>
<plugins>${plugin("compiler", "3.13.0")}${plugin("surefire", "3.2.5")}</plugins></build>`),
        "api/pom.xml": pom(parent + coordinates("api")),
        "api/code/module-info.java": "module api { exports tla; }",
        "door/pom.xml": pom(
          `${parent}${coordinates("door")}<dependencies><dependency>${coordinates("api")}</dependency></dependencies>`,
        ),
        "door/code/module-info.java": "module door { requires api; }",
      });
      const [api = "", door = ""] = ["api", "door"].map((name) => path.join(rootProject, name));
      runSuccessfully(`${CLI} init --spec ../model/door.tla`, api);
      rmSync(path.join(api, "checks"), { recursive: true });
      const output = runSuccessfully(`${CLI} init --spec ../model/door.tla`, door);
      expectUnimplementedDriver(/ {2}(mvn .*?) {2}/.exec(output)?.[1] ?? "", door);
      // Tla.java is on the module path.
      expectUnimplementedDriver(`${CLI} replay`, door);
    },
    TIMEOUT_MS,
  );
});

const testCommandIn = (output: string): string => /^ {2}(.*?) +# fails at first/m.exec(output)?.[1] ?? "";

const editFile = (file: string, pattern: string | RegExp, replacement: string): void =>
  writeFileSync(file, readFileSync(file, "utf8").replace(pattern, replacement));

const CLASHING_PROJECTS: readonly {
  readonly probe: string;
  readonly files: Readonly<Record<string, string>>;
}[] = [
  {
    probe: "python3 -m pytest --version",
    files: { "model.py": "", "tla.py": "", "conformance/test_model.py": "" },
  },
  {
    probe: "go version",
    files: { "go.mod": GO_MOD, "tla/tla.go": "package tla", "conformance/suite.go": "package conformance" },
  },
  {
    probe: "cargo --version",
    // Without an edition, Cargo uses 2015.
    files: {
      "Cargo.toml": '[package]\nname = "shop"',
      "src/lib.rs": "",
      "src/tla.rs": "",
      "tests/conformance.rs": "",
    },
  },
  {
    probe: "cmake --version",
    files: {
      "CMakeLists.txt": `cmake_minimum_required(VERSION 3.14)\nproject(shop C)\nset(CMAKE_CXX_STANDARD 11)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY bin)\nadd_custom_target(conformance)\n`,
    },
  },
];

describe("init in a project with its own names and build", { tags: "nightly", timeout: TIMEOUT_MS }, () => {
  test.for(CLASHING_PROJECTS)("avoids the names that are in use: $probe", ({ probe, files }, { skip }) => {
    if (!isAvailable(probe)) skip();
    const directory = createProject(probe, { ...SPEC, ...files, ".github/workflows/conformance.yml": "" });
    const output = runSuccessfully(`${CLI} init`, directory);
    expect(output).not.toContain("kept ");
    if ("CMakeLists.txt" in files)
      runSuccessfully("sed -n 's|^//   ||p' */model.cpp >> CMakeLists.txt", directory);
    expectUnimplementedDriver(testCommandIn(output), directory);
    expectUnimplementedDriver(`${CLI} replay`, directory);
    expect(runSuccessfully(`${CLI} init`, directory)).not.toContain("wrote ");
  });

  test("uses a virtual environment that is not active, and reports a crash under pytest", ({ skip }) => {
    if (!isAvailable("python3 -m pytest --version")) skip();
    const directory = createProject("venv", { ...SPEC, "requirements.txt": "" });
    runSuccessfully(
      "python3 -m venv --without-pip .venv && cd .venv/lib/*/site-packages && touch library.py",
      directory,
    );
    const run = `env -u VIRTUAL_ENV ${CLI}`;
    expect(runSuccessfully(`${run} init`, directory)).toContain(".venv/bin/python -m pytest");
    const driver = path.join(directory, "conformance", "model.py");
    editFile(driver, "raise Not", "import library; $&");
    expectUnimplementedDriver(`${run} replay`, directory);
    editFile(driver, "import library", "import os; os.abort()");
    expect(shell("python3 -m pytest", directory).text).toContain("the process terminated at initial state 1");
  });

  test.for(["gradle", "gradle.kts"])(
    "compiles the driver and never reuses a stale test result with build.%s",
    (extension, { skip }) => {
      if (!isAvailable("gradle --version")) skip();
      const rootProject = createProject(`with ${extension}`, {
        ...SPEC,
        "gradle.properties":
          "org.gradle.caching=true\norg.gradle.configuration-cache=true\norg.gradle.daemon=false",
        gradlew: 'exec gradle "$@"',
        ...(extension === "gradle" && { "gradle/wrapper/gradle-wrapper.properties": "gradle-7.6" }),
        [`settings.${extension}`]: 'include("api", "door")',
        [`api/build.${extension}`]: 'plugins { id("java") }',
        "api/src/main/java/api/Lock.java": "package api;\npublic class Lock { public static boolean open; }",
        [`door/build.${extension}`]: `plugins { id("java") }\nrepositories { mavenCentral() }
dependencies { implementation(project(":api")); testImplementation("junit:junit:4.13.2") }\n`,
      });
      const directory = path.join(rootProject, "door");
      const output = runSuccessfully(`${CLI} init --spec ../model/door.tla`, directory);
      expectUnimplementedDriver(`${CLI} replay`, directory);
      const driver = path.join(directory, "src", "test", "java", "conformance", "Model.java");
      editFile(driver, 'throw missing("start")', "org.junit.Assert.assertFalse(api.Lock.open = false)");
      editFile(driver, 'throw missing("state")', 'return Map.of("open", api.Lock.open)');
      const perform =
        'if (api.Lock.open == $1.equals("Open")) throw new Tla.Refused(""); api.Lock.open ^= true; break';
      editFile(driver, /throw missing\(("\w+")\)/g, perform);
      runSuccessfully(`${CLI} replay`, directory);
      const expectRerun = (command: string): void => {
        const spec = path.join(rootProject, "model", "door.tla");
        writeFileSync(spec, DOOR);
        runSuccessfully(command, directory);
        appendFileSync(spec, "\n");
        expect(shell(command, directory).text).toContain("door.tla has changed");
      };
      expectRerun(testCommandIn(output));
      appendFileSync(path.join(directory, `build.${extension}`), /tasks\.named.*/.exec(output)?.[0] ?? "");
      expectRerun("gradle test");
    },
  );
});

test("init writes a cfg whose constants are open", { tags: "nightly", timeout: TIMEOUT_MS }, () => {
  const spec = DOOR.replace(
    "VARIABLE open\nInit ==",
    "CONSTANTS Key, Fits(_)\nVARIABLE open\nNone == CHOOSE k : k \\notin Key\nOne == CHOOSE k : k = 1\nAll(k) == TRUE\nInit == Fits(None) /\\ None \\notin Key /\\",
  );
  const directory = createProject("no-cfg", { "door.tla": spec });
  const cfgFile = path.join(directory, "door.cfg");
  expect(runSuccessfully(`${CLI} init --language python`, directory)).toMatch(
    /wrote {2}door.cfg[^]*values to Key/,
  );
  const cfg = readFileSync(cfgFile, "utf8");
  expect(cfg).toContain("\\* CONSTANT One = ?");
  expect(shell(`${CLI} model`, directory).text).toContain("CFG033");
  writeFileSync(
    cfgFile,
    cfg
      .replace("\\* CONSTANT Key = ?", "CONSTANT Key = {k}")
      .replace("\\* CONSTANT Fits <- ?", "CONSTANT Fits <- All"),
  );
  expect(runSuccessfully(`${CLI} init --language python`, directory)).toMatch(/wrote .*door.graph.json/);
});
