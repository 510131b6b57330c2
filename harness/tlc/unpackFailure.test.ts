import os from "node:os";
import path from "node:path";
import { expect, test } from "vitest";
import { withScratch } from "./shutdown.ts";
import { orUnpackFailure } from "./unpackFailure.ts";

const errorIn = (directory: string) => ({
  code: "SPC037",
  file: path.join(directory, "Integers.tla"),
  message: "cannot be parsed",
});

test("blames the temporary directory for an error in a standard module, but not for one in the user's", async () => {
  const unpacked = await withScratch((scratch) => Promise.resolve(errorIn(scratch)));
  expect(orUnpackFailure([unpacked])).toMatchObject([{ code: "TLC003", file: os.tmpdir() }]);
  const own = [errorIn(path.join(os.tmpdir(), "specs")), errorIn("tla-conformance-master")];
  expect(orUnpackFailure(own)).toEqual(own);
});
