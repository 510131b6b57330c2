import { readFileSync, statSync } from "node:fs";
import { SourceMap, type SourceMapPayload, type SourceMapping } from "node:module";
import path from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { parseExactJson } from "../format/exactJson.ts";

// Node's --enable-source-maps reads the map of every module that is loaded. Here, only a failure reads one.

export interface CodeLine {
  readonly file: string;
  readonly line: number;
}

/** Returns the source of a position in compiled JavaScript, or the line itself if no source map covers it. */
export const toSourceLine = ({ file, line }: CodeLine, column?: number): CodeLine => {
  try {
    const compiled = /\.[cm]?js$/.test(file) ? loadCompiledFile(file) : undefined;
    if (compiled === undefined) return { file, line };
    const text = compiled.lines[line - 1] ?? "";
    // Without a column, both ends of the line must have the same source.
    const first = findSource(compiled, line, column ?? text.search(/\S/) + 1);
    const last = column === undefined ? findSource(compiled, line, text.length) : first;
    return first && first.file === last?.file && first.line === last.line ? first : { file, line };
  } catch {
    // A missing or damaged map must not hide the failure that is being reported.
    return { file, line };
  }
};

interface CompiledFile {
  readonly lines: readonly string[];
  readonly map: SourceMap;
  /** The URL to which the names of the sources are relative. */
  readonly root: URL;
}

const findSource = ({ map, root }: CompiledFile, line: number, column: number): CodeLine | undefined => {
  const entry: Partial<SourceMapping> = map.findEntry(line - 1, column - 1);
  const { generatedLine, originalSource, originalLine = 0 } = entry;
  if (generatedLine !== line - 1 || originalSource === undefined) return undefined;
  return { file: sourcePath(originalSource, root), line: originalLine + 1 };
};

/**
 * Webpack names a source as webpack://PACKAGE/PATH?QUERY. As a URL, it would lose a leading `..` of the path, and gain
 * the second part of a package such as `@org/name`.
 */
const WEBPACK_SOURCE = /^webpack:\/\/(?:@[^/]+\/)?[^/]*\/([^?]*)/;

const sourcePath = (source: string, root: URL): string => {
  const bundledPath = WEBPACK_SOURCE.exec(source)?.[1];
  if (bundledPath !== undefined) return path.posix.normalize(bundledPath);
  const url = new URL(source, root);
  return url.protocol === "file:" ? fileURLToPath(url) : decodeURI(url.pathname.slice(1));
};

const cache = new Map<string, { readonly mtimeMs: number; readonly compiled?: CompiledFile | undefined }>();

const loadCompiledFile = (file: string): CompiledFile | undefined => {
  const { mtimeMs } = statSync(file);
  if (cache.get(file)?.mtimeMs !== mtimeMs) {
    // This entry remains if the map cannot be read.
    cache.set(file, { mtimeMs });
    cache.set(file, { mtimeMs, compiled: readCompiledFile(pathToFileURL(file)) });
  }
  return cache.get(file)?.compiled;
};

const MAP_COMMENT = "//# sourceMappingURL=";

const readCompiledFile = (file: URL): CompiledFile | undefined => {
  const lines = readText(file).split("\n");
  const comment = lines.findLast((line) => line.startsWith(MAP_COMMENT));
  if (comment === undefined) return undefined;
  const url = new URL(comment.slice(MAP_COMMENT.length), file);
  const isInline = url.protocol === "data:";
  const text = isInline ? Buffer.from(url.href.split(",")[1] ?? "", "base64").toString() : readText(url);
  const payload = parseExactJson(text) as SourceMapPayload;
  const root = new URL((payload.sourceRoot || ".").replace(/\/?$/, "/"), isInline ? file : url);
  return { lines, map: new SourceMap(payload), root };
};

/** The name may come from a program's output, and reading a pipe would block. */
const readText = (file: URL): string => (statSync(file).isFile() ? readFileSync(file, "utf8") : "");
