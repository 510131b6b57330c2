import { expect, it } from "vitest";
import { parseCfg } from "./cfg.ts";
import { builtin, define, modelOf, number } from "../fixtures/expressionBuilders.ts";
import { findOverriddenDefinitions } from "./loadSpec.ts";

const nat = define("Nat", builtin("$SetEnumerate", number(1)));
const model = {
  ...modelOf({ exported: [nat] }),
  visibleByModule: new Map([
    ["Sequences", [nat.uid]],
    ["Other", []],
  ]),
};

it.each([
  ["Nat <- Few", ["Nat"]],
  ["Nat <- [Sequences]Few", ["Nat"]],
  ["Nat <- [Other]Few", []],
  ["Nat <- [Missing]Few", []],
  ["Int <- [Sequences]Few", []],
])("%s overrides %j, based on the definitions visible in the module", (line, expected) => {
  const cfg = parseCfg("x.cfg", `CONSTANT ${line}`);
  const constants = cfg.ok ? cfg.value.constants : [];
  expect(
    constants.flatMap((constant) => findOverriddenDefinitions(constant, model).map(({ name }) => name)),
  ).toEqual(expected);
});
