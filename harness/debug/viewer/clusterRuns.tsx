import { describeEffect, hadNoEffect, linkName, type RunEvidence } from "../../cluster/evidence.ts";
import { pluralize } from "../../common/text.ts";

/** Shows what each fault of a cluster's runs did, and what each link delivered. */
export const ClusterRuns = ({ runs }: { readonly runs: readonly RunEvidence[] }) =>
  runs.length === 0 ? null : (
    <section class="cluster-runs">
      <h2>Faults and traffic</h2>
      {runs.map((run) => (
        <ClusterRun key={run.directory} {...run} />
      ))}
    </section>
  );

const ClusterRun = ({ directory, isRandom, faults, links }: RunEvidence) => {
  const idleCount = faults.filter(hadNoEffect).length;
  return (
    <details open={idleCount > 0 && !isRandom}>
      <summary>
        {directory}: {pluralize(faults.length, "fault")}
        {idleCount > 0 && `, ${idleCount} with no effect`}
      </summary>
      <ul>
        {faults.map((fault, index) => (
          <li key={index}>
            <code>{fault.step}</code>: {describeEffect(fault)}
          </li>
        ))}
      </ul>
      {links.length === 0 ? (
        <p class="note">No traffic between the nodes was forwarded.</p>
      ) : (
        <div class="scrolling">
          <Links links={links} />
        </div>
      )}
    </details>
  );
};

const Links = ({ links }: Pick<RunEvidence, "links">) => (
  <table>
    <thead>
      <tr>
        {["link", "connections", "bytes", "datagrams", "lost datagrams"].map((heading) => (
          <th key={heading}>{heading}</th>
        ))}
      </tr>
    </thead>
    <tbody>
      {links.map((link) => (
        <tr key={linkName(link)}>
          {[linkName(link), link.connections, link.bytes, link.datagrams, link.lostDatagrams].map(
            (cell, index) => (
              <td key={index}>{cell}</td>
            ),
          )}
        </tr>
      ))}
    </tbody>
  </table>
);
