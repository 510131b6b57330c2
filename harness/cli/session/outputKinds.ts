import path from "node:path";
import { isTraceStart } from "../../../traces/files/fileStart.ts";
import type { OutputKind } from "../../common/outputFiles.ts";
import type { ReporterName } from "../../report/reporter.ts";
import { isConfigFile } from "../config/configFiles.ts";
import { isInProgrammingLanguage } from "../drift/codeExtensions.ts";

// How each kind of output file is recognized, also if an earlier version wrote it.

const recognizedBy = (name: string, pattern: RegExp): Required<Omit<OutputKind, "repair">> => ({
  name,
  mayReplace: (start) => pattern.test(start),
});

export const REPORT_KINDS = {
  text: recognizedBy(
    "a text report",
    /^(?:(?:conforms|diverges|inconclusive) |(?:error|warning) [A-Z]{3}\d{3}\b|model +verdict |project +result |tla-conformance [a-z-]+$)/m,
  ),
  html: recognizedBy("an HTML report", /^<!doctype html>[^]*<title>tla-conformance<\/title>/),
  junit: recognizedBy("a JUnit report", /^<\?xml.*\s*<testsuites name="tla-conformance"/),
  sarif: recognizedBy("a SARIF report", /^\{\s*"\$schema": "[^"]*sarif[^]*"name": "tla-conformance"/),
  github: recognizedBy("a list of GitHub annotations", /^(?:::(?:error|warning|notice)\b|\n$)/),
  itf: recognizedBy("an ITF report", /^\{\r?\n "#meta": \{\r?\n {2}"format": "ITF",\r?\n {2}"source": /),
  shiviz: recognizedBy("a ShiViz report", /^.*\r?\n\S+ \{"[^\n]*":\d+\}\r?\n/),
  mermaid: recognizedBy("a diagram of this tool", /^sequenceDiagram\r?\n +%% tla-conformance\r?\n/),
  blob: recognizedBy("a blob", /^\{"format":"tla-conformance-blob/),
} satisfies Readonly<Record<ReporterName, OutputKind>>;

export const VERDICTS = recognizedBy("a list of verdicts", /^\{"file":".*"verdict":"/);

export const COVERAGE = recognizedBy("a coverage file", /^\{\s*"format":\s*"tla-coverage"/);

/** The coverage of the user's code has the same format, and often the same name. */
export const LCOV: OutputKind = {
  name: "the lcov file of a spec",
  mayReplace: (start) =>
    start.startsWith("TN:") && !/^SF:(?!.*\.(?:tla|qnt|config\.\w+)$).*[\r\n]/m.test(start),
};

export const TYPES = recognizedBy(
  "a file of generated types",
  /^\uFEFF?(?:\/\/|#) (?:Written|Code generated) by `npx tla-conformance types`/,
);

export const DOT_GRAPH = recognizedBy("a graph", /^strict digraph DiskGraph /);

export const JSON_GRAPH = recognizedBy("a graph", /^\{"format":"tla-graph",/);

export const NEW_FILE: OutputKind = { name: "a new file" };

const UNFORCED: OutputKind = {
  name: "a trace",
  repair: "Pass a different path to --out, or add --force to overwrite the file.",
};

/** The result of `shrink`. Even `--force` replaces only a trace or a schedule. */
export const shrunkKind = (force = false): OutputKind =>
  force
    ? {
        name: "a trace or a schedule",
        mayReplace: (start, file) => isTraceStart(start) || /\.(?:ndjson|scenario)$/.test(file),
      }
    : UNFORCED;

/** A file of a recorder, which may be a log in any format. Even `--force` replaces no source file. */
export const recordedKind = (force = false): OutputKind =>
  force ? { name: "a trace or a log", mayReplace: (_, file) => !isSourceFile(file) } : UNFORCED;

const isSourceFile = (file: string): boolean =>
  /\.(?:tla|cfg|qnt|sh)$|^conformance\.config\./.test(path.basename(file)) ||
  isInProgrammingLanguage(file) ||
  isConfigFile(file);
