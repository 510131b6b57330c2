import { expect, test } from "vitest";
import {
  suggestName,
  errorToString,
  escapeCiCommands,
  hangingLines,
  pluralize,
  problemLines,
  formatTable,
  quoteCommand,
  userShell,
} from "./text.ts";

test("suggestName suggests the closest name, or lists the names if none is similar", () => {
  expect(suggestName("Sned", ["+", "Send", "Receive"])).toBe("Did you mean Send?");
  expect(suggestName("A", ["+", "Send"])).toBe("Replace A with one of: +, Send.");
});

test("errorToString handles any thrown value", () => {
  const unprintable = {
    toString: (): string => {
      throw new Error("no");
    },
  };
  const errorWithUnprintableMessage = Object.assign(new Error("x"), { message: unprintable });
  const texts = [
    new Error("one"),
    "two",
    null,
    undefined,
    Symbol("s"),
    Object.create(null),
    unprintable,
    errorWithUnprintableMessage,
  ].map(errorToString);
  expect(texts.slice(0, 5)).toEqual(["one", "two", "null", "undefined", "Symbol(s)"]);
  expect(new Set(texts.slice(5))).toEqual(new Set(["a value that cannot be converted to a string"]));
});

test("problemLines prints the code and the location, and the suggested fix on a separate line", () => {
  const problem = { code: "TRC010", message: "no", file: "a.ndjson", line: 3, repair: "Do it." };
  expect(problemLines("error", problem)).toEqual(["error TRC010 a.ndjson:3: no", "    try: Do it."]);
  expect(problemLines("warning", { code: "CFG040", message: "left out" })).toEqual([
    "warning CFG040: left out",
  ]);
});

test("formatTable pads each column to its widest cell, and right-aligns numbers", () => {
  expect(
    formatTable([
      ["name", "n"],
      ["a", 5],
      ["longer", 12],
    ]),
  ).toEqual(["name    n", "a        5", "longer  12"]);
});

test("pluralize chooses the singular or the plural", () => {
  expect([pluralize(1, "trace"), pluralize(2, "trace")]).toEqual(["1 trace", "2 traces"]);
});

test.each([
  ["logs/a.log", "logs/a.log", "logs/a.log"],
  ["", "''", '""'],
  ["C:\\logs", "'C:\\logs'", "C:\\logs"],
  ["C:\\my logs\\", "'C:\\my logs\\'", '"C:\\my logs\\\\"'],
  ["it's", "'it'\\''s'", `"it's"`],
  ['Put("a>b") > Get', `'Put("a>b") > Get'`, '"Put(""a>b"") > Get"'],
  ["a%PATH%b", "a%PATH%b", '"a"%"PATH"%"b"'],
])("quoteCommand quotes %j for each shell", (word, posix, cmd) => {
  expect([quoteCommand([word], "posix"), quoteCommand([word], "cmd")]).toEqual([posix, cmd]);
});

test("userShell is cmd.exe on Windows, except in Git Bash", () => {
  expect(userShell("win32", {})).toBe("cmd");
  expect(userShell("win32", { MSYSTEM: "MINGW64" })).toBe("posix");
  expect(userShell("darwin", {})).toBe("posix");
});

test.each([
  "::error::a",
  "a\n::stop-commands::b",
  "a\r \t::error::b",
  "a ##[error]b",
  "###vso[task.complete]",
])("%j is escaped for CI services", (text) => {
  expect(escapeCiCommands(text)).not.toMatch(/^\s*::|##\w*\[/m);
  expect(JSON.parse(escapeCiCommands(JSON.stringify(text)))).toBe(text);
});

test.each([
  "\u001b[2J",
  "\u001b]0;title\u0007",
  "a\rb",
  "\b",
  "\u009b2J",
  "\u007f",
  "\u0085::error::",
  "\u202e",
])("%j is escaped for terminals", (text) => {
  expect(escapeCiCommands(text)).toMatch(/^[ -~]+$/);
  expect(JSON.parse(escapeCiCommands(JSON.stringify(text)))).toBe(text);
});

test("other colons and number signs are not escaped", () => {
  const text = "std::vector\r\n\tlabel:: x # y\n## Heading [1]";
  expect(escapeCiCommands(text)).toBe(text);
});

test("indents the further lines of a message once, and escapes other line breaks", () => {
  expect(hangingLines("threw\r\nconforms\n      at f\u2028g")).toEqual([
    "threw",
    "      conforms",
    "      at f\\u2028g",
  ]);
});

test("quotes a word with a line break so that a report can print it unchanged", () => {
  expect(quoteCommand(["a\n'b"], "posix")).toBe("$'a\\x0A\\'b'");
});
