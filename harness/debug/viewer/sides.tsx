import type { PageExcerpt, PageSides } from "../../report/html/pageData.ts";
import { truncateText } from "../../common/text.ts";

/** Shows the lines of the spec and of the code that a failure points to, next to each other. */
export const Sides = ({ action, spec, code }: PageSides) => (
  <div class="sides">
    <Side heading="Spec" excerpts={spec} />
    <Side heading="Code" excerpts={code ?? []} />
    {code?.length === 0 && action !== null && (
      <section aria-label="Code">
        <h3>Code</h3>
        <p class="note">
          No code is linked to {action}. To see it here, add the comment <code>tla: {action}</code> above the
          code that implements the action.
        </p>
      </section>
    )}
  </div>
);

export const withoutSpecNotes = (sides: PageSides): PageSides => ({
  ...sides,
  spec: sides.spec.map((excerpt) => ({ ...excerpt, note: "" })),
});

const Side = ({
  heading,
  excerpts,
}: {
  readonly heading: string;
  readonly excerpts: readonly PageExcerpt[];
}) =>
  excerpts.length === 0 ? null : (
    <section aria-label={heading}>
      <h3>{heading}</h3>
      {excerpts.map((excerpt, index) => (
        <details key={index} open={index === 0}>
          <summary>
            <code>{`${excerpt.file}:${excerpt.line}`}</code>{" "}
            <span class="note">{truncateText(excerpt.note)}</span>
          </summary>
          <ExcerptLines {...excerpt} />
        </details>
      ))}
    </section>
  );

const ExcerptLines = ({ lines, firstLine, line, locationOnly }: PageExcerpt) =>
  lines.length === 0 ? (
    <p class="note">
      {locationOnly
        ? "This line is not shown, because it may be a setting."
        : "This line could not be read when the report was written."}
    </p>
  ) : (
    <pre class="module">
      {lines.map((text, index) => (
        <div key={index} class={firstLine + index === line ? "chosen" : undefined}>
          <span class="number">{firstLine + index}</span>
          {text}
        </div>
      ))}
    </pre>
  );
