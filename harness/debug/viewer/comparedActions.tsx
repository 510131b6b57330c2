import type { PageCoverage } from "../../report/html/pageData.ts";

/** Shows which actions and branches of each system were compared with its code. */
export const ComparedActions = ({ systems }: { readonly systems: readonly PageCoverage[] }) =>
  systems.length === 0 ? null : (
    <section class="compared">
      <h2>Actions and branches</h2>
      {systems.map(({ name, summary, details }) => (
        <details key={name}>
          <summary>
            <strong>{name}</strong>: {summary}
          </summary>
          <pre>{details.join("\n")}</pre>
        </details>
      ))}
    </section>
  );
