import { existsSync } from "node:fs";
import path from "node:path";
import { readFileOrEmpty, type PythonInstaller } from "../language.ts";
import { filesInRepository } from "../repository.ts";
import { findPython } from "./interpreter.ts";

/** How to start Python so that it finds the project's dependencies. */
interface PythonEnvironment {
  /** The command for the config file, which must work on every machine. */
  readonly shared: readonly string[];
  /** The command on this machine. */
  readonly local: readonly string[];
  /** The command in the workflow, and the step that installs the dependencies and pytest there. */
  readonly workflow: readonly string[];
  readonly install: string;
  readonly installer: PythonInstaller;
}

/** Package managers. Those with `isOutside` keep their virtual environments outside the project. */
const MANAGERS = [
  { name: "uv", lockFile: "uv.lock", install: "uv sync && uv pip install pytest", isOutside: false },
  {
    name: "poetry",
    lockFile: "poetry.lock",
    install: "poetry install --no-root && poetry run pip install pytest",
    isOutside: true,
  },
  {
    name: "pipenv",
    lockFile: "Pipfile.lock",
    install: "pipenv sync --dev && pipenv run pip install pytest",
    isOutside: true,
  },
];

export const detectEnvironment = (): PythonEnvironment => {
  const manager = MANAGERS.find((candidate) => lockFilesOf(candidate).length > 0);
  if (manager !== undefined) {
    const run = [manager.name, "run", "python"];
    const install = `pipx install ${manager.name} && ${manager.install}`;
    const installer = {
      install: manager.name === "uv" ? ["uv", "pip", "install"] : [manager.name, "run", "pip", "install"],
      run: [manager.name, "run"],
      hasTool: lockFilesOf(manager).some((file) => /"tla-conformance"/.test(readFileOrEmpty(file))),
    };
    return { shared: manager.isOutside ? run : ["{python}"], local: run, workflow: run, install, installer };
  }
  const python = findPython(".");
  return {
    shared: ["{python}"],
    local: [path.isAbsolute(python) ? path.relative("", python) : python],
    workflow: ["python3"],
    install: `python3 -m pip install pytest${pipArguments()}`,
    installer: {
      install: ["python3", "-m", "pip", "install"],
      run: [],
      hasTool: /^[^#\n]*\btla[-_]conformance\b/m.test(readFileOrEmpty("requirements.txt")),
    },
  };
};

/** The members of a uv workspace share the lock file at its root. */
const lockFilesOf = ({ name, lockFile }: (typeof MANAGERS)[number]): readonly string[] =>
  name === "uv" ? filesInRepository(".", [lockFile]) : [lockFile].filter((file) => existsSync(file));

/** Returns the pip arguments that install the project. Loose scripts need no installation. */
const pipArguments = (): string => {
  if (existsSync("requirements.txt")) return " -r requirements.txt";
  return existsSync("pyproject.toml") || existsSync("setup.py") ? " -e ." : "";
};
