import { randomUUID } from "node:crypto";
import { readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { OWN_FILE, UNRECORDED } from "./vitestChannel.ts";
import { RECORDING, removeRecordings } from "./vitestRecordings.ts";

test("removeRecordings deletes the files of an earlier test run, and none of the user's", () => {
  const directory = directoryForTest();
  const id = `0a1b2c3d-0001-${randomUUID()}`;
  const generated = [
    ...["_1.ndjson", `_2.ndjson${RECORDING}`, UNRECORDED].map((suffix) => id + suffix),
    `0a1b2c3d-${randomUUID()}${OWN_FILE}`,
    "nodes-0a1b2c3d.trace",
  ];
  const own = [`20260101-1200-${randomUUID()}.ndjson`, "lock.test.ts", "monday_1.ndjson"];
  for (const name of [...generated, ...own]) writeFileSync(path.join(directory, name), "");
  removeRecordings(directory);
  expect(readdirSync(directory).toSorted()).toEqual(own);
});
