import path from "node:path";
import { execaNode } from "execa";

/** Builds the package before the tests, which run its command and its worker threads. */
export const setup = async (): Promise<void> => {
  await execaNode(path.join(import.meta.dirname, "..", "build.js"), { stderr: "inherit" });
};
