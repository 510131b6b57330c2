import { writeFile } from "node:fs/promises";
import path from "node:path";
import { encodeTrace } from "../../traces/format/encode.ts";
import { parseJson } from "../../traces/format/parseJson.ts";
import type { Trace } from "../../traces/format/trace.ts";
import { makeDirectory } from "../common/files.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import type { CheckReport } from "./checkReport.ts";
import { withAuthoredNames } from "./convert/authoredNames.ts";
import { FROM_RUN_PRODUCER } from "./read/fileKind.ts";
import { joinLeadIn, type ValidatedPart } from "./assemble/leadIn.ts";
import { decide } from "./decide/decide.ts";
import { validateTraces, type RunSession } from "./validateTraces.ts";

// A run in memory has facts that a trace file cannot express, such as its happens-before relation and its doubts.
// Only reading the encoded trace shows which verdict the file will have.

/** Returns the content of the file in which a trace is saved. */
export const encodeForSaving = (part: ValidatedPart, spec: DeclaredSpec): string => {
  const { header, leadIn } = part;
  const [start] = withAuthoredNames({ ...part, events: leadIn ? [leadIn.start] : [] }, spec).events;
  const bypass = spec.declarations.conversion === "fromRun" && {
    producer: { ...header.producer, name: FROM_RUN_PRODUCER },
  };
  return encodeTrace(
    joinLeadIn({
      ...withAuthoredNames(withLateFields(part), spec),
      header: { ...header, ...bypass },
      afterLeadingGap: undefined,
      leadIn: leadIn && start && { ...leadIn, start },
    }),
  );
};

/** In a trace file, only `late` in the remaining lines says that the lost lines may have been late. */
const withLateFields = (trace: Trace): Trace => {
  if (trace.gap?.unread?.includes("late") !== true) return trace;
  const events = trace.events.map((located) => ({ ...located, event: { late: 0, ...located.event } }));
  return { ...trace, events };
};

/** Returns what `check` will report once `text` has been written to `file`. It writes only to the run directory. */
export const validateBeforeSaving = async (
  { file, text }: { readonly file: string; readonly text: string },
  spec: DeclaredSpec,
  session: RunSession,
): Promise<CheckReport> => {
  const copy = path.join(session.runDir, "unsaved.ndjson");
  await makeDirectory(session.runDir);
  await writeFile(copy, text);
  const { merge, conversion } = spec.declarations;
  const run = merge === true && conversion !== "fromRun" ? { files: [copy] } : copy;
  const report = decide(await validateTraces([run], spec, { ...session, includeLikelyCauses: false }));
  return parseJson(JSON.stringify(report), (_, value: unknown) =>
    typeof value === "string" ? value.replaceAll(copy, () => file) : value,
  ) as CheckReport;
};
