import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { rust } from "../../languages/rust/language.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";

const root = directoryForSuite();

const read = (file: string): string => readFileSync(packageFile(file), "utf8");

type Files = Readonly<Record<string, string>>;

const manifest = (tables: string): Files => ({
  "Cargo.toml": `[package]\nname = "my-app"\nedition = "2021"\n${tables}`,
});

/** Returns how the test from `init` gets the client, the copies that `init` adds, and its hints. */
const planOf = (files: Files) => {
  const [directory, previousCwd] = [path.join(mkdtempSync(path.join(root, "p")), "app"), process.cwd()];
  for (const [file, text] of Object.entries({ ...manifest(""), "src/lib.rs": "", ...files })) {
    mkdirSync(path.dirname(path.join(directory, file)), { recursive: true });
    writeFileSync(path.join(directory, file), text);
  }
  process.chdir(directory);
  try {
    const plan = rust.scaffold(null, []);
    return {
      code: plan.values?.["clientInTest"],
      copies: Object.keys(plan.files).filter((file) => plan.files[file] === "src/tla.rs" && !(file in files)),
      hints: plan.program?.hints,
    };
  } finally {
    process.chdir(previousCwd);
  }
};

const CLIENT = read("languages/rust/src/tla.rs");
const USE_CRATE = "use tla_conformance as tla;";
const compiles = (file: string): string => `#[path = "../../${file}"]\nmod tla;`;
const copy = (library: string, file = "src/tla.rs"): Files => ({ "src/lib.rs": library, [file]: CLIENT });
const SIBLING = {
  "../Cargo.toml": "[workspace]",
  "../base/Cargo.toml": '[package]\nname = "my-base"',
  "../base/src/lib.rs": "pub mod tla;",
  "../base/src/tla.rs": CLIENT,
};

test.each<[string, Files, string, string?]>([
  ["a dependency", manifest('[dependencies]\ntla-conformance = { git = "x" }'), USE_CRATE],
  ["a dependency table", manifest('[dev-dependencies.tla-conformance]\ngit = "x"'), USE_CRATE],
  [
    "a platform's dependency",
    manifest("[target.'cfg(unix)'.dependencies]\ntla-conformance.git = 'x'"),
    USE_CRATE,
  ],
  [
    "a renamed dependency",
    manifest('[dependencies]\ntla = { package = "tla-conformance" }'),
    "extern crate tla;",
  ],
  [
    "an optional dependency",
    manifest("[dependencies]\ntla-conformance = { optional = true }"),
    USE_CRATE,
    "[dev-dependencies]",
  ],
  [
    "an inherited dependency",
    {
      ...manifest("[dependencies]\nmy-tla.workspace = true"),
      "../Cargo.toml": '[workspace.dependencies]\nmy-tla = { package = "tla-conformance" }',
    },
    "use my_tla as tla;",
  ],
  [
    "another member's dependency",
    { "../Cargo.toml": "[workspace]", "../Cargo.lock": 'name = "tla-conformance"' },
    USE_CRATE,
    "[dev-dependencies]",
  ],
  ["an exported copy", copy("pub mod tla;"), "use my_app::tla;"],
  [
    "a copy in edition 2015",
    { ...copy("pub mod tla;"), "Cargo.toml": '[package]\nname = "old"' },
    "extern crate old;\nuse old::tla;",
  ],
  ["a copy in mod.rs", copy("pub mod tla;", "src/tla/mod.rs"), "use my_app::tla;"],
  [
    "a nested copy",
    { ...copy("pub mod a;", "src/a/b.rs"), "src/a.rs": "pub mod b;" },
    "use my_app::a::b as tla;",
  ],
  ["a copy with a path", copy('#[path = "../vendor/x.rs"]\npub mod tla;', "vendor/x.rs"), "use my_app::tla;"],
  ["a private copy", copy("pub(crate) mod tla;"), compiles("src/tla.rs"), "make the module public"],
  [
    "a conditional copy",
    copy("#[cfg(test)]\n/// Doc\npub mod tla;"),
    compiles("src/tla.rs"),
    "without a cfg",
  ],
  ["an undeclared copy", copy("/*\npub mod tla;\n*/"), compiles("src/tla.rs")],
  ["a copy among the tests", copy("", "tests/common/tla.rs"), compiles("tests/common/tla.rs")],
  [
    "a dependency's copy",
    { ...SIBLING, ...manifest('[dependencies]\nmy-base.path = "../base"') },
    "use my_base::tla;",
  ],
  ["another member's copy", SIBLING, compiles("../base/src/tla.rs")],
])("init uses %s as the Rust client", (_, files, code, hint = "") => {
  expect(planOf(files)).toEqual({
    code,
    copies: [],
    hints: hint === "" ? [] : [expect.stringContaining(hint)],
  });
});

test.each([
  '[dependencies]\n# tla-conformance = "1"',
  '[dependencies]\ntla-conformance-extra = "1"',
  "[features]\ntla-conformance = []",
])("init copies the Rust client despite %j", (tables) =>
  expect(planOf(manifest(tables)).copies).toEqual(["src/tla.rs"]),
);

test("the crate has the version of the package", () => {
  const { version } = JSON.parse(read("package.json")) as { version: string };
  expect(read("languages/rust/Cargo.toml")).toContain(`\nversion = "${version}"\n`);
});
