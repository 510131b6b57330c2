import { expect, test } from "vitest";
import { fileValueOf } from "./fileValue.ts";

test.each<readonly [string, string, string]>([
  ...["ann", "logs/ann.log", "ann.log.2.gz", "ann.log-20260131", "ann-2026-01-31.txt"].map(
    (file) => ["@file", file, "ann"] as const,
  ),
  ["@file", "zk-1.log", "zk-1"],
  ["@file", "10.0.0.1.log", "10.0.0.1"],
  ["@file:zk-*.log", "zk-12.log.1", "12"],
  ["@file:*/server.log", "run/n1/server.log.gz", "n1"],
  ["@file:run-*.log", "run-2026-01-31.log", "2026-01-31"],
])("%s of %s is %s", (field, file, value) => {
  expect(fileValueOf(field, file)).toBe(value);
});

test.each(["-", "runs/input/stdin.log", "/dev/fd/63"])("%s has no name", (file) => {
  expect(() => fileValueOf("@file", file)).toThrow("not a pipe");
});

test.each(["client.log", "zk-.log", "old-zk-1.log"])("%s does not match zk-*.log", (file) => {
  expect(() => fileValueOf("@file:zk-*.log", file)).toThrow("does not end with");
});
