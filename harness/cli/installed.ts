import path from "node:path";
import { isInside, pathFolders, realPath, type Environment } from "../files.ts";

/** Where the command comes from. */
export interface Installed {
  readonly env: Environment;
  readonly platform: NodeJS.Platform;
  /** The single executable, where there is no npm; null otherwise. */
  readonly executable: string | null;
}

export const here = (): Installed => {
  const sea = process.getBuiltinModule("node:sea");
  return { env: process.env, platform: process.platform, executable: sea.isSea() ? process.execPath : null };
};

/** A text with our commands as they are called here: the single executable has no npx. It may be JSON. */
export const asInstalled = (text: string, installed: Installed = here()): string => {
  if (installed.executable === null) return text;
  const name = executableName(installed, installed.executable).replaceAll("\\", "/");
  return text.replaceAll("npx tla-conformance", () => name);
};

/** As short as it can be, because others get these files, too. */
export const executableName = ({ env }: Installed, file: string): string => {
  const folder = realPath(path.dirname(file));
  if (pathFolders(env).some((one) => realPath(one) === folder)) return path.basename(file, ".exe");
  const [project, real] = [realPath(process.cwd()), path.join(folder, path.basename(file))];
  return isInside(project, real) ? `./${path.relative(project, real).split(path.sep).join("/")}` : file;
};
