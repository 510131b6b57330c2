import { formatTable, joinNames } from "../../common/text.ts";
import {
  formatSummaryLine,
  SPECS_HEADING,
  SUMMARY_HEADINGS,
  type SummaryLine,
  type SummaryTable,
} from "../summary/summaryTable.ts";

const WIDTH = 110;

/** The last column keeps this width even if the names of the systems are very long. */
const MIN_COLUMN_WIDTH = 50;

export const formatSummarySpecs = ({ specs }: SummaryTable): readonly string[] =>
  specs.flatMap(({ name, coverage, projects }, index) => [
    ...(index === 0 ? [SPECS_HEADING] : []),
    `  ${name}`,
    ...[...projects, coverage].map((text) => `    ${text}`),
  ]);

export const formatSummaryRows = ({ rows }: SummaryTable): readonly string[] => {
  const [heading = "", ...starts] = formatTable([
    SUMMARY_HEADINGS,
    ...rows.map(({ name, result, actions }) => [name, result, actions]),
  ]);
  const indent = heading.length - SUMMARY_HEADINGS[3].length;
  const body = rows.flatMap(({ lines }, row) =>
    lines
      .flatMap((line) => fitLine(line, Math.max(MIN_COLUMN_WIDTH, WIDTH - indent)))
      .map((text, index) => (index === 0 ? (starts[row] ?? "") : "").padEnd(indent) + text),
  );
  return [heading, ...body];
};

export const formatSummaryNotes = ({ notes }: SummaryTable): readonly string[] =>
  notes.flatMap((note) => fitLine(note, WIDTH));

const fitLine = (line: SummaryLine, width: number): readonly string[] =>
  line.mayAbridge === true ? [abridge(line, width)] : wrap(line, width);

const abridge = ({ label, items }: SummaryLine, width: number): string => {
  const texts = items.map((_, index) => formatSummaryLine({ label, items: [joinNames(items, index + 1)] }));
  return texts.findLast(({ length }) => length <= width) ?? texts[0] ?? "";
};

/** Breaks a line between its items. */
const wrap = ({ label, items }: SummaryLine, width: number): readonly string[] => {
  const lines: string[] = [];
  let current = formatSummaryLine({ label, items: items.slice(0, 1) });
  for (const item of items.slice(1)) {
    const fits = `${current}, ${item},`.length <= width;
    if (!fits) lines.push(`${current},`);
    current = fits ? `${current}, ${item}` : `  ${item}`;
  }
  return [...lines, current];
};
