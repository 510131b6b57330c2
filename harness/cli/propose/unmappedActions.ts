import { leafOccurrences, namesOfCall, splitActionNames } from "../../spec/actions/actionContext.ts";
import type { Project } from "../config/project.ts";
import { orFail } from "../session/command.ts";
import { openSpec } from "../session/openSpec.ts";
import { removeRunDir } from "../session/runDirectory.ts";
import { openSession } from "../session/session.ts";
import type { ProposalRequest } from "./request.ts";

/** Returns the actions of the spec that no row of `patterns` takes, and that are not silent. */
export const findUnmappedActions = async (
  project: Project,
  { options, context }: ProposalRequest,
): Promise<readonly string[]> => {
  const rows = project.converters.fromLog?.patterns?.rows;
  if (rows === undefined) return [];
  const { compose, silent } = project.declarations;
  const events = rows.flatMap(({ action }) => action ?? []);
  const steps = events.flatMap((event) => compose.get(event)?.map(({ action }) => action) ?? event);
  const mapped = new Set([...steps.flatMap(splitActionNames), ...silent]);
  const session = await openSession("check", options, { ...context, progress: () => undefined });
  try {
    const unmapped = leafOccurrences(orFail(await openSpec(project, "names", session))).filter(
      (leaf) => ![leaf.name, ...namesOfCall(leaf)].some((name) => mapped.has(name)),
    );
    return [...new Set(unmapped.map(({ name }) => name))];
  } finally {
    await removeRunDir(session.runDir, false);
  }
};
