import { expect, test } from "vitest";
import { loadTestSpec } from "../../fixtures/runs.ts";
import { withTempDir } from "../../fixtures/validate.ts";
import { createFootprints } from "./footprint.ts";

const module = String.raw`VARIABLE f
Init == f = <<0, 0>>
Copy(i, j) == f' = [f EXCEPT ![i] = f[j]]
CopyOther(i) == f' = [f EXCEPT ![i] = f[<<2, 1>>[i]]]
Next == \E i, j \in {1, 2} : Copy(i, j) \/ CopyOther(i)`;

test("each event has the cells of its own arguments", { tags: "nightly" }, async () => {
  const footprintOf = createFootprints(await withTempDir((directory) => loadTestSpec(directory, { module })));
  const cells = (action: string, args: Readonly<Record<string, number>>) =>
    Object.fromEntries(footprintOf({ seq: 1, action, args }).map(({ mode, part }) => [mode, part]));
  expect(cells("Copy", { i: 1, j: 2 })).toEqual({ write: "1", read: "2" });
  expect(cells("Copy", { j: 1, i: 2 })).toEqual({ write: "2", read: "1" });
  expect(cells("Copy", { i: 2 })).toEqual({ write: "2", read: null });
  expect(cells("CopyOther", { i: 1 })).toEqual({ write: "1", read: "2" });
});
