import type { PageData } from "../../report/html/pageData.ts";
import { formatSummaryLine, SUMMARY_HEADINGS, type SummaryLine } from "../../report/summary/summaryTable.ts";
import { joinNames } from "../../common/text.ts";
import { Badge } from "./value.tsx";

/** Shows the table that `run` prints, with the descriptions of the systems. */
export const Summary = ({ summary, systems = [] }: Pick<PageData, "summary" | "systems">) =>
  summary === undefined ? null : (
    <section class="run-summary" aria-label="Summary">
      <table>
        <thead>
          <tr>
            {SUMMARY_HEADINGS.map((heading) => (
              <th key={heading} scope="col">
                {heading}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {summary.rows.map(({ name, result, actions, lines }) => (
            <tr key={name}>
              <td>
                <strong>{name}</strong>
                <p class="note">{systems.find((system) => system.name === name)?.description}</p>
              </td>
              <td>
                <Badge verdict={result} />
              </td>
              <td class="actions">{actions}</td>
              <td>{lines.map(renderLine)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {summary.notes.map(renderLine)}
    </section>
  );

/** The section on actions and branches has all names. */
const MAX_NAMES = 3;

const renderLine = (line: SummaryLine, index: number) => (
  <p key={index}>
    {formatSummaryLine(line.mayAbridge ? { ...line, items: [joinNames(line.items, MAX_NAMES)] } : line)}
  </p>
);
