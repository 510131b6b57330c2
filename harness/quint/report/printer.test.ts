import { describe, expect, it } from "vitest";
import { truncateText } from "../../common/text.ts";
import { createShopNotation } from "./fixtures/shop.ts";

const { printer } = createShopNotation();

describe("values", () => {
  it.each([
    ["queue", "<<1, 2>>", "[1, 2]"],
    ["queue", "<<>>", "[]"],
    ["owners", '<<"x", "y">>', 'Map(1 -> "x", 2 -> "y")'],
    ["owners", "<< >>", "Map()"],
    ["owners", '(0 :> "x" @@ 5 :> "y")', 'Map(0 -> "x", 5 -> "y")'],
    ["pair", '<<1, "x">>', '(1, "x")'],
    ["stock", "[a |-> <<1>>, tag |-> <<>>]", 'Map("a" -> [1], "tag" -> [])'],
    ["order", "[ id |-> -1,\n  paid |-> TRUE ]", "{ id: -1, paid: true }"],
    ["last", '[tag |-> "Some", value |-> <<3, "x">>]', 'Some((3, "x"))'],
    ["last", '[tag |-> "None", value |-> <<>>]', "None"],
    ["last", '[tag |-> "Many", value |-> <<>>]', "Many([])"],
    ["seen", "{1, 10, 2}", "Set(1, 2, 10)"],
    ["seen", "1..3", "Set(1, 2, 3)"],
    ["seen", "0..-1", "Set()"],
    ["seen", "1..30", "1.to(30)"],
    ["order", "[paid |-> FALSE, id |-> 1]", "{ id: 1, paid: false }"],
    ["queue.tail()", "<<>>", "[]"],
    ["unknown", '{"<<TRUE>>", "a \\" }"}', 'Set("<<TRUE>>", "a \\" }")'],
  ])("prints %s = %s", (path, text, expected) => {
    expect(printer.value(text, { path, root: path })).toBe(expected);
  });

  it("prints a value of the wrong type by its own form", () => {
    expect(printer.value("{1}", { path: "queue" })).toBe("Set(1)");
    expect(printer.value("[id |-> 1]", { path: "order" })).toBe("{ id: 1 }");
    expect(printer.value('<<"1">>', { path: "queue" })).toBe('["1"]');
    expect(printer.value("absent", { path: "queue" })).toBe("absent");
  });

  it("prefers the type of the action's own parameter", () => {
    expect(printer.value("<<>>", { path: "items", action: "buy" })).toBe("[]");
    expect(printer.value("<<>>", { path: "items", action: "L_tick" })).toBe("Map()");
  });

  it("prints partial values", () => {
    expect(printer.value("[paid |-> not TRUE, ...]", { path: "order" })).toBe("{ paid: not true, ... }");
    expect(printer.value("[2 |-> 7, ...]", { path: "queue" })).toBe("[1: 7, ...]");
  });

  it("leaves no TLA+ syntax in a value that is truncated at any place", () => {
    const text = '{[tag |-> "Some", value |-> <<13, "x y">>], (1 :> TRUE @@ 3 :> FALSE)}';
    for (let length = 1; length < text.length; length += 1)
      expect(printer.sentence(`x = ${truncateText(text, length)} here`), `${length}`).toMatch(
        /^x = Set\((?!.*(?:\|->|<<|:>|@@|TRUE)).*\.\.\. \(\d+ characters\) here$/,
      );
  });
});

describe("paths", () => {
  it.each([
    ["queue[1]", "queue[0]"],
    ["owners[1]", "owners.get(1)"],
    ["pair[2]", "pair._2"],
    ["stock.a[2]", 'stock.get("a")[1]'],
    ['stock["a b"]', 'stock.get("a b")'],
    ["last.value[1]", "last.<payload>._1"],
    ["last.value[3]", "last.Many[2]"],
    ["order.paid", "order.paid"],
    ["order.other", "order.other"],
    ["L_c", "L::c"],
  ])("prints %s as %s", (path, expected) => {
    expect(printer.path({ path })).toBe(expected);
  });

  it("counts from 0 only in lists", () => {
    expect([printer.index(1, { path: "queue" }), printer.index(1, { path: "owners" })]).toEqual([0, 1]);
  });
});

describe("sentences", () => {
  it.each([
    ["L_tick(items = <<>>, on = TRUE)", "L::tick(items = [], on = true)"],
    ["owners = <<>> or queue = <<>> or <<1>>", "owners = Map() or queue = [] or [1]"],
    ["stock.a[1] = 3", 'stock.get("a")[0] = 3'],
    ['"L_c <<1>>" is not in {"a"}', '"L_c <<1>>" is not in Set("a")'],
  ])("rewrites %s", (text, expected) => {
    expect(printer.sentence(text)).toBe(expected);
  });

  it.each([
    "queue[1] > 0 is false",
    "all { seen' = Set(1), order' = { id: 1, paid: true } }",
    "see stock.qnt:3 and logs/L_c.log",
    'Log a set as {"#set":[1]}',
    "{".repeat(1000),
  ])("leaves source text and file names alone: %#", (text) => {
    expect(printer.sentence(text)).toBe(text);
  });
});
