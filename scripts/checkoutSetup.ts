import { packageRoot, realPath } from "../harness/common/files.ts";

/**
 * Returns whether the build is part of `npm ci` in this checkout, which packs nothing. The same cannot be said of
 * `npm install`, with which package managers prepare a Git dependency.
 */
export const isCheckoutSetup = ({ npm_command: command, INIT_CWD: cwd }: NodeJS.ProcessEnv): boolean =>
  command === "ci" && cwd !== undefined && realPath(cwd) === realPath(packageRoot());
