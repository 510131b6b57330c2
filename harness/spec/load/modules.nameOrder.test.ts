import { describe, expect, test } from "vitest";
import { nameOrder } from "./modules.ts";

const MODULES: Readonly<Record<string, string>> = {
  Root: `Not a part of the module.
---- MODULE Root ----
EXTENDS Naturals, Messages
\\* a comment with zebra
(* another (* nested with *) yak *)
A == [type |-> "req", data |-> 1, say |-> "a \\" b"]
====`,
  Messages: `B == "type" \\o "last, but"`,
};

describe("the order in which TLC first reads the names of a spec", () => {
  test("is the cfg, then the root module, then its imports, ignoring comments and duplicates", () => {
    const byName = new Map(
      Object.entries(MODULES).map(([name, text]) => [name, { file: "", bytes: Buffer.from(text) }]),
    );
    const order = nameOrder(["S", "m2", "m1", "x y", "A"], { root: "Root", byName }, ["Messages", "Root"]);
    expect(order).toEqual([
      ...["S", "m2", "m1", "x y", "A"],
      ...["MODULE", "Root", "EXTENDS", "Naturals", "Messages", "type", "req", "data", "say"],
      ...["B", "last, but"],
    ]);
  });
});
