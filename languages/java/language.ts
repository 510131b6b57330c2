import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { shellLine } from "../../harness/text.ts";
import type { Language } from "../language.ts";
import { aggregators, pomOf } from "./modules.ts";
import { writeTypes } from "./types.ts";

const GRADLE_SETTINGS = ["settings.gradle", "settings.gradle.kts"];
const GRADLE_FILES = ["build.gradle", "build.gradle.kts", ...GRADLE_SETTINGS];

export const java: Language = {
  name: "java",
  marks: ["pom.xml", ...GRADLE_FILES],
  types: { endings: ["java"], write: writeTypes },
  withoutTests: (folder) => {
    const pom = pomOf(folder);
    if (/<packaging>\s*pom\s*</.test(pom)) return "pom.xml has only modules, and no code or tests of its own";
    const settings = GRADLE_SETTINGS.map((file) => textOf(path.join(folder, file))).join("\n");
    return pom === "" && /^\s*include/m.test(settings) && !existsSync(path.join(folder, "src"))
      ? "this build of Gradle has only subprojects, and no code or tests of its own"
      : null;
  },
  obstacle: () => {
    // Gradle has too many ways to say it.
    const version = Number(JAVA_VERSION.exec(buildText())?.[1] ?? OLDEST);
    return version >= OLDEST
      ? null
      : {
          message: `the project is for Java ${version}, and Tla.java needs ${OLDEST}`,
          repair: `Set maven.compiler.release to ${OLDEST} or more in pom.xml, and init again.`,
        };
  },
  setUp: () => {
    const { classes, libraries, test } = buildTool();
    return {
      files: {
        "src/main/java/tla/Tla.java": "src/main/java/tla/Tla.java",
        "src/test/java/conformance/Model.java": "_init/Model.java",
        "src/test/java/conformance/ModelTest.java": "_init/ModelTest.java",
      },
      values: { annotation: testAnnotation(), libraries },
      program: {
        driver: "src/test/java/conformance/Model.java",
        command: ["java", "-cp", `${classes}:${libraries}`, "conformance.Model"],
        test,
        hints: [
          ...(java.marks.some((file) => existsSync(file))
            ? []
            : ["pom.xml: write it for your program, with JUnit"]),
          ...(hasFramework() ? [] : ["pom.xml: add org.junit.jupiter:junit-jupiter, with the scope test"]),
          "after each change, run the test or compile before you replay: that takes the compiled classes",
        ],
      },
    };
  },
};

const OLDEST = 11;

const JAVA_VERSION =
  /<(?:maven\.compiler\.(?:release|source)|java\.version|release|source)>\s*(?:1\.)?(\d+)\s*</;

/** The test writes `libraries`, a jar that names those of the program: the build tool alone knows where they are. */
const MAVEN = {
  classes: "target/classes:target/test-classes",
  libraries: "target/libraries.jar",
};
const GRADLE = {
  classes: "build/classes/java/main:build/classes/java/test",
  libraries: "build/libraries.jar",
  // Gradle does not know that the test reads the spec and its graph.
  test: "gradle cleanTest test",
};

const buildTool = () => {
  const isGradle = GRADLE_FILES.some((file) => existsSync(file));
  return isGradle && !existsSync("pom.xml") ? GRADLE : { ...MAVEN, test: mavenTest() };
};

/** Maven finds the modules that one depends on only if it builds them, too, from the top. */
const mavenTest = (): string => {
  const top = aggregators().at(-1);
  if (top === undefined) return "mvn -q test";
  const module = path.relative(top, "").split(path.sep).join("/");
  return shellLine(["mvn", "-q", "test", "-f", `${top}/pom.xml`, "-pl", module, "-am"]);
};

const textOf = (file: string): string => (existsSync(file) ? readFileSync(file, "utf8") : "");

/** What this project's files say of its build, and then its parents'. */
const buildText = (): string => {
  const own = ["pom.xml", "build.gradle", "build.gradle.kts"].map(textOf).join("\n");
  return own.includes("<parent>") ? own + ["..", ...aggregators()].map(pomOf).join("\n") : own;
};

/** A parent from elsewhere may bring it, and Gradle has too many ways to say it. */
const hasFramework = (): boolean => {
  const pom = textOf("pom.xml");
  return pom === "" || /<parent>|junit|testng/.test(pom);
};

const JUPITER = "org.junit.jupiter.api.Test";
const JUNIT_4 = "org.junit.Test";
const TEST_NG = "org.testng.annotations.Test";

/** The one that the project's tests have, or else that of the framework which its build names. */
const testAnnotation = (): string => {
  for (const file of globSync("src/test/java/**/*.java", { ignore: "src/test/java/conformance/**" })) {
    const text = textOf(file);
    const used = [JUPITER, JUNIT_4, TEST_NG].find((name) => text.includes(`import ${name};`));
    if (used !== undefined) return used;
  }
  const build = buildText();
  if (/jupiter|junit-?5|useJUnitPlatform/i.test(build)) return JUPITER;
  if (/<artifactId>junit<|junit:junit/.test(build)) return JUNIT_4;
  return build.includes("testng") ? TEST_NG : JUPITER;
};
