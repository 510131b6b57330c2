import { readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { removeTemporary } from "../../tlc/removeTemporary.ts";

// A system may go on recording while its trace is validated, even after the last test. So the recorder writes to
// TRACE.recording, and each validation reads a copy, TRACE.

export const RECORDING = ".recording";

/** Writes what has been recorded so far to the trace. */
export const copyRecording = (trace: string, recording = trace + RECORDING): void => {
  const bytes = readFileSync(recording);
  // If the file has not grown, an incomplete line means that steps were lost, which the validation must see.
  const hasGrown = statSync(recording).size > bytes.length;
  writeFileSync(trace, hasGrown ? bytes.subarray(0, bytes.lastIndexOf("\n") + 1) : bytes);
};

/** Replaces a recording with its trace. The trace is written before this returns, because summaries may share it. */
export const finishRecording = (recording: string): Promise<void> => {
  // Windows may keep the name of a removed file while a worker has it open.
  const finished = `${recording}.finished`;
  renameSync(recording, finished);
  copyRecording(recording.slice(0, -RECORDING.length), finished);
  return removeTemporary(finished);
};

const UUID = String.raw`[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}`;

/** The names that vitestSetup.ts gives to the files of a test, and jointTrace.ts to the trace of several nodes. */
const GENERATED_NAMES = [
  new RegExp(String.raw`^[\da-f]{8}-\d{4,}-${UUID}(?:_\d+\.ndjson|\.unrecorded$)`),
  new RegExp(String.raw`^[\da-f]{8}-${UUID}\.own-file$`),
  /^nodes-[\da-f]{8}\.trace$/,
];

/** Deletes the files of earlier test runs. The directory may also have the user's own files, even the tests. */
export const removeRecordings = (directory: string): void => {
  for (const name of readdirSync(directory))
    if (GENERATED_NAMES.some((pattern) => pattern.test(name)))
      rmSync(path.join(directory, name), { force: true });
};
