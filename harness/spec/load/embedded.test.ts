import { expect, it } from "vitest";
import { embeddedParts } from "./embedded.ts";

const FILE = `---- MODULE Top ----
  ---- MODULE Nested ----
  ====
(*
==== *)
====
Some notes.
-------- MODULE Base --------
A == 1
========
---- CONFIG Top ----
INIT Init`;

it.each(["\n", "\r\n"])("finds the outermost modules and keeps their line numbers, with %j", (newline) => {
  const modules = embeddedParts(FILE.replaceAll("\n", newline), "MODULE");
  expect([...modules.keys()]).toEqual(["Top", "Base"]);
  expect(modules.get("Base")?.split(/\r?\n/).slice(6)).toEqual([
    "",
    "-------- MODULE Base --------",
    "A == 1",
    "========",
    "",
  ]);
});

it.each(["", "\n====\nNEXT Other"])("finds a cfg that ends with %j", (ending) => {
  expect(
    embeddedParts(FILE + ending, "CONFIG")
      .get("Top")
      ?.trimEnd(),
  ).toBe(`${"\n".repeat(11)}INIT Init`);
});
