import { findToolchain } from "../../harness/tlc/toolchain.ts";

/**
 * Installs TLC and builds the class archive once, so that the workers do not all do it. Exits without Java or TLC,
 * because a run that skipped all their tests would pass. Vitest calls this only if such a test is selected.
 */
export const setup = async (): Promise<void> => {
  const toolchain = await findToolchain({ env: process.env });
  if (!toolchain.ok) {
    const reasons = toolchain.problems.flatMap(({ message, repair }) => [message, repair ?? []].flat());
    const summary =
      "These tests need Java and TLC. `npm test -- --project unit --project process` runs those that do not.";
    process.stderr.write(`${[summary, ...reasons].join("\n")}\n`);
    // Vitest would report an exception as "No test files found", and can crash while it formats the stack.
    process.exit(1);
  }
  await toolchain.value.classArchive?.ensureBuilt();
};
