import * as fc from "fast-check";
import { expect, test } from "vitest";
import { groupRotatedFiles, parseLogParts } from "./rotatedLogs.ts";
import { findMissingFiles, findPossibleHoles } from "./rotationProblems.ts";

const [HOUR, DAY] = [3_600_000, 86_400_000];

/** Replaces Y, M, D, H, W (the ISO year and week) and N in a template. */
const nameOf = (template: string, time: number, number: string): string => {
  const [Y = "", M = "", D = "", H = ""] = new Date(time).toISOString().split(/[-T:]/);
  const thursday = new Date(7 * Math.floor((time / DAY + 3) / 7) * DAY);
  const week = Math.floor((thursday.getTime() - Date.UTC(thursday.getUTCFullYear(), 0)) / DAY / 7) + 1;
  const W = String(thursday.getUTCFullYear() * 100 + week);
  return template.replaceAll(/[YMDHWN]/g, (field) => ({ Y, M, D, H, W, N: number })[field] ?? "");
};

const STEPS = {
  hour: (time: number, count: number): number => time + count * HOUR,
  day: (time: number, count: number): number => time + count * DAY,
  week: (time: number, count: number): number => time + count * 7 * DAY,
  month: (time: number, count: number): number =>
    Date.UTC(new Date(time).getUTCFullYear(), new Date(time).getUTCMonth() + count),
};

/** `first` is the first number of each period, if the names have a counter. */
type Scheme = [template: string, step: keyof typeof STEPS, first?: number | undefined];

/** Returns the files of a complete log, oldest first, each with its position in its period. */
const createLog = ([template, step, first]: Scheme, start: number, sizes: readonly number[]) =>
  sizes.flatMap((size, period) =>
    Array.from({ length: first === undefined ? 1 : size }, (_, position) => {
      const number = String((first ?? 0) + position);
      const serilog = position === 0 ? "" : `_${number.padStart(3, "0")}`;
      const name = nameOf(template, STEPS[step](start, period), template.endsWith(".txt") ? serilog : number);
      return { name, position, isLast: first === undefined || position === size - 1 };
    }),
  );

const problemsOf = (files: readonly string[]): readonly string[] => {
  // Sorted by name, the files are out of order.
  expect(groupRotatedFiles(files.toSorted()).logs).toEqual([files]);
  return [...findMissingFiles(files), ...findPossibleHoles(parseLogParts(files))].map(
    ({ message }) => message,
  );
};

const sizes = fc.array(fc.oneof(fc.integer({ min: 1, max: 3 }), fc.constantFrom(12, 26, 62, 102)), {
  minLength: 3,
  maxLength: 4,
});

test.each<Scheme>([
  ["app.log-YMD", "day"],
  ["app.log-YMD", "week"],
  ["app.log-YMD.gz", "month"],
  ["app.log-W", "week"],
  ["app-Y-M.log", "month"],
  ["Y-M-D-app.log", "day"],
  ["app.log-YMD-H", "hour"],
  ["app-Y-M-DTH-00-00.000.log", "hour"],
  ["app.Y-M-D.N.log", "day", 0],
  ["app.Y-M-D_H.N.log.gz", "hour", 0],
  ["app.log.Y-M-D.N", "day", 0],
  ["app-Y-M-D-N.log", "day", 1],
  ["app-Y-M-D-H-N.log", "hour", 1],
  ["app-Y-M-N.log", "month", 1],
  ["appYMDN.txt", "day", 0],
])("a missing file among %s for each %s is noticed if the names show it", async (template, step, first) => {
  const days = fc.integer({ min: 0, max: 1500 });
  await fc.assert(
    fc.property(days, sizes, fc.nat(), (day, counts, choice) => {
      const log = createLog([template, step, first], Date.UTC(2026, 0, 1 + day, day % 24), counts);
      const names = [...log.map(({ name }) => name), template.endsWith(".txt") ? "app.txt" : "app.log"];
      expect(problemsOf(names)).toEqual([]);
      const edges = log.filter(({ position, isLast }) => position === 0 || isLast);
      for (const dropped of [...edges, ...log.slice(choice % log.length).slice(0, 1)]) {
        const { name, position, isLast } = dropped;
        const rest = names.filter((other) => other !== name);
        const isAtEnd = dropped === log[0] || dropped === log.at(-1);
        // A date may have had one file less. And weeks up to 12 look like months.
        const isHidden =
          (isLast && position > 0) ||
          (template.endsWith("W") && rest.every((other) => !/(1[3-9]|[2-5]\d)$/.test(other)));
        if (!isAtEnd && !isHidden) expect(problemsOf(rest), `without ${name}`).not.toEqual([]);
      }
    }),
    { numRuns: 4 },
  );
});

test.each(["app.log.N", "app.log.N.gz", "app.N.log"])("a missing file among %s is noticed", (template) => {
  const names = [
    ...Array.from({ length: 12 }, (_, index) => nameOf(template, 0, String(12 - index))),
    "app.log",
  ];
  expect(problemsOf(names)).toEqual([]);
  for (const name of names.slice(1, -1))
    expect(problemsOf(names.filter((other) => other !== name))).toHaveLength(1);
});

test.each([
  ["a.2026-05-11.0.log a.2026-05-12.1.log", true],
  ["a.2026-05-11.1.log a.2026-05-12.0.log", true],
  ["a.2026-05-11.5.log a.2026-05-12.0.log", false],
  ["a.2026-05-11.0.log a.2026-05-12.1.log a.2026-05-13.2.log", false],
  ["a.2026-05-11.999.log a.2026-05-11.1000.log a.2026-05-12.0.log", false],
  ["a.2026-05-11.log.1 a.2026-05-11.log a.2026-05-12.log", false],
  ["a.2026-05-11.log.1 a.2026-05-12.log", true],
])("whether a file may be missing from %s", (names, expected) =>
  expect(problemsOf(names.split(" "))).toHaveLength(Number(expected)),
);

test("a process id is no counter", () => {
  expect(groupRotatedFiles(["a.2026-05-11.7.log", "a.2026-05-11.4381.log"]).logs).toHaveLength(2);
});
