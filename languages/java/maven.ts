import os from "node:os";
import path from "node:path";
import { trustedFiles } from "../../harness/common/searchUpwards.ts";
import { readFileOrEmpty } from "../language.ts";
import {
  JUNIT_4,
  JUPITER,
  TEST_NG,
  DEFAULT_SOURCE_DIRECTORIES,
  type Build,
  type SourceDirectory,
} from "./build.ts";

/** Reads a directory's pom.xml and strips its comments. Returns "" if the file is missing. */
export const readPom = (directory: string): string => readPomFile(path.join(directory, "pom.xml"));

const readPomFile = (file: string): string => readFileOrEmpty(file).replace(/<!--[^]*?-->/g, "");

/** Returns the content of the first element with the given name. */
const elementContent = (xml: string, name: string): string | undefined =>
  new RegExp(`<${name.replaceAll(".", "\\.")}(?:\\s[^>]*)?(?:/>|>([^]*?)</${name}>)`)
    .exec(xml)
    ?.map((part: string | undefined) => part?.trim() ?? "")[1];

/**
 * Removes the named elements. Tracks depth, because plugin configuration may nest elements of the same name.
 */
const removeElements = (xml: string, ...names: readonly string[]): string => {
  let rest = "";
  let depth = 0;
  const tags = new RegExp(`(</?(?:${names.join("|")})(?:\\s[^>]*)?(?<!/)>)`);
  for (const [index, part] of xml.split(tags).entries()) {
    if (index % 2 === 1) depth += part.startsWith("</") ? -1 : 1;
    else if (depth === 0) rest += part;
  }
  return rest;
};

/** Removes the sections in which the same element names have another meaning or apply only conditionally. */
const stripUnrelatedSections = (pom: string): string =>
  removeElements(
    pom,
    "profiles",
    "dependencyManagement",
    "plugins",
    "resources",
    "testResources",
    "developers",
  );

const parseArtifactId = (pom: string): string | undefined =>
  elementContent(
    removeElements(stripUnrelatedSections(pom), "parent", "dependencies", "build"),
    "artifactId",
  );

/**
 * Returns the ancestor directories whose POM aggregates a module, directly or transitively, nearest
 * first. They are relative to the module.
 */
export const findAggregators = (module: string): readonly string[] => {
  const directories: string[] = [];
  for (const directory of trustedFiles(module, ["pom.xml"]).map((file) => path.dirname(file)))
    if (modulesOf(directory).includes(path.resolve(module, directories.at(-1) ?? ".")))
      directories.push(path.relative(module, directory).replaceAll(path.sep, "/"));
  return directories;
};

const modulesOf = (directory: string): readonly string[] =>
  [...readPom(directory).matchAll(/<module>([^<]+)</g)].map(([, name = ""]) =>
    path.resolve(directory, name.trim().replace(/\/pom\.xml$/, "")),
  );

/** Returns the directories of all modules in the reactor that contains a module. */
export const mavenModules = (member = "."): readonly string[] => {
  const directories = new Set([path.resolve(member, findAggregators(member).at(-1) ?? ".")]);
  for (const directory of directories) for (const module of modulesOf(directory)) directories.add(module);
  return [...directories];
};

/**
 * Locates the parent POM as Maven does: by relative path, then in the reactor, then in the local repository.
 */
const findParentPom = (file: string): string | undefined => {
  const parent = elementContent(readPomFile(file), "parent");
  if (parent === undefined) return undefined;
  const [group = "", artifact = "", version = ""] = ["groupId", "artifactId", "version"].map((name) =>
    elementContent(parent, name),
  );
  const relativeParent = path.resolve(path.dirname(file), elementContent(parent, "relativePath") ?? "..");
  const isParent = (candidate: string): boolean =>
    candidate !== file && parseArtifactId(readPomFile(candidate)) === artifact;
  const repositoryDirectory = path.join(
    os.homedir(),
    ".m2",
    "repository",
    ...group.split("."),
    artifact,
    version,
  );
  return (
    [relativeParent.endsWith(".xml") ? relativeParent : path.join(relativeParent, "pom.xml")].find(
      isParent,
    ) ??
    [
      ...mavenModules(path.dirname(file)).map((directory) => path.join(directory, "pom.xml")),
      path.join(repositoryDirectory, `${artifact}-${version}.pom`),
    ].find(isParent)
  );
};

/** Returns a directory's POM followed by its ancestors, as far as they are available locally. */
export const readPomChain = (directory: string, { withDownloaded = true } = {}): readonly string[] => {
  const files = new Set([path.resolve(directory, "pom.xml")]);
  for (const file of files) files.add(findParentPom(file) ?? file);
  return [...files].filter((file) => withDownloaded || !file.endsWith(".pom")).map(readPomFile);
};

const MAX_PROPERTY_DEPTH = 10;

/** Expands properties. An unknown property is left as `${name}`. */
const expandProperties = (text: string, valueOf: (name: string) => string | undefined): string => {
  let result = text;
  for (let depth = 0; depth < MAX_PROPERTY_DEPTH; depth++)
    result = result.replace(/\$\{([\w.-]+)\}/g, (placeholder, name: string) => valueOf(name) ?? placeholder);
  return result;
};

const dependenciesOf = (pom: string): string =>
  removeElements(elementContent(stripUnrelatedSections(pom), "dependencies") ?? "", "exclusions");

export const readMavenBuild = (
  directory: string,
): Build & { readonly classDirectories: readonly string[] } => {
  const poms = readPomChain(directory);
  const findSetting = (section: string, name: string): string | undefined =>
    poms
      .map((pom) => elementContent(elementContent(stripUnrelatedSections(pom), section) ?? "", name))
      .find((value) => value !== undefined);
  const property = (name: string): string | undefined => {
    if (/^(?:project\.|pom\.)?basedir$/.test(name)) return path.resolve(directory);
    if (name === "project.artifactId") return parseArtifactId(poms[0] ?? "");
    return name === "project.build.directory"
      ? (findSetting("build", "directory") ?? "target")
      : findSetting("properties", name);
  };
  const toRelativePath = (text: string): string =>
    path
      .relative(directory, path.resolve(directory, text.replaceAll("\\", "/")))
      .split(path.sep)
      .join("/") || ".";
  const resolveDirectory = (name: string, fallback: string): string => {
    const text = expandProperties(findSetting("build", name) ?? fallback, property);
    return text.includes("${") ? fallback : toRelativePath(text);
  };
  // A property that a profile sets is unknown, because the profile may or may not be active.
  const unconditionalProperty = (name: string): string | undefined =>
    poms.some((pom) => elementContent(pom, "profiles")?.includes(`<${name}>`)) ? undefined : property(name);
  const configuredDirectory = (name: string): string =>
    expandProperties(findSetting("build", name) ?? "", unconditionalProperty);
  const sources = (name: string, fallback: string): SourceDirectory =>
    configuredDirectory(name) === ""
      ? {
          directory: fallback,
          isAssumed:
            (poms.at(-1) ?? "").includes("<parent>") || findSetting("build", "sources") !== undefined,
        }
      : { directory: toRelativePath(configuredDirectory(name)), isAssumed: false };
  const output = resolveDirectory("directory", "target");
  const dependencies = poms.map(dependenciesOf).join("");
  const unresolved = ["sourceDirectory", "testSourceDirectory"].find((name) =>
    configuredDirectory(name).includes("${"),
  );
  return {
    main: sources("sourceDirectory", DEFAULT_SOURCE_DIRECTORIES.main),
    test: sources("testSourceDirectory", DEFAULT_SOURCE_DIRECTORIES.test),
    classDirectories: [
      resolveDirectory("testOutputDirectory", `${output}/test-classes`),
      resolveDirectory("outputDirectory", `${output}/classes`),
    ],
    testAnnotation: FRAMEWORKS.find(([pattern]) => pattern.test(dependencies))?.[1] ?? null,
    dependsOn: (other) => dependencies.includes(`<artifactId>${parseArtifactId(readPom(other)) ?? ""}<`),
    setupError:
      unresolved === undefined
        ? null
        : {
            message: `<${unresolved}> is ${findSetting("build", unresolved) ?? ""}, which cannot be resolved to a single directory`,
            repair: `Set <build><${unresolved}> in this pom.xml to a literal path, run init again, and then revert the change.`,
          },
  };
};

const FRAMEWORKS = [
  [/<artifactId>\s*(?:junit-jupiter|quarkus-junit|micronaut-test-junit5|kotlin-test-junit5)/, JUPITER],
  [/<artifactId>\s*(?:junit|junit-vintage-engine)\s*</, JUNIT_4],
  [/<artifactId>\s*testng\s*</, TEST_NG],
  [/<artifactId>\s*spring-boot-starter-test\s*</, JUPITER],
] as const;

/** Returns the setting that may make Surefire skip a new test without failing the build, if any. */
export const findTestFilter = (): string | null => {
  const plugins = readPomChain(".").flatMap(
    (pom) => removeElements(pom, "profiles").match(/<plugin>[^]*?<\/plugin>/g) ?? [],
  );
  const settings = plugins.filter((plugin) => plugin.includes("maven-surefire-plugin")).join("");
  const properties = readPomChain(".").map(
    (pom) => elementContent(stripUnrelatedSections(pom), "properties") ?? "",
  );
  const skipProperty = /<(skipTests|maven\.test\.skip)>\s*true/.exec(properties.join(""));
  const filterSetting = /<(suiteXmlFiles|groups|test)>|<(skip|skipTests)>\s*true/.exec(settings);
  const includes = elementContent(settings, "includes");
  if (includes !== undefined && !/\*\*\/\*(?:Test\*?)?(?:\.java|\.class|\.\*)?\s*</.test(includes))
    return "includes";
  return skipProperty?.[1] ?? filterSetting?.[1] ?? filterSetting?.[2] ?? null;
};
