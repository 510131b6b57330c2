import { existsSync, renameSync } from "node:fs";
import path from "node:path";
import { packageVersion } from "../../harness/common/files.ts";
import { relocate } from "./relocate.ts";
import { archiveOf, writeArchive } from "./storedProjects.ts";
import { createWorkspace } from "./workspace.ts";

// `npm run compatibility:add` stores the files that the checkout's version writes into a project. See README.md.

const version = packageVersion();
const archive = archiveOf(version);
if (existsSync(archive)) throw new Error(`${archive} exists, and a stored project must never be replaced`);

const { directory, run } = await createWorkspace();
const { exitCode, stderr } = await run('bash "$SCRIPT"', "project", {
  SCRIPT: path.join(import.meta.dirname, "useRelease.sh"),
});
if (exitCode !== 0) throw new Error(`useRelease.sh failed:\n${stderr}`);

const project = path.join(directory, version);
renameSync(path.join(directory, "project"), project);
// Reports contain the directory in which they were written.
relocate(project, directory, "/home/you");
await writeArchive(archive, directory, [version]);
console.log(`Wrote ${archive}`);
