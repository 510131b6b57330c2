import { cpp } from "./cpp/language.ts";
import { go } from "./go/language.ts";
import { java } from "./java/language.ts";
import { javascript } from "./javascript/language.ts";
import { LANGUAGE_NAMES, type Language } from "./language.ts";
import { python } from "./python/language.ts";
import { rust } from "./rust/language.ts";
import { typescript } from "./typescript/language.ts";

const BY_NAME = { typescript, javascript, go, rust, java, python, cpp };

/** The supported languages. Their names are kept apart, because every command needs them, and this module loads slowly. */
export const LANGUAGES: readonly Language[] = LANGUAGE_NAMES.map((name) => BY_NAME[name]);
