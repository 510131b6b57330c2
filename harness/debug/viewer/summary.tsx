import type { PageData } from "../../report/html/pageData.ts";
import {
  formatSummaryLine,
  SPECS_HEADING,
  SUMMARY_HEADINGS,
  type SummaryLine,
  type SummaryTable,
} from "../../report/summary/summaryTable.ts";
import { joinNames } from "../../common/text.ts";
import { linkToProject, revealResults } from "./results.tsx";
import { afterNavigation } from "./route.ts";
import { Badge } from "./value.tsx";

/** Shows the summary that `run` prints. If it lists no specs, the table describes the systems. */
export const Summary = ({
  summary,
  systems = [],
  entries,
}: Pick<PageData, "summary" | "systems" | "entries">) =>
  summary === undefined ? null : (
    <section class="run-summary" aria-label="Summary">
      <Specs specs={summary.specs} />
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
                <ProjectName name={name} link={linkToProject(name, entries)} />
                {summary.specs.length === 0 && (
                  <p class="note">{systems.find((system) => system.name === name)?.description}</p>
                )}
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

const Specs = ({ specs }: Pick<SummaryTable, "specs">) =>
  specs.length === 0 ? null : (
    <>
      <h2>{SPECS_HEADING}</h2>
      <ul>
        {specs.map(({ name, coverage, projects }) => (
          <li key={name}>
            <strong>{name}</strong>
            {projects.map((text) => (
              <p key={text} class="note">
                {text}
              </p>
            ))}
            <p>{coverage}</p>
          </li>
        ))}
      </ul>
    </>
  );

const ProjectName = ({ name, link }: { readonly name: string; readonly link: string | undefined }) => (
  <strong>
    {link === undefined ? (
      name
    ) : (
      <a href={link} onClick={afterNavigation(revealResults)}>
        {name}
      </a>
    )}
  </strong>
);

/** The section on actions and branches has all names. */
const MAX_NAMES = 3;

const renderLine = (line: SummaryLine, index: number) => (
  <p key={index}>
    {formatSummaryLine(line.mayAbridge ? { ...line, items: [joinNames(line.items, MAX_NAMES)] } : line)}
  </p>
);
