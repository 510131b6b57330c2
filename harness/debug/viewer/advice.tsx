/** Shows the changes that the text report suggests. Text in backticks is code. */
export const Advice = ({ lines }: { readonly lines: readonly string[] }) =>
  lines.length === 0 ? null : (
    <section class="advice" aria-label="Advice">
      {lines.map((line, index) => (
        <p key={index}>
          {line.split("`").map((text, part) => (part % 2 === 0 ? text : <code key={part}>{text}</code>))}
        </p>
      ))}
    </section>
  );
