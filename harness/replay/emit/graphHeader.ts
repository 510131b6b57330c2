import { readFile } from "node:fs/promises";
import { isObject } from "../../../traces/format/jsonValue.ts";
import { readFileStart } from "../../common/files.ts";

/** The fields of a graph file that say how it was generated. */
export interface GraphHeader {
  readonly command: string;
  readonly sources: readonly GraphSource[];
  readonly actions: readonly string[];
}

interface GraphSource {
  readonly file: string;
  readonly sum: string;
}

/** Reads the header of a graph file, which may have been reformatted. Returns null for any other file. */
export const readGraphHeader = async (file: string): Promise<GraphHeader | null> => {
  try {
    if (!/^\s*\{\s*"format":\s*"tla-graph"/.test(await readFileStart(file, 100))) return null;
    const { command, sources, actions } = JSON.parse(await readFile(file, "utf8")) as Record<string, unknown>;
    if (typeof command !== "string" || !Array.isArray(sources) || !Array.isArray(actions)) return null;
    return { command, sources: sources.filter(isSource), actions: actions.map(String) };
  } catch {
    return null;
  }
};

const isSource = (value: unknown): value is GraphSource =>
  isObject(value) && typeof value["file"] === "string" && typeof value["sum"] === "string";
