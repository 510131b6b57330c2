import { describe, expect, it } from "vitest";
import { findMember, publicName, signatureOf, type Member } from "./specSignature.ts";

const member = (name: string, authorName = name, ...spellings: readonly string[]): Member => ({
  name,
  authorName,
  spellings,
  type: { kind: "int" },
});
const MEMBERS = [
  member("count", "count", "lib::count", "main::lib::count"),
  member("A_size", "A::size", "size", "main::A::size"),
  member("B_size", "B::size", "size", "main::B::size"),
  member("Len_1", "Len"),
];

describe("findMember", () => {
  it.each([
    ["count", "count"],
    ["main::lib::count", "count"],
    ["main::A::size", "A_size"],
    ["B_size", "B_size"],
    ["Len", "Len_1"],
    ["size", undefined],
    ["other::count", undefined],
    ["counts", undefined],
  ])("resolves %s to %s", (name, expected) => {
    expect(findMember(MEMBERS, name)?.name).toBe(expected);
  });
});

it("gives drivers the author's name where it is an identifier", () => {
  expect(MEMBERS.map((each) => publicName(each, MEMBERS))).toEqual(["count", "A_size", "B_size", "Len"]);
});

it("gives drivers the bare name of a variable that only a definition shares", () => {
  const load = member("A_load", "A::load");
  expect(publicName(load, [...MEMBERS, load])).toBe("load");
});

describe("the signature of a TLA+ spec", () => {
  const signatureWith = (...parameters: readonly string[]) => {
    const occurrences = [{ name: "sell", args: parameters.map((parameter) => ({ parameter })) }];
    return signatureOf({ modules: {}, model: { rootModule: "shop" }, shape: { occurrences } } as never);
  };

  it("exists only if parameters are numbered", () => expect(signatureWith("item")).toBeNull());

  it("accepts only the module as the qualifier of an action", () => {
    const actions = signatureWith("item_41")?.actions ?? [];
    expect(["shop::sell", "Other::sell"].map((name) => findMember(actions, name)?.name)).toEqual([
      "sell",
      undefined,
    ]);
  });

  it("lets an event omit the number, unless that is ambiguous", () => {
    const parameters = signatureWith("item_41", "n_1", "n_2")?.actions[0]?.parameters ?? [];
    expect(["item", "n"].map((name) => findMember(parameters, name)?.name)).toEqual(["item_41", undefined]);
  });
});
