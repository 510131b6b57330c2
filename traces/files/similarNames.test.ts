import { expect, it } from "vitest";
import { findSimilarNames } from "./similarNames.ts";

it.each([
  "app.log app1.log app2.log",
  "app.log app_001.log.gz",
  "app.log app.log.old",
  "app.log app.old.log",
  "app.log app.log~",
  "app.log app.log.1000",
  "app.log app-21-12-2026.log",
  "app.log 21-12-2026-app.log",
  "app.log app-2026-Dec-21.log",
  "app.log app.log.Mon",
  "app.log app-2026-12-21T10-00-00.000-manual.log",
  "app.log app-f3a9c2d1.log",
  "app.log app.part2.log",
  "app.log archive/app.log.gz",
  "logs/app.log logs/2026/05/app.log.Mon",
])("finds the current file and its possible predecessors: %s", (names) => {
  const files = names.split(" ");
  expect(findSimilarNames(files)).toEqual([{ files, hasCurrentFile: true }]);
});

it.each([
  "app.1.log app.2.log",
  "app_003.log app_004.log",
  "0.log 1.log",
  "postgresql-Mon.log postgresql-Tue.log",
  "app-31-12-2026.log app-01-01-2027.log",
  "app-2026-W51.log app-2026-W52.log",
  "app_261220-101010.log app_261221-090000.log",
  "app.log.INFO.20261221-101010.1234 app.log.INFO.20261221-111010.5678",
])("finds a series without a current file: %s", (names) => {
  const files = names.split(" ");
  expect(findSimilarNames(files)).toEqual([{ files, hasCurrentFile: false }]);
});

it.each([
  "node-1.log node-2.log",
  "node1.log node10.log",
  "node-01.log node-02.log",
  "10.0.0.1.log 10.0.0.2.log",
  "app.log app-error.log app-monitor.log app-decoder.log",
  "node1-2026-12-21.log node2-2026-12-21.log",
  "n1/app.log n2/app1.log",
  "app.log n2/app.log",
])("leaves other logs alone: %s", (names) => expect(findSimilarNames(names.split(" "))).toEqual([]));
