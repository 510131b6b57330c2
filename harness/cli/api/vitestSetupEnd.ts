import { RUNNER, type TestRunner } from "../../../traces/recorder/record.ts";

// This setup file runs after those of the user.

const { [RUNNER]: runner } = globalThis as { readonly [RUNNER]?: TestRunner };
if (runner !== undefined) runner.isSettingUp = false;
