import { existsSync } from "node:fs";
import { findSources, freeName, isForeign, MENTIONS_TOOL } from "../freeName.ts";
import type { Action, Language, PackageJson, StringRecord } from "../language.ts";

export const javascript: Language = {
  name: "javascript",
  markerFiles: [],
  sourceGlob: "*.{js,mjs,cjs}",
  scaffold: (packageJson) => {
    const { code, tests, trace, driver } = chooseLocations();
    return {
      files: {
        "conformance.config.mjs": "_init/conformance.config.mjs",
        [`${code}/${trace}.js`]: "_init/trace.js",
        [`${tests}/${driver}.mjs`]: "_init/conformanceDriver.mjs",
      },
      values: { code, tests, trace, driver, ...(packageJson?.type === "module" ? ES_MODULE : COMMON_JS) },
      actionValues,
      nextSteps: nextSteps(`${code}/${trace}.js`, packageJson),
    };
  },
};

/** Returns the next steps that `init` prints. `recorder` is the path of the generated recorder module. */
export const nextSteps = (recorder: string, packageJson: PackageJson | null): readonly string[] => {
  const start = packageJson?.scripts?.["start"] === undefined ? "<your program>" : "npm start";
  return [
    "  npx tla-conformance                      checks the model",
    `  ${recorder}: call trace.step(...) wherever your program takes a step of the spec`,
    `  the config file: set record to "${start}"`,
    "  npx tla-conformance record --out traces  records a trace",
    "  npx tla-conformance check traces         validates the trace",
    "For model-based testing, fill in the driver, enable it in the config file, and run",
    "  npx tla-conformance replay",
  ];
};

const ES_MODULE = {
  import: 'import { recordTrace } from "tla-conformance/record";',
  export: "export const trace",
};

const COMMON_JS = {
  import: 'const { recordTrace } = require("tla-conformance/record");',
  export: "exports.trace",
};

/** Returns the directories for the project's code and tests, and the names of the generated modules. */
export const chooseLocations = () => {
  const code = existsSync("src") ? "src" : "conformance";
  const tests = ["test", "tests"].find((directory) => existsSync(directory)) ?? "conformance";
  return {
    code,
    tests,
    trace: freeName("trace", "tlaTrace", isModuleIn(code, MENTIONS_TOOL)),
    specTypes: freeName("specTypes", "tlaSpecTypes", isModuleIn(code, MENTIONS_TOOL)),
    driver: freeName("conformanceDriver", "tlaDriver", isModuleIn(tests, /tla-conformance|\bperform\b/)),
  };
};

/** A new file would also capture the imports of a module with another extension, or of a directory. */
const isModuleIn =
  (directory: string, marker: RegExp) =>
  (name: string): boolean =>
    findSources(
      [name, `${name}/index`].map((stem) => `${directory}/${stem}.{js,jsx,mjs,cjs,ts,tsx,mts,cts}`),
    ).some((file) => isForeign(file, marker));

/** `step` is the argument list for `trace.step`. `stepText` formats the step inside a template literal. */
export const actionValues = ({ name, parameters }: Action): StringRecord => ({
  step: `${JSON.stringify(name)}${parameters.length === 0 ? "" : `, { ${parameters.join(", ")} }`}`,
  stepText: `${name}(${parameters.map((parameter) => `${parameter} = \${String(args.${parameter})}`).join(", ")})`,
});
