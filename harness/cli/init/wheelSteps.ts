import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { fileURLToPath } from "node:url";
import type { PythonInstaller, StringRecord } from "../../../languages/language.ts";
import { parseExactJson } from "../../../traces/format/exactJson.ts";
import { isInside, packageVersion, realPath, tryOrNull } from "../../common/files.ts";
import { quoteCommand } from "../../common/text.ts";
import { locateInRepository } from "./detectProject.ts";

// How a workflow installs the wheel. It never does so by name, because anyone may publish that name in a registry.

/** The workflow's commands for the tool, and what the user has to do before they work. */
export interface WheelSteps {
  /** Absent if the project's own dependencies include the tool. */
  readonly install?: string;
  readonly run: string;
  readonly advice: readonly string[];
}

/** The record that installers keep of a package's origin (PEP 610). */
interface DirectUrl {
  readonly url: string;
  readonly vcs_info?: { readonly commit_id: string };
  readonly archive_info?: object;
}

/** For a project in another language, which has no Python environment. */
const PIPX: PythonInstaller = { install: ["pipx", "install"], run: [], hasTool: false };

/** Returns the steps that install the wheel from the same source as in `sitePackages`. */
export const wheelSteps = (sitePackages: string, installer: PythonInstaller = PIPX): WheelSteps => {
  const run = quoteCommand([...installer.run, "tla-conformance"], "posix");
  if (installer.hasTool) return { run, advice: [] };
  const installFrom = (source: string): string => quoteCommand([...installer.install, source], "posix");
  const source = tryOrNull(() => sharedSource(readDirectUrl(sitePackages)));
  if (source?.startsWith(".") === false) return { install: installFrom(source), run, advice: [] };
  const file = source ?? `./${wheelName(packageVersion())}`;
  const task = source === null ? `Copy the wheel to ${file} and commit it` : `Commit ${file}`;
  return {
    install: installFrom(file),
    run,
    advice: [`  ${task}: the workflow installs the tool from there.`],
  };
};

/** The normal forms of pre-release labels (PEP 440), where they differ. */
const LABELS: StringRecord = { alpha: "a", beta: "b", c: "rc", pre: "rc", preview: "rc", dev: ".dev" };

/** Returns the wheel's file name for an npm version. In that name, `1.1.0-rc.1` is `1.1.0rc1`. */
export const wheelName = (version: string): string => {
  const normalized = version.replace(
    /-([a-z]+)[.-]?(\d*)/,
    (_, label: string, number: string) => `${LABELS[label] ?? label}${Number(number)}`,
  );
  return `tla_conformance-${normalized}-py3-none-any.whl`;
};

const readDirectUrl = (sitePackages: string): DirectUrl => {
  const metadata = readdirSync(sitePackages).find((name) => /^tla_conformance-.*\.dist-info$/.test(name));
  return parseExactJson(
    readFileSync(path.join(sitePackages, metadata ?? "", "direct_url.json"), "utf8"),
  ) as DirectUrl;
};

/** Returns a URL or a relative path for pip, or null if the source exists only on this machine. */
const sharedSource = ({ url: text, vcs_info: git, archive_info: archive }: DirectUrl): string | null => {
  const url = new URL(text);
  if (url.protocol !== "file:") {
    // Credentials must not be written to the repository. The user of an SSH URL is not one.
    url.password = url.search = "";
    if (url.protocol !== "ssh:") url.username = "";
    return git === undefined ? url.href : `git+${url.href}@${git.commit_id}`;
  }
  const file = realPath(fileURLToPath(url));
  const repository = realPath(path.resolve(locateInRepository(process.cwd()).root));
  if (archive === undefined || !isInside(repository, file)) return null;
  return `./${path.relative(realPath(process.cwd()), file).split(path.sep).join("/")}`;
};
