import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { runProgram } from "../../../harness/tlc/program.ts";
import { downloadEtcdSpec, ETCD_EXAMPLE } from "../etcd.ts";
import type { EtcdBug } from "./etcdBugs.ts";

/**
 * Builds a program of the etcd example against a copy of the library in `directory`, with the bug if one is
 * given. Returns the path of the executable.
 */
export const buildEtcdProgram = async (
  directory: string,
  program: "driver" | "log",
  bug?: EtcdBug,
): Promise<string> => {
  const library = path.join(directory, "raft");
  await copyLibrary(library);
  if (bug !== undefined) seedBug(library, bug);
  for (const name of ["go.mod", "go.sum"])
    copyFileSync(path.join(ETCD_EXAMPLE, name), path.join(directory, name));
  const modFile = path.join(directory, "go.mod");
  await runGo(["mod", "edit", `-replace=go.etcd.io/raft/v3=${library}`, modFile]);
  const executable = path.join(directory, `${program}-${bug?.id ?? 0}`);
  const target = program === "log" ? ["-tags=with_tla", "./log"] : ["."];
  await runGo(["build", "-buildvcs=false", `-modfile=${modFile}`, "-o", executable, ...target]);
  return executable;
};

/** Copies the contents of the files only, because Go's module cache is read-only. */
const copyLibrary = async (destination: string): Promise<void> => {
  const specDirectory = await downloadEtcdSpec();
  if (specDirectory === null) throw new Error("Go could not download etcd's Raft library");
  const source = path.dirname(specDirectory);
  for (const name of globSync(["go.mod", "**/*.go", "!**/*_test.go"], { cwd: source })) {
    const file = path.join(destination, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, readFileSync(path.join(source, name)));
  }
};

const seedBug = (library: string, { id, file, search, replacement }: EtcdBug): void => {
  const text = readFileSync(path.join(library, file), "utf8");
  const count = text.split(search).length - 1;
  if (count !== 1) throw new Error(`bug ${id}: "${search}" occurs ${count} times in ${file}`);
  writeFileSync(path.join(library, file), text.replace(search, replacement));
};

const runGo = async (args: readonly string[]): Promise<void> => {
  const { status, stderr } = await runProgram({ file: "go", args, cwd: ETCD_EXAMPLE });
  if (status !== 0) throw new Error(`go ${args.join(" ")}: ${stderr}`);
};
