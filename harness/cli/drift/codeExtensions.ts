import path from "node:path";
import { realPath } from "../../common/files.ts";

// Reports copy text from code, so an unknown file is not code: it may hold settings and passwords. Shell scripts are
// missing on purpose, because files such as `env.sh` are the usual place for those.
const EXTENSIONS: ReadonlySet<string> = new Set(
  `c h cc cpp cxx c++ cppm ixx hh hpp hxx h++ ipp tpp tcc inl cu cuh m mm
  js mjs cjs jsx ts mts cts tsx vue svelte coffee elm purs res dart
  java kt scala groovy clj cljs cljc cs fs fsx vb
  go rs zig swift d nim cr odin pony vala adb ads pas f90 f95
  py pyx rb php pl pm lua tcl jl r mojo
  erl hrl ex exs gleam hs lhs ml mli re sml lisp scm rkt dfy lean
  sol vy move cairo v sv vhd vhdl asm`.split(/\s+/),
);

const hasCodeName = (file: string): boolean =>
  !path.basename(file).startsWith(".") && EXTENSIONS.has(path.extname(file).slice(1).toLowerCase());

/** Returns whether a file, and its target if it is a link, has the extension of a programming language and is not hidden. */
export const isInProgrammingLanguage = (file: string): boolean =>
  hasCodeName(file) && hasCodeName(realPath(file));
