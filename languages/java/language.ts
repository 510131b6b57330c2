import { existsSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { textOf, type Language, type Obstacle } from "../language.ts";
import { JUNIT_4, JUPITER, TEST_NG, type Build } from "./build.ts";
import { GRADLE_SCRIPTS, GRADLE_SETTINGS, gradleBuild, gradleModules } from "./gradle.ts";
import { mavenBuild, mavenModules, mavenTest, pomOf, pomsOf, testFilter } from "./maven.ts";
import { copyPlace } from "./namedModules.ts";
import { writeTypes } from "./types.ts";

const GRADLE_FILES = [...GRADLE_SCRIPTS, ...GRADLE_SETTINGS];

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
    const { buildOf, modules } = buildTool();
    const build = buildOf(".");
    return oldJava() ?? build.obstacle ?? sourcesElsewhere(build) ?? copyPlace(modules(), buildOf).obstacle;
  },
  setUp: () => {
    const { buildOf, modules, test } = buildTool();
    const build = buildOf(".");
    const copy = copyPlace(modules(), buildOf);
    const folder = path.posix.join(build.test.folder, "conformance");
    // The test writes this jar, which names those of the program: the build tool alone knows where they are.
    const libraries = `${build.output}/libraries.jar`;
    const annotation = usedAnnotation(build.test.folder) ?? build.annotation;
    return {
      files: {
        ...(copy.file !== null && { [copy.file]: "src/main/java/tla/Tla.java" }),
        [`${folder}/Model.java`]: "_init/Model.java",
        [`${folder}/ModelTest.java`]: "_init/ModelTest.java",
      },
      values: { annotation: annotation ?? JUPITER, libraries },
      program: {
        driver: `${folder}/Model.java`,
        command: ["java", "-cp", `${build.classes}:${libraries}`, "conformance.Model"],
        test: test(),
        hints: [
          ...pomHints(annotation),
          ...copy.hints,
          "after each change, run the test or compile before you replay: that takes the compiled classes",
        ],
      },
    };
  },
};

const MAVEN = { buildOf: mavenBuild, modules: mavenModules, test: mavenTest };
// Gradle does not know that the test reads the spec and its graph.
const GRADLE = { buildOf: gradleBuild, modules: gradleModules, test: () => "gradle cleanTest test" };

const buildTool = () =>
  GRADLE_FILES.some((file) => existsSync(file)) && !existsSync("pom.xml") ? GRADLE : MAVEN;

const OLDEST = 11;

const JAVA_VERSION =
  /<(?:maven\.compiler\.(?:release|source)|java\.version|release|source)>\s*(?:1\.)?(\d+)\s*</;

/** Gradle has too many ways to say it. A parent from elsewhere has only a default, which is set in many ways, too. */
const oldJava = (): Obstacle | null => {
  const version = Number(JAVA_VERSION.exec(pomsOf(".", { withDownloaded: false }).join("\n"))?.[1] ?? OLDEST);
  return version >= OLDEST
    ? null
    : {
        message: `the project is for Java ${version}, and Tla.java needs ${OLDEST}`,
        repair: `Set maven.compiler.release to ${OLDEST} or more in pom.xml, and init again.`,
      };
};

const NO_SOURCES = ["**/{target,build,out,bin,node_modules,runs,docs,examples,resources}/**", "src/it/**"];

/** A test in a folder that the build does not compile would never fail. */
const sourcesElsewhere = ({ main, test }: Build): Obstacle | null => {
  if (!java.marks.some((file) => existsSync(file))) return null;
  const open = [main, test].filter(({ folder, isGuess }) => isGuess && !existsSync(folder));
  if (open.length === 0) return null;
  const found = (pattern: string) => globSync(pattern, { ignore: NO_SOURCES, followSymbolicLinks: false });
  const builds = found(`*/**/{${java.marks.join(",")}}`).map((file) => path.posix.dirname(file));
  const known = [main.folder, test.folder, ...builds];
  const others = found("*/**/*.java")
    .filter(
      (file) =>
        !/^src\/\w+\/(?:java\w*|kotlin|scala|groovy)\//.test(file) &&
        !known.some((one) => file.startsWith(`${one}/`)),
    )
    .toSorted();
  for (const sources of open) {
    const file = others.find((one) => (annotationOf(one) === undefined ? main : test) === sources);
    if (file === undefined) continue;
    const name = sources === main ? "sourceDirectory" : "testSourceDirectory";
    const where = buildTool() === MAVEN ? `<build><${name}> of this pom.xml` : "srcDirs of this build script";
    return {
      message: `there is ${file} but no ${sources.folder}, and the build's files here do not say which folder is compiled`,
      repair: `Name the folder in ${where}, or make ${sources.folder} if that is compiled. Then init again.`,
    };
  }
  return null;
};

const pomHints = (annotation: string | null): readonly string[] => {
  if (buildTool() === GRADLE) return [];
  if (!existsSync("pom.xml")) return ["pom.xml: write it for your program, with JUnit"];
  const filter = testFilter();
  const unless = pomsOf(".").at(-1)?.includes("<parent>") === true ? ", unless its parent has it" : "";
  return [
    ...(annotation === null
      ? [`pom.xml: add org.junit.jupiter:junit-jupiter, with the scope test${unless}`]
      : []),
    ...(filter === null
      ? []
      : [`pom.xml: see that <${filter}> lets conformance.ModelTest run, or Maven succeeds without it`]),
  ];
};

const IMPORTS = [
  [/^import\s+org\.junit\.jupiter\.api\.(?:Test|\*);/m, JUPITER],
  [/^import\s+org\.junit\.(?:Test|\*);/m, JUNIT_4],
  [/^import\s+org\.testng\.annotations\.(?:Test|\*);/m, TEST_NG],
] as const;

const annotationOf = (file: string): string | undefined => {
  const text = textOf(file);
  return IMPORTS.find(([pattern]) => pattern.test(text))?.[1];
};

/** The one that the project's tests have. */
const usedAnnotation = (folder: string): string | null => {
  for (const file of globSync("**/*.java", { cwd: folder, ignore: "conformance/**" })) {
    const used = annotationOf(path.join(folder, file));
    if (used !== undefined) return used;
  }
  return null;
};
