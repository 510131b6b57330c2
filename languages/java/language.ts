import { existsSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { quoteCommand } from "../../harness/common/text.ts";
import {
  findSources,
  freeName,
  isFile,
  isForeign,
  isGenerated,
  MENTIONS_TOOL,
  USES_CLIENT,
} from "../freeName.ts";
import { readFileOrEmpty, type Language, type SetupError } from "../language.ts";
import { JUNIT_4, JUPITER, TEST_NG, type Build } from "./build.ts";
import { testCommand, usesGradle } from "./buildCommands.ts";
import { chooseClientLocation } from "./clientLocation.ts";
import { GRADLE_SCRIPTS, GRADLE_SETTINGS, readGradleBuild, gradleModules } from "./gradle.ts";
import { checkMavenTarget, gradleTargetHints, workflowJavaVersion } from "./javaVersion.ts";
import { readMavenBuild, mavenModules, readPom, readPomChain, findTestFilter } from "./maven.ts";
import { generateTypes } from "./types.ts";

const GRADLE_FILES = [...GRADLE_SCRIPTS, ...GRADLE_SETTINGS];

export const java: Language = {
  name: "java",
  markerFiles: ["pom.xml", ...GRADLE_FILES],
  types: { extensions: ["java"], generate: generateTypes },
  formatVariant: (tag, payload) => `Map.of("tag", "${tag}", "value", ${payload ?? "java.util.List.of()"})`,
  noTestsReason: (directory) => {
    const pom = readPom(directory);
    if (/<packaging>\s*pom\s*</.test(pom)) return "pom.xml only aggregates modules, and has no code or tests";
    const settings = GRADLE_SETTINGS.map((file) => readFileOrEmpty(path.join(directory, file))).join("\n");
    return pom === "" && /^\s*include/m.test(settings) && !existsSync(path.join(directory, "src"))
      ? "this Gradle build only aggregates subprojects, and has no code or tests"
      : null;
  },
  findSetupError: () => {
    const { buildOf, modules } = buildTool();
    const build = buildOf(".");
    const client = chooseClientLocation(modules(), buildOf);
    return (
      checkMavenTarget() ??
      build.setupError ??
      checkSourceDirectories(build) ??
      client.setupError ??
      checkClientFile(client.file)
    );
  },
  scaffold: (_, specFiles) => {
    const { buildOf, modules } = buildTool();
    const build = buildOf(".");
    const clientLocation = chooseClientLocation(modules(), buildOf);
    const name = choosePackage(build);
    const directory = path.posix.join(build.test.directory, name);
    const annotation = detectExistingAnnotation(build.test.directory) ?? build.testAnnotation;
    return {
      files: {
        ...(clientLocation.file !== null && { [clientLocation.file]: "src/main/java/tla/Tla.java" }),
        [`${directory}/Model.java`]: "_init/Model.java",
        [`${directory}/ModelTest.java`]: "_init/ModelTest.java",
      },
      values: { annotation: annotation ?? JUPITER, name, clientPackage: clientLocation.packageName },
      program: {
        driverFile: `${directory}/Model.java`,
        command: ["{java}", `${name}.Model`],
        testCommand: quoteCommand(testCommand(process.platform)),
        workflowTestCommand: quoteCommand(testCommand("linux"), "posix"),
        javaVersion: workflowJavaVersion(),
        graphDirectory: name,
        hints: [
          ...(usesGradle(".") ? gradleHints(annotation, [...specFiles, name]) : pomHints(annotation, name)),
          ...clientLocation.hints,
        ],
      },
    };
  },
};

const MAVEN = { buildOf: readMavenBuild, modules: mavenModules };
const GRADLE = { buildOf: readGradleBuild, modules: gradleModules };

const buildTool = () => (usesGradle(".") ? GRADLE : MAVEN);

/** Chooses a package in which the generated classes do not hide or replace a class of the project. */
const choosePackage = ({ main, test }: Build): string =>
  freeName(
    "conformance",
    "tlaconformance",
    (name) =>
      !isGenerated(`${test.directory}/${name}/Model.java`, USES_CLIENT) &&
      (isFile(name) ||
        [main, test].some(
          ({ directory }) => findSources([`${name}/Model{,Test}.java`], directory).length > 0,
        )),
  );

const checkClientFile = (file: string | null): SetupError | null =>
  file !== null && isForeign(file, MENTIONS_TOOL)
    ? {
        message: `${file} is not the tla-conformance client`,
        repair: "Rename that class, then run init again.",
      }
    : null;

/** The suggested lines are valid in both Groovy and Kotlin. */
const gradleHints = (annotation: string | null, inputs: readonly string[]): readonly string[] => [
  ...gradleTargetHints(),
  ...(annotation === null
    ? ["Build script: add JUnit Jupiter and useJUnitPlatform(), unless a plugin does"]
    : []),
  "Build script: add this line, or a plain `gradle test` reuses its last result after the spec has changed:",
  `  tasks.named("test") { inputs.files(${inputs.map((file) => JSON.stringify(file)).join(", ")}) }`,
];

const IGNORED_PATHS = ["**/{target,build,out,bin,node_modules,runs,docs,examples,resources}/**", "src/it/**"];

/**
 * Detects sources outside the assumed directories. A test that the build does not compile would never fail.
 */
const checkSourceDirectories = ({ main, test }: Build): SetupError | null => {
  if (!java.markerFiles.some((file) => existsSync(file))) return null;
  const missing = [main, test].filter(
    ({ directory: sourceDirectory, isAssumed }) => isAssumed && !existsSync(sourceDirectory),
  );
  if (missing.length === 0) return null;
  const glob = (pattern: string) => globSync(pattern, { ignore: IGNORED_PATHS, followSymbolicLinks: false });
  const nestedBuilds = glob(`*/**/{${java.markerFiles.join(",")}}`).map((file) => path.posix.dirname(file));
  const knownDirectories = [main.directory, test.directory, ...nestedBuilds];
  const strayFiles = glob("*/**/*.java")
    .filter(
      (file) =>
        !/^src\/\w+\/(?:java\w*|kotlin|scala|groovy)\//.test(file) &&
        !knownDirectories.some((directory) => file.startsWith(`${directory}/`)),
    )
    .toSorted();
  for (const sources of missing) {
    const file = strayFiles.find(
      (candidate) => (annotationOf(candidate) === undefined ? main : test) === sources,
    );
    if (file === undefined) continue;
    const name = sources === main ? "sourceDirectory" : "testSourceDirectory";
    const settingLocation =
      buildTool() === MAVEN ? `<build><${name}> of this pom.xml` : "srcDirs of this build script";
    return {
      message: `found ${file} but no ${sources.directory}, and the build files do not specify the source directory`,
      repair: `Set the directory in ${settingLocation}, or create ${sources.directory} if the build compiles it. Then run init again.`,
    };
  }
  return null;
};

const pomHints = (annotation: string | null, packageName: string): readonly string[] => {
  if (!existsSync("pom.xml")) return ["pom.xml: create it for your program, with a JUnit dependency"];
  const filter = findTestFilter();
  const parentCaveat =
    readPomChain(".").at(-1)?.includes("<parent>") === true ? ", unless the parent POM provides it" : "";
  return [
    ...(annotation === null
      ? [`pom.xml: add org.junit.jupiter:junit-jupiter with scope test${parentCaveat}`]
      : []),
    ...(filter === null
      ? []
      : [
          `pom.xml: make sure that <${filter}> does not exclude ${packageName}.ModelTest, or Maven will skip it and still succeed`,
        ]),
  ];
};

const ANNOTATION_IMPORTS = [
  [/^import\s+org\.junit\.jupiter\.api\.(?:Test|\*);/m, JUPITER],
  [/^import\s+org\.junit\.(?:Test|\*);/m, JUNIT_4],
  [/^import\s+org\.testng\.annotations\.(?:Test|\*);/m, TEST_NG],
] as const;

const annotationOf = (file: string): string | undefined => {
  const text = readFileOrEmpty(file);
  return ANNOTATION_IMPORTS.find(([pattern]) => pattern.test(text))?.[1];
};

/** Returns the test annotation that the project's existing tests use. */
const detectExistingAnnotation = (directory: string): string | null => {
  for (const file of globSync("**/*.java", { cwd: directory, ignore: "conformance/**" })) {
    const annotation = annotationOf(path.join(directory, file));
    if (annotation !== undefined) return annotation;
  }
  return null;
};
