import { expect, it } from "vitest";
import { authorNameOf } from "./authoredNames.ts";

it("uses the author's name only if a trace with it is read back as the same name", () => {
  const members = [
    { name: "Append_1", authorName: "Append" },
    { name: "reset", authorName: "reset" },
    { name: "reset_1", authorName: "reset" },
  ];
  expect(["Append_1", "reset_1", "other"].map((name) => authorNameOf(members, name))).toEqual([
    "Append",
    "reset_1",
    "other",
  ]);
});
