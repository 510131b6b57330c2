import { describe, expect, it } from "vitest";
import { parseTlaValue } from "../../spec/values/valueParser.ts";
import { describeClosestMatch, findNearestElement } from "./nearestElement.ts";

const nearestText = (value: string, ...elements: readonly string[]) =>
  findNearestElement(parseTlaValue(value), `{${elements.join(", ")}}`)?.text;
const jobs = Array.from({ length: 20 }, (_, job) => `[job |-> ${job}, tries |-> ${job === 17 ? 1 : 0}]`);

describe("findNearestElement", () => {
  it.each([
    [
      "matches a record by the field values that few other elements share",
      "[job |-> 17, tries |-> 0]",
      jobs,
      "[job |-> 17, tries |-> 1]",
    ],
    ["matches a tuple", '<<"s2", 4, "x">>', ['<<"s1", 9, "x">>', '<<"s2", 4, "y">>'], '<<"s2", 4, "y">>'],
    [
      "matches a sequence with an extra first element",
      "<<1, 2, 3>>",
      ["<<7, 8>>", "<<5, 1, 2, 3>>"],
      "<<5, 1, 2, 3>>",
    ],
    [
      "matches a function",
      "(a :> 1 @@ b :> 2)",
      ["(a :> 3 @@ c :> 2)", "(a :> 1 @@ b :> 4)"],
      "(a :> 1 @@ b :> 4)",
    ],
    [
      "matches a bag",
      '(<<"m">> :> 2 @@ <<"n">> :> 1)',
      ['(<<"k">> :> 2)', '(<<"m">> :> 2)'],
      '(<<"m">> :> 2)',
    ],
    ["matches a set", "{1, 2, 3}", ["{4, 5}", "{1, 2}", "{1, 7, 8}"], "{1, 2}"],
    ["matches a set of sets", "{{1, 2}, {3}}", ["{{5}}", "{{1, 2}, {4}}"], "{{1, 2}, {4}}"],
    [
      "prefers a message of the same type",
      '[type |-> "ack", to |-> 1]',
      ['[type |-> "ask", n |-> 3]', '[type |-> "ack", to |-> 2]'],
      '[to |-> 2, type |-> "ack"]',
    ],
  ])("%s", (_, value, elements, expected) => {
    expect(nearestText(value, ...elements)).toBe(expected);
  });

  it("returns nothing if no element is similar, or if the text is not a set", () => {
    expect(nearestText("5", "1", "2")).toBeUndefined();
    expect(nearestText("<<1, 2, 3>>", "<<7, 8, 9>>")).toBeUndefined();
    expect(findNearestElement(parseTlaValue("5"), "Nat")).toBeNull();
  });
});

it("names the field in which the closest message differs from a partial value", () => {
  const set = '{[n |-> 3, to |-> "ann"], [n |-> 2, to |-> "bob"]}';
  expect(
    describeClosestMatch(
      "m",
      {
        "#at": [
          ["to", "bob"],
          ["n", 3],
        ],
      },
      [set],
      new Set(),
    ),
  ).toBe('the closest is [n |-> 2, to |-> "bob"], where m.n is 2 (the trace has 3)');
});
