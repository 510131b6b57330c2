import { expect, test } from "vitest";
import { formatDebuggerHelp, parseCommand } from "./terminal.ts";

const names = new Set(["holder", "waiting", "Len", "state"]);
const parse = (line: string) => parseCommand(line, names);

test.each([
  ["", ["where"]],
  ["  next ", ["next"]],
  ["3", ["take", "3"]],
  ["take 3", ["take", "3"]],
  ["take Release(c = c1)", ["take", "Release(c = c1)"]],
  ["goto 12", ["goto", "12"]],
  ["state", ["state", ""]],
  ["state 2", ["state", "2"]],
  ["steps", ["steps", ""]],
  ["steps Next@12", ["steps", "Next@12"]],
  ["set holder = c2", ["set", "holder", "c2"]],
  ["set holder =", ["set", "holder", ""]],
  ["save a b.ndjson", ["save", "a b.ndjson"]],
  ["print next", ["print", "next"]],
  ["quit", ["quit"]],
])("parses %j as a command", (line, command) => {
  expect(parse(line)).toEqual(command);
});

test.each([
  "holder",
  "holder = c1",
  "Len(waiting)",
  "ENABLED Release(c1)",
  "\\A c \\in {1} : c = 1",
  '"text"',
  "1 + 1",
  // The variable `state` has the same name as a command.
  'state = "open"',
])("parses %j as an expression", (line) => {
  expect(parse(line)).toEqual(["print", line]);
});

test.each([
  ["nxt", "Did you mean next?"],
  ["hodler", "Did you mean holder?"],
  ["stpes Release", "Did you mean steps?"],
  ["xylophone", "Type help for a list of commands."],
  ["goto there", "usage: goto N"],
  ["set holder", "usage: set NAME = VALUE"],
  ["take", "usage: take N|STEP"],
])("reports an error for %j", (line, message) => {
  expect(parse(line)).toEqual(["error", expect.stringContaining(message)]);
});

test("the help text has one line per command", () => {
  expect(formatDebuggerHelp()).toHaveLength(17);
});

test("a variable with the name of a command is printed with print", () => {
  const names = new Set(["logs"]);
  expect(["logs", "print logs", "logs[1]"].map((line) => parseCommand(line, names)[0])).toEqual([
    "logs",
    "print",
    "print",
  ]);
});
