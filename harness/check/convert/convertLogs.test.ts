import { describe, expect, test } from "vitest";
import { createRandom } from "../../oracles/differential/fixtures/random.ts";
import { withThresholds } from "../../../traces/fixtures/thresholds.ts";
import { writeFiles } from "../../../traces/fixtures/writeFiles.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import { TEST_SEED } from "../../oracles/differential/fixtures/seeds.ts";
import { EMPTY_SPEC } from "../fixtures/emptySpec.ts";
import { finishedLogs, type LogSource } from "../read/logSource.ts";
import { convertLogs, type OpenStream } from "./convertLogs.ts";

const spec = { ...EMPTY_SPEC, model: { ...EMPTY_SPEC.model, rootModule: "Count" } };

/** Numbers the records that it sees, so an event shows whether a record was converted twice, or out of turn. */
const countingConversion = () => {
  let count = 0;
  const fromLog = toConverter((record) => {
    if (record === "bad") throw new Error("bad record");
    return { action: "Step", args: { n: (count += 1) } };
  });
  return { spec, fromLog, records: undefined };
};

/** Delivers logs with these numbers of lines, one line at a time. */
const lineByLine = (lengths: readonly number[]): LogSource => ({
  isLive: false,
  lossReason: () => undefined,
  read: async (consume) => {
    const pace = { isCaughtUp: false, waitedMs: 0 };
    for (const [index, length] of lengths.entries()) {
      const log = `${index}.log`;
      for (let line = 0; line < length; line += 1)
        await consume({
          ...pace,
          texts: [{ log, file: log, text: "step\n", lineOffset: line ? undefined : 0 }],
        });
      await consume({ ...pace, texts: [], endedLog: log });
    }
    return { isEnded: true, problems: [] };
  },
});

const collectEvents: OpenStream<readonly string[]> = () => {
  const events: string[] = [];
  return Promise.resolve({
    addLog: (log) =>
      void log.passTo((batch) => {
        for (const { location, event } of batch.ok ? batch.value.entries : [])
          events.push(`${log.file}:${location.line} ${Number(event?.args?.["n"])}`);
        return [];
      }),
    addTraceFile: () => expect.unreachable(),
    update: () => Promise.resolve(true),
    finish: () => Promise.resolve(events),
    close: () => Promise.resolve(),
  });
};

describe("convertLogs", () => {
  test(`converts each record once, wherever the stream takes over (seed ${TEST_SEED})`, async () => {
    const random = createRandom(TEST_SEED);
    for (let round = 0; round < 200; round += 1) {
      const lengths = Array.from({ length: random.between(1, 3) }, () => random.between(1, 5));
      const places = lengths.flatMap((length, log) =>
        Array.from({ length }, (_, line) => `${log}.log:${line + 1}`),
      );
      const smallLogRecords = random.between(0, places.length + 2);
      const result = await withThresholds({ smallLogRecords }, () =>
        convertLogs(lineByLine(lengths), countingConversion(), collectEvents),
      );
      const held = "ok" in result && result.ok ? result.value.traces : [];
      const events =
        "streamed" in result
          ? result.streamed
          : held.flatMap(({ file, events }) =>
              events.map(({ line, event }) => `${file}:${line} ${Number(event.args?.["n"])}`),
            );
      expect(events).toEqual(places.map((place, index) => `${place} ${index + 1}`));
      expect("streamed" in result).toBe(places.length >= smallLogRecords);
    }
  });

  test("reports the problems of each log", async () => {
    const files = writeFiles({
      "a.log": "step\nbad\n",
      "b.log": "step\n",
      "c.log": "bad\nbad\n",
      "d.log": "",
    });
    expect(await convertLogs(finishedLogs(files), countingConversion())).toMatchObject({
      problems: [
        { code: "CFG073", file: files[0], line: 2 },
        { code: "CFG073", file: files[2], line: 1 },
        { code: "CFG074", file: files[3] },
      ],
    });
  });

  test("gives no runs for logs that were read only in part", async () => {
    const source = finishedLogs(writeFiles({ "a.log": "step\n" }), AbortSignal.abort());
    expect(await convertLogs(source, countingConversion())).toMatchObject({ problems: [{ code: "INC061" }] });
  });
});
