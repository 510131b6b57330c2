import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { packageFile } from "../../harness/common/files.ts";
import { runProgram } from "../../harness/tlc/program.ts";

export const ETCD_EXAMPLE = packageFile("docs", "example", "etcd");

/** The config file for the log published by etcd's Raft library. */
export const ETCD_CONFIG = path.join(ETCD_EXAMPLE, "published.config.mjs");

/**
 * Downloads the library with Go and returns the directory with its spec, trace spec and log. Returns null if
 * Go is unavailable.
 */
export const downloadEtcdSpec = async (): Promise<string | null> => {
  const args = ["mod", "download", "-json", "go.etcd.io/raft/v3"];
  const { status, stdout } = await runProgram({ file: "go", args, cwd: ETCD_EXAMPLE });
  return status === 0 ? path.join((JSON.parse(stdout) as { Dir: string }).Dir, "tla") : null;
};

/**
 * Writes the first lines of the published log into a directory, together with the library's own trace spec.
 * That trace spec requires a newer TLC and the CommunityModules, so here it gets the log as a constant and
 * its queries about TLC's search are removed. One of those queries checks that the whole log was matched, but
 * the trace spec also prints that result.
 */
export const writeEtcdFiles = (sourceDirectory: string, directory: string, lines: number) => {
  mkdirSync(directory);
  const read = (name: string): string => readFileSync(path.join(sourceDirectory, name), "utf8");
  const write = (name: string, text: string): string => {
    writeFileSync(path.join(directory, name), text);
    return path.join(directory, name);
  };
  const writeModule = (name: string, text: string) =>
    write(`${name}.tla`, `---- MODULE ${name} ----\n${text}\n====\n`);
  const library = path.join(ETCD_EXAMPLE, "library");
  for (const name of readdirSync(library)) {
    const text = readFileSync(path.join(library, name), "utf8");
    write(name, name === "SequencesExt.tla" ? text.replace("====", `${EXTRA_SEQUENCE_OPERATORS}====`) : text);
  }
  const records = read("example.ndjson").split("\n").slice(0, lines);
  const values = records.map((line) => {
    const { tag, event } = JSON.parse(line) as Record<string, unknown>;
    return tlaText({ tag, event });
  });
  writeModule("Json", `ndJsonDeserialize(file) == <<${values.join(",\n")}>>`);
  writeModule("IOUtils", 'IOEnv == [none |-> ""]\natoi(text) == 0');
  write("etcdraft.tla", read("etcdraft.tla"));
  write("Traceetcdraft.cfg", read("Traceetcdraft.cfg").replace(/^ +TraceMatched/mu, ""));
  return {
    log: write("example.log", `${records.join("\n")}\n`),
    traceSpec: write("Traceetcdraft.tla", read("Traceetcdraft.tla").replaceAll(/^ASSUME TLCGet.*/gmu, "")),
  };
};

/** The SequencesExt operators that the trace spec needs. It only ever folds with set union. */
const EXTRA_SEQUENCE_OPERATORS = String.raw`ToSet(s) == {s[k] : k \in DOMAIN s}
FoldSeq(Op(_, _), base, s) == UNION {Op(s[k], base) : k \in DOMAIN s}
SelectInSeq(s, Test(_)) ==
  LET found == {k \in DOMAIN s : Test(s[k])}
  IN  IF found = {} THEN 0 ELSE CHOOSE k \in found : \A other \in found : k <= other
`;

const tlaText = (value: unknown): string => {
  if (Array.isArray(value)) return `<<${value.map(tlaText).join(", ")}>>`;
  if (typeof value === "boolean") return String(value).toUpperCase();
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).map(([name, field]) => `${name} |-> ${tlaText(field)}`);
  return fields.length === 0 ? "<<>>" : `[${fields.join(", ")}]`;
};
