import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import type { Language } from "../language.ts";
import { writeTypes } from "./types.ts";

export const rust: Language = {
  name: "rust",
  marks: ["Cargo.toml"],
  types: { endings: ["rs"], write: writeTypes },
  withoutTests: (folder) =>
    isPackage(path.join(folder, "Cargo.toml"))
      ? null
      : "Cargo.toml is a workspace without a package of its own, and only packages have tests",
  obstacle: () =>
    existsSync("Cargo.toml")
      ? null
      : { message: "there is no Cargo.toml", repair: "Run cargo init --lib, and init again." },
  setUp: () => {
    const crate = crateName();
    return {
      files: {
        "src/tla.rs": "src/tla.rs",
        "tests/conformance/driver.rs": "_init/driver.rs",
        "tests/conformance/main.rs": "_init/main.rs",
        "examples/conformance.rs": "_init/example.rs",
      },
      values: { crate },
      program: {
        driver: "tests/conformance/driver.rs",
        command: ["cargo", "run", "--quiet", "--example", "conformance"],
        test: "cargo test",
        hints: hasLibrary()
          ? []
          : [
              "src/lib.rs: write it, with the modules of your program (pub mod NAME;), for tests see only a library.",
              `  src/main.rs then has use ${crate}::NAME; in place of mod NAME;`,
            ],
        workflowStep: "run: rustup toolchain install stable --profile minimal",
      },
    };
  },
};

const manifest = (): string => readFileSync("Cargo.toml", "utf8");

const isPackage = (file: string): boolean => /^\s*\[package\]/m.test(readFileSync(file, "utf8"));

const hasLibrary = (): boolean => existsSync("src/lib.rs") || /^\s*\[lib\]/m.test(manifest());

/** How tests name the library: as `[lib]` says, or else after the package. */
const crateName = (): string => {
  const tables = manifest().split(/^\s*\[/m);
  const nameIn = (table: string): string | undefined =>
    /^\s*name\s*=\s*["']([^"']+)["']/m.exec(tables.find((text) => text.startsWith(`${table}]`)) ?? "")?.[1];
  return nameIn("lib") ?? nameIn("package")?.replaceAll("-", "_") ?? "program";
};
