import type { Random } from "../../../harness/oracles/differential/fixtures/random.ts";
import { fieldName, hex, setField, type StepRecord } from "./disguise.ts";
import type { Fields, Style } from "./styles.ts";

const STACK_TRACE = [
  "Error: connect ECONNREFUSED",
  "    at exportMetrics (/app/metrics.js:31:11)",
  "    at process.processTimers (node:internal/timers:519:7)",
];

/** Writes the records as a log, with unrelated fields and records. Every log has all kinds of this noise. */
export const logText = (records: readonly StepRecord[], style: Style, random: Random): string => {
  const { envelope, messageField, encode, wrap = (line: string) => line } = style.logger;
  const { between, chance } = random;
  const name = (words: string) => fieldName(style, words);
  const lines: string[] = [];
  let time = new Date(Date.UTC(2026, 0, between(1, 300), between(0, 23)));
  const log = (message: string, fields: Fields, level: "info" | "error" = "info"): void => {
    time = new Date(+time + between(1, 400));
    const record = { ...envelope(time, level), [messageField]: message };
    for (const [key, value] of Object.entries(fields)) setField(record, [key], value);
    lines.push(wrap(encode(record), time));
  };
  const [heartbeatAt, errorAt] = [between(0, records.length - 1), between(0, records.length - 1)];
  log("service starting", { version: `1.${between(0, 20)}.0` });
  log(`listening on port ${between(3000, 9000)}`, {});
  for (const [index, { message, fields }] of records.entries()) {
    if (index === heartbeatAt || chance(0.1))
      log("heartbeat", { [name("heap mb")]: between(40, 90), connections: between(0, 5) });
    if (index === errorAt) {
      log("metrics export error", { error: "connection refused", attempt: between(1, 3) }, "error");
      lines.push(...STACK_TRACE.map((line) => wrap(line, time)));
    }
    log(message, {
      ...fields,
      [name("request id")]: hex(12, random),
      [name("duration ms")]: between(1, 900) / 10,
    });
  }
  return `${lines.join("\n")}\n`;
};
