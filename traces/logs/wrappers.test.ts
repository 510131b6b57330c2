import { expect, test } from "vitest";
import { programLinesOf } from "./wrappers.ts";

const LINE = "04MAY2026_10:00:00.250 (7) INFO a.cpp:1 sent: 1";
const TIME = "2026-05-04T10:00:00.000000000Z";

test.for<readonly [record: unknown, writer: string | undefined]>([
  [LINE, undefined],
  [`${TIME} stderr F ${LINE}`, undefined],
  [`${TIME} ${LINE}`, undefined],
  [`desk-1  | ${LINE}`, "desk-1"],
  [`app_desk_1 | ${TIME} ${LINE}`, "app_desk_1"],
  [`[pod/desk-0/app] 2026-05-04T12:00:00.000000000+02:00 ${LINE}`, "pod/desk-0/app"],
  [`May  4 10:00:00 box desk[7]: ${LINE}`, "box desk[7]"],
  [`<13>May 04 10:00:00.250000 box.local desk: ${LINE}`, "box.local desk"],
  [`2026-05-04T10:00:00+0200 box desk[7]: ${LINE}`, "box desk[7]"],
  [`Mon 2026-05-04 10:00:00 CEST box desk[7]: ${LINE}`, "box desk[7]"],
  [`[   12.250000] box desk[7]: ${LINE}`, "box desk[7]"],
  [`1777888800.250000 box desk[7]: ${LINE}`, "box desk[7]"],
  [`<14>1 2026-05-04T10:00:00Z box desk 7 - [a@1 b="\\]"] ${LINE}`, "box desk 7"],
  [{ log: `\u001b[32m${LINE}\r\n`, stream: "stdout" }, undefined],
  [{ log: `${TIME} stdout F ${LINE}`, kubernetes: { pod_name: "desk-0" } }, "desk-0"],
  [{ MESSAGE: [...Buffer.from(LINE)], _HOSTNAME: "box", _PID: "7" }, "box 7"],
])("finds the program's line in %j", ([record, writer]) => {
  expect([...programLinesOf(record)].at(-1)).toEqual({ text: LINE, writer });
});

test("a line whose own time looks like a wrapper comes first, and other records have no line", () => {
  expect([...programLinesOf(`${TIME} up`)].map(({ text }) => text)).toEqual([`${TIME} up`, "up"]);
  expect([null, 1, { msg: "up" }].flatMap((record) => [...programLinesOf(record)])).toEqual([]);
});
