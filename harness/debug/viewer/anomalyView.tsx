import type { Anomaly } from "../../check/checkReport.ts";
import {
  describeOperation,
  formatOperation,
  nameOperation,
  summarizeAnomaly,
} from "../../report/text/anomalyText.ts";
import { formatReason } from "../../report/text/divergenceText.ts";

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
