import path from "node:path";
import { execaNode } from "execa";

/** Builds the package before the tests, which run its command and its worker threads. */
export const setup = async (): Promise<void> => {
  // Nightly tests pack the checkout, which must not replace dist/ while other tests use it.
  const args = (process.env["CONFORMANCE_FULL"] ?? "0") === "0" ? [] : ["--package"];
  await execaNode(path.join(import.meta.dirname, "..", "build.js"), args, { stderr: "inherit" });
};
