// @module-tag nightly
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { checkModule, unpatched } from "./fixtures/checkModule.ts";

const root = directoryForSuite();

/** Functions on records, in sorted and in other orders, and applied to their own keys and to equal ones. */
const MODULE = String.raw`
Key(n) == [id |-> (n * 7) % 31]
RECURSIVE Joined(_)
Joined(n) == IF n = 0 THEN <<>> ELSE Joined(n - 1) @@ (Key(n) :> n) @@ (Key(1) :> 0)
Without(f, key) == [k \in DOMAIN f \ {key} |-> f[k]]
Results(f) == <<Without(f, Key(2)), [n \in 1..3 |-> f[Key(n)]], [k \in DOMAIN f |-> [f EXCEPT ![k] = 0][k] + f[k]]>>
ASSUME \A n \in 3..30 : PrintT(ToString(Results(Joined(n))))
VARIABLE x Init == x = 0 Next == x' = x`;

test("a key that is found by its identity has the same image as in TLC without the patches", async () => {
  const expected = await checkModule(root, MODULE, "INIT Init NEXT Next", { toolchain: unpatched() });
  expect(expected.printed).toHaveLength(28);
  expect((await checkModule(root, MODULE, "INIT Init NEXT Next")).printed).toEqual(expected.printed);
});
