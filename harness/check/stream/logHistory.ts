import type { FileText } from "../../../traces/logs/lineMap.ts";
import { LogReader } from "../../../traces/logs/logReader.ts";
import { rereadFiles } from "../../../traces/logs/readLog.ts";
import type { Reread } from "../../../traces/logs/converters/converter.ts";

/** A growing log cannot be opened again, so this much of its start is kept. */
const MAX_KEPT_BYTES = 16 * 1024 * 1024;

/** Remembers how to read a streamed log again, for a converter that must start over. */
export const createLogHistory = (
  file: string,
  isLive: boolean,
): { readonly add: (text: FileText, bytes: Buffer) => void; readonly reread: Reread } => {
  const files = new Set<string>();
  if (!isLive) return { add: (text) => void files.add(text.file), reread: rereadFiles(file, files) };
  const texts: FileText[] = [];
  let size = 0;
  return {
    add: (text, bytes) => {
      size += bytes.length;
      if (size - bytes.length < MAX_KEPT_BYTES) texts.push({ ...text, text: Buffer.from(bytes) });
    },
    reread: async (fromLog) => {
      const reader = new LogReader({ file, fromLog });
      for (const text of texts) if (!(await reader.push(text)).ok) return;
      await reader.end();
    },
  };
};
