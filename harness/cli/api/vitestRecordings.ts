import { readFileSync, renameSync, statSync, writeFileSync } from "node:fs";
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
