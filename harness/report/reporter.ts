import type { ReportInput } from "./reportInput.ts";

interface Format {
  /** The description in the help for `--reporter`. */
  readonly description: string;
  /** Lazily loads the module that writes the format. Null for the formats that the CLI writes itself. */
  readonly load: (() => Promise<{ readonly write: ReportWriter }>) | null;
}

type ReportWriter = (input: ReportInput) => string | Promise<string>;

/** All report formats, by name. */
const FORMATS = {
  text: { description: "human-readable", load: null },
  html: { description: "interactive report", load: () => import("./html/page.ts") },
  junit: { description: "XML for CI services", load: () => import("./cases/junit.ts") },
  sarif: { description: "for code scanning and editors", load: () => import("./cases/sarif.ts") },
  github: { description: "GitHub Actions annotations", load: () => import("./cases/github.ts") },
  itf: { description: "one trace, for Apalache and Quint", load: () => import("./exchange/itf.ts") },
  shiviz: { description: "one trace, for ShiViz", load: () => import("./exchange/shiViz.ts") },
  mermaid: {
    description: "one trace as a sequence diagram for Markdown",
    load: () => import("./exchange/mermaid.ts"),
  },
  blob: { description: "input for merge-shards, always written to a file", load: null },
} satisfies Readonly<Record<string, Format>>;

export type ReporterName = keyof typeof FORMATS;

export const REPORTERS = Object.keys(FORMATS) as readonly ReporterName[];

/** Lists the formats for the help text, as in `text (human-readable), html (interactive report), ...`. */
export const formatReporterHelp = (): string =>
  Object.entries(FORMATS)
    .map(([name, { description }]) => `${name} (${description})`)
    .join(", ");

/** Renders a report in a format. Returns null for a format that the CLI writes itself. */
export const writeReport = async (name: ReporterName, input: ReportInput): Promise<string | null> => {
  const { load }: Format = FORMATS[name];
  return load === null ? null : (await load()).write(input);
};

/** A `--reporter` option. `NAME` writes to stdout, and `NAME=FILE` writes to a file. */
export interface Reporter {
  readonly name: ReporterName;
  readonly file?: string;
}

/** Parses `NAME` or `NAME=FILE`. Returns null if the name is unknown. */
export const parseReporter = (text: string): Reporter | null => {
  const [requestedName, ...file] = text.split("=");
  const name = REPORTERS.find((candidate) => candidate === requestedName);
  return name === undefined ? null : { name, ...(file.length > 0 && { file: file.join("=") }) };
};
