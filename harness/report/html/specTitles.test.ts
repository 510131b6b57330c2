import { expect, test } from "vitest";
import { chooseSpecTitles } from "./specTitles.ts";

const lock = (file: string, cfg?: string) => ({ name: "Lock", file, cfg });

test.for([
  { specs: [lock("Lock.tla", "a.cfg")], titles: ["Lock"] },
  {
    specs: [lock("Lock.tla", "x/a.cfg"), lock("Lock.tla", "x/b.cfg")],
    titles: ["Lock (a.cfg)", "Lock (b.cfg)"],
  },
  { specs: [lock("x/Lock.tla"), lock("y/Lock.tla")], titles: ["x/Lock.tla", "y/Lock.tla"] },
  {
    specs: [lock("Lock.tla", "x/a.cfg"), lock("Lock.tla", "y/a.cfg")],
    titles: ["Lock (x/a.cfg)", "Lock (y/a.cfg)"],
  },
])("tells specs apart as $titles", ({ specs, titles }) => {
  expect(chooseSpecTitles(specs)).toEqual(titles);
});
