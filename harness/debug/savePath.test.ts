import os from "node:os";
import path from "node:path";
import { expect, test } from "vitest";
import { expandSavePath } from "./savePath.ts";

test.each([
  ["~/t.ndjson", path.join(os.homedir(), "t.ndjson")],
  [" ~/a/t.test.ts ", path.join(os.homedir(), "a", "t.test.ts")],
  ["./~/t.ndjson", "./~/t.ndjson"],
  ["~t.ndjson", "~t.ndjson"],
])("%j is saved as %j", (typed, value) => {
  expect(expandSavePath(typed)).toEqual({ ok: true, value });
});

test.each(["~ann/t.ndjson", "$HOME/t.ndjson", "${HOME}/t.ndjson", String.raw`%TEMP%\t.ndjson`])(
  "%s is refused",
  (typed) => {
    expect(expandSavePath(typed)).toMatchObject({ ok: false, problems: [{ code: "USE063" }] });
  },
);
