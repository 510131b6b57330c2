import { existsSync } from "node:fs";
import path from "node:path";
import type { DeclaredIn } from "../../check/input/declare.ts";
import type { ModelQuestion } from "../../spec/model/model.ts";
import type { DriverCommand } from "../../replay/driverFile/commandDriver.ts";
import type { Declarations } from "../../spec/actionContext.ts";
import type { RecordFunction } from "./defineConfig.ts";

/** A system from a project file or the command line. Paths are absolute, or relative to the current folder. */
export interface Project {
  readonly name: string;
  /** The project file, if there is one. */
  readonly file: string | null;
  readonly specFile: string;
  readonly cfgFile: string;
  readonly libraries: readonly string[];
  readonly models: readonly ProjectModel[];
  /** Files, folders or patterns. */
  readonly traces: readonly string[];
  readonly record: RecordFunction | string | null;
  readonly driver: DriverFile | null;
  readonly mutants: Readonly<Record<string, string>>;
  /** The TypeScript file with the names of the spec. */
  readonly types: string | null;
  /** How many witnesses `run` has plain TLC check. */
  readonly witnesses: number;
  /** `run` leaves it out, unless all is wanted. */
  readonly slow: boolean;
  readonly declarations: Declarations;
  readonly declaredIn: DeclaredIn;
}

/** A module, or a program. */
export type DriverFile = string | DriverCommand;

export interface ProjectModel extends ModelQuestion {
  /** Its state graph is replayed against the implementation. */
  readonly replay: boolean;
  /** Only with `run --all`. */
  readonly slow: boolean;
}

/** Names of a project file, in the order in which they are looked for in a folder. */
const CONFIG_NAMES = ["ts", "mts", "js", "mjs", "json"].map((ending) => `conformance.config.${ending}`);

/** The nearest project file, in this folder or one above it; null if no folder has one. */
export const findConfig = (folder: string): string | null => {
  const file = CONFIG_NAMES.map((name) => path.join(folder, name)).find((file) => existsSync(file));
  if (file !== undefined) return file;
  const above = path.dirname(folder);
  return above === folder ? null : findConfig(above);
};
