import { existsSync, statSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { quoteCommand } from "../../harness/common/text.ts";
import { findSources, isFile, isGenerated, USES_CLIENT } from "../freeName.ts";
import { readFileOrEmpty, type Language } from "../language.ts";
import { detectEnvironment } from "./environment.ts";
import { findExistingClient } from "./existingClient.ts";
import { chooseModuleNames } from "./moduleNames.ts";
import { generateTypes } from "./types.ts";

export const python: Language = {
  name: "python",
  markerFiles: ["pyproject.toml", "setup.py", "setup.cfg", "requirements.txt", "Pipfile"],
  sourceGlob: "*.py",
  types: { extensions: ["py", "pyi"], generate: generateTypes },
  formatVariant: (tag, payload) => `{"tag": "${tag}", "value": ${payload ?? "[]"}}`,
  scaffold: () => {
    const directory = testDirectory();
    const { client, driver, test } = chooseModuleNames(directory, importRoots(), testFilePattern());
    const { shared, local, workflow, install, installer } = detectEnvironment();
    const copy = `${directory}/${client}.py`;
    const existing = isFile(copy) ? null : findExistingClient(importRoots(), client !== "tla");
    const depth = String(directory.split("/").length);
    const addRoot = (root: string): string =>
      `sys.path.append(str(Path(__file__).parents[${depth}] / ${JSON.stringify(root)}))\n`;
    return {
      files: {
        ...(existing === null && { [copy]: "tla.py" }),
        [`${directory}/${driver}.py`]: "_init/model.py",
        // The template is not named test_model.py, because pytest would collect it in this repository.
        [`${directory}/${test}.py`]: "_init/test.py",
      },
      values: {
        importClient: importAsTla(existing?.module ?? [client]),
        addClientRoot: existing?.root === undefined ? "" : addRoot(existing.root),
        driver,
        depth,
        roots: `[${[...new Set([...importRoots(), existing?.root ?? "."])]
          .map((root) => JSON.stringify(root))
          .join(", ")}]`,
      },
      actionValues: ({ isFirst }) => ({ if: isFirst ? "if" : "elif" }),
      program: {
        driverFile: `${directory}/${driver}.py`,
        command: [...shared, `${directory}/${driver}.py`],
        testCommand: quoteCommand([...local, "-m", "pytest", directory]),
        workflowTestCommand: quoteCommand([...workflow, "-m", "pytest", directory], "posix"),
        graphDirectory: directory,
        hints: [...packageHints(), ...(existing?.hints ?? [])],
        workflowStep: `run: ${install}`,
        pythonInstaller: installer,
      },
    };
  },
};

const importAsTla = (module: readonly string[]): string => {
  const from = module.length > 1 ? `from ${module.slice(0, -1).join(".")} ` : "";
  return `${from}import ${module.at(-1) === "tla" ? "" : `${module.at(-1) ?? ""} as `}tla`;
};

/** Returns a pattern for the names of the files that pytest collects. */
const testFilePattern = (): string => {
  const patterns = settingValues("python_files")
    .flatMap((value) => value.split(" "))
    .map((pattern) => path.posix.basename(pattern));
  if (patterns.includes(DEFAULT_PATTERN)) return DEFAULT_PATTERN;
  return patterns.find((pattern) => /^(?=.*\*)\**\w[\w*]*(?:\.py)?$/.test(pattern)) ?? DEFAULT_PATTERN;
};

const DEFAULT_PATTERN = "test_*.py";

/**
 * Returns the test directory: `conformance`, unless pytest does not search it or setuptools would mistake it
 * for a package.
 */
const testDirectory = (): string => {
  if (findSources(["conformance/*.py"]).some((file) => isGenerated(file, USES_CLIENT))) return "conformance";
  const [, tests] = /^testpaths\s*=\s*[[\s"']*([\w./-]+)/m.exec(readSettingsFiles()) ?? [];
  if (tests !== undefined && !isFile(tests)) return path.posix.join(tests, "conformance");
  const wouldConflict = discoverPackageFiles().length > 0 && packageHints().length > 0;
  return wouldConflict || isFile("conformance") ? "tests/conformance" : "conformance";
};

const readSettingsFiles = (): string =>
  ["pytest.ini", "pyproject.toml", "tox.ini", "setup.cfg", "pytest.toml", "setup.py"]
    .map(readFileOrEmpty)
    .join("\n");

/** Returns the values of the settings whose names match a regular expression. */
const settingValues = (names: string): readonly string[] => {
  const settings = readSettingsFiles().replace(/#.*/g, "");
  // The value is a list, a table, or the rest of the line with its indented continuation lines.
  const values = settings.matchAll(
    new RegExp(String.raw`\b(?:${names})\s*=[ \t]*(\[[^\]]*|\{[^}]*|.*(?:\n[ \t]+.*)*)`, "g"),
  );
  return [...values].flatMap(([, value = ""]) =>
    [...value.matchAll(/"([^"]*)"|'([^']*)'|[\w.*/-]+/g)].map(
      ([word, double, single]) => double ?? single ?? word,
    ),
  );
};

/** Returns the import roots: those in the pytest or setuptools settings, then `.` and `src`. */
const importRoots = (): readonly string[] => {
  const configuredRoots = settingValues("pythonpath|where|package[-_]dir");
  const roots = [...configuredRoots, ".", "src"].map((name) => path.posix.join(name, "."));
  return [...new Set(roots)].filter((root) => statSync(root, { throwIfNoEntry: false })?.isDirectory());
};

/** Returns the files that setuptools discovers: packages, or top-level modules if there are none. */
const discoverPackageFiles = (): readonly string[] => {
  const packages = globSync("*/__init__.py", { ignore: ["test/**", "tests/**"] }).toSorted();
  return packages.length > 0
    ? packages
    : globSync("*.py", { ignore: ["setup.py", "conftest.py"] }).toSorted();
};

/** Setuptools auto-discovery treats every new directory as a package, and fails if it finds more than one. */
const packageHints = (): readonly string[] => {
  const pyproject = readFileOrEmpty("pyproject.toml");
  const settings = [pyproject, readFileOrEmpty("setup.cfg"), readFileOrEmpty("setup.py")].join("\n");
  const backend = /^build-backend\s*=\s*["']([\w.]+)/m.exec(pyproject)?.[1] ?? "setuptools";
  const isPackage = /^\[(?:project|build-system|metadata)\]|\bsetup\(/m.test(settings);
  const hasExplicitPackages = /\bpackages\b|\bpy[-_]modules\b|\bpackage[-_]dir\b/.test(settings);
  if (!isPackage || !backend.startsWith("setuptools") || hasExplicitPackages || existsSync("src")) return [];
  const [firstFile = "NAME.py"] = discoverPackageFiles();
  const [table, setting] =
    path.dirname(firstFile) === "."
      ? ["tool.setuptools", `py-modules = ["${path.basename(firstFile, ".py")}"]`]
      : ["tool.setuptools.packages.find", `include = ["${path.dirname(firstFile)}*"]`];
  return [
    "pyproject.toml: list the packages to install, or pip will also treat the reports in runs/ as a package:",
    `  [${table}]`,
    `  ${setting}`,
  ];
};
