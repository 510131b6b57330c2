import os from "node:os";
import { expect, test } from "vitest";
import { packageRoot } from "../harness/common/files.ts";
import { isCheckoutSetup } from "./checkoutSetup.ts";

test.each([
  ["npm ci in the checkout", true, { npm_command: "ci", INIT_CWD: packageRoot() }],
  ["npm ci in a user's project", false, { npm_command: "ci", INIT_CWD: os.tmpdir() }],
  ["an installation from Git", false, { npm_command: "install", INIT_CWD: packageRoot() }],
  ["npm pack", false, { npm_command: "pack", INIT_CWD: packageRoot() }],
  ["a build without npm", false, {}],
])("%s omits the files that only the package needs: %s", (_, expected, env) => {
  expect(isCheckoutSetup(env)).toBe(expected);
});
