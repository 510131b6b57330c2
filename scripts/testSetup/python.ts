import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { quoteCommand } from "../../harness/common/text.ts";
import { writeScript } from "../../harness/tlc/fixtures/fakes.ts";
import { findProgram } from "../../harness/tlc/fixtures/installedPrograms.ts";
import { runProgram } from "../../harness/tlc/program.ts";

/**
 * Makes `python3` start the interpreter directly if it is a shim of a version manager, such as pyenv. A shim runs
 * dozens of programs to select the version, and the tests start Python hundreds of times.
 */
export const setup = async (): Promise<(() => void) | undefined> => {
  const file = findProgram("python3");
  if (file?.endsWith("/shims/python3") !== true) return undefined;
  const args = ["-c", "import sys; print(sys.executable)"];
  const { status, stdout } = await runProgram({ file, args, cwd: process.cwd() });
  if (status !== 0) return undefined;
  const directory = mkdtempSync(path.join(os.tmpdir(), "conformance-python-"));
  // Through a symbolic link, Python would not find its virtual environment.
  await writeScript(directory, "python3", [`exec ${quoteCommand([stdout.trim()])} "$@"`]);
  process.env["PATH"] = [directory, process.env["PATH"]].join(path.delimiter);
  return () => rmSync(directory, { recursive: true, force: true });
};
