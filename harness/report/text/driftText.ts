import { pluralize } from "../../common/text.ts";
import type { CodeLocation, DriftReport } from "../report.ts";

/** Formats the summary, such as `9 of 14 actions are linked to code, at 12 locations`. */
export const formatDriftSummary = ({ actions }: Pick<DriftReport, "actions">): string => {
  const locationsByAction = actions.map(({ places: linkedLocations, alike: sameNameLocations = [] }) =>
    [...linkedLocations, ...sameNameLocations].map(formatLocation),
  );
  const linkedActions = locationsByAction.filter((actionLocations) => actionLocations.length > 0);
  const locations = new Set(linkedActions.flat());
  return `${linkedActions.length} of ${pluralize(actions.length, "action")} ${linkedActions.length === 1 ? "is" : "are"} linked to code, at ${pluralize(locations.size, "location")}`;
};

export const formatLocation = ({ file, line }: CodeLocation): string => `${file}:${line}`;
