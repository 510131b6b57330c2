import { expect, test } from "vitest";
import { findEncodingHint } from "./encodingHints.ts";

test("explains how to log sets and functions with integer keys, which JSON lacks", () => {
  expect(findEncodingHint({ expected: "{S1}", logged: "<<S1>>" })?.traceHint).toContain('{"#set":[...]}');
  for (const expected of ["(0 :> 3 @@ 1 :> 4)", "<<3, 4>>"])
    expect(findEncodingHint({ expected, logged: '("0" :> 3 @@ "1" :> 4)' })?.traceHint).toContain(
      '{"#map":[[1,...]',
    );
});

test("gives no hint for a different value of the same type", () => {
  expect(findEncodingHint({ expected: "{S1}", logged: "{S2}" })).toBeUndefined();
  expect(findEncodingHint({ expected: "<<S1>>", logged: "<<S2>>" })).toBeUndefined();
  expect(findEncodingHint({ expected: '("0" :> 3)', logged: '("0" :> 4)' })).toBeUndefined();
  expect(findEncodingHint({ expected: "absent", logged: '("0" :> 3)' })).toBeUndefined();
});

test.each([
  ["{a, b}", "<<a, b>>", "a Set"],
  ["{}", "<<>>", "a Set"],
  ["<<a>>", "{a}", "as a list"],
  ["(0 :> 3 @@ 1 :> 4)", "<<3, 4>>", "a Map"],
  ["(a :> 0 @@ b :> 1)", "[a |-> 0, b |-> 1]", "a Map"],
  ["(a :> 0)", '("n-1" :> 0)', "a Map"],
  ["<<3, 4>>", '("1" :> 3 @@ "2" :> 4)', "a Map"],
  ["3", '"3"', "without quotes"],
  ["TRUE", '"true"', "without quotes"],
  ["Nobody", '"nobody"', "model value"],
])("gives a hint if a driver returns %s as %s", (expected, logged, hint) => {
  expect(findEncodingHint({ expected, logged })?.driverHint).toContain(hint);
  expect(findEncodingHint({ expected, logged })?.traceHint).not.toBeUndefined();
});

test.each([
  ["3", "4"],
  ["(a :> 0)", "(a :> 1)"],
  ["[a |-> 0]", "[a |-> 1]"],
  ['"a"', '"b"'],
  ["a", "b"],
  ["absent", "<<1>>"],
  ["<<1>>", "absent"],
  ['([to |-> "a"] :> 1)', "<<>>"],
])("gives no hint if the spec expects %s and a driver returns %s", (expected, logged) => {
  expect(findEncodingHint({ expected, logged })).toBeUndefined();
});

test("gives a hint for a quoted number as a key of #at", () => {
  const missing = { expected: "absent", logged: "TRUE" };
  expect(findEncodingHint({ ...missing, path: 'busy["0"]' })?.traceHint).toContain("without quotes");
  expect(findEncodingHint({ ...missing, path: "busy[0]" })).toBeUndefined();
});
