import type { Anomaly, Divergence, DivergenceReason } from "../../check/checkReport.ts";
import { leadingReasons } from "../../check/explain/leadingReasons.ts";
import {
  describeOperation,
  formatOperation,
  nameOperation,
  summarizeAnomaly,
} from "../../report/text/anomalyText.ts";
import { formatReason } from "../../report/text/divergenceText.ts";

/**
 * Returns why the diverging operation cannot directly follow the operation that it conflicts with, if the longest valid
 * order gives another reason. That order may have further writes, so the same variable then has another value.
 */
export const findConflictReason = (
  divergence: Divergence | undefined,
): { readonly after: string; readonly why: DivergenceReason } | undefined => {
  if (divergence?.anomaly === undefined) return undefined;
  const { anomaly } = divergence;
  const find = (seq: number | undefined) => anomaly.operations.find(({ event }) => event === seq);
  const { event, why } = find(divergence.event)?.blockedAfter ?? {};
  const earlier = find(event);
  if (why === undefined || earlier === undefined) return undefined;
  if (leadingReasons(divergence).every((reason) => formatReason(reason) === formatReason(why)))
    return undefined;
  return { after: `${formatOperation(earlier, anomaly)} (${nameOperation(earlier, anomaly)})`, why };
};

export const AnomalyHeading = ({ anomaly }: { readonly anomaly: Anomaly }) => (
  <h2>Not linearizable: {summarizeAnomaly(anomaly, "the marked")}</h2>
);

/** Lists the operations of an anomaly in full, with their relations. */
export const AnomalyTable = ({ anomaly }: { readonly anomaly: Anomaly }) => (
  <table class="anomaly">
    <tbody>
      {anomaly.operations.map((operation) => (
        <tr key={operation.event} class={operation.conflicts ? "conflicts" : ""}>
          <th scope="row" title={operation.file}>
            {nameOperation(operation, anomaly)}
          </th>
          <td>
            <code>{formatOperation(operation, anomaly)}</code>
            {describeOperation(operation, anomaly, formatReason).map((text) => (
              <div key={text} class="note">
                {text}
              </div>
            ))}
          </td>
        </tr>
      ))}
    </tbody>
  </table>
);
