import { isKindName, shapeOf } from "../../../../traces/logs/lineShape.ts";
import { memoizeByIdentity } from "../../../common/collections.ts";
import type { Field } from "./fields.ts";
import type { SpecOutline } from "./specOutline.ts";
import { specWordsOf } from "./table/specWords.ts";

// A proposal is committed, so it has only the shape of a record that may be no step.

const wordsOf = memoizeByIdentity(specWordsOf);

export const shapeFor = (text: string, outline: SpecOutline): string =>
  shapeOf(text, wordsOf(outline).isDeclared);

/** A field that the logger fills with any text. */
const MESSAGE_FIELD = /msg|message|log|body|text|^@/i;

/** Returns what a proposal may show of a value of the field that names the steps. A small number is part of a name. */
export const shownName = (name: string, { path }: Field, outline: SpecOutline): string =>
  isKindName(name) && !MESSAGE_FIELD.test(path.at(-1) ?? "")
    ? name
    : shapeOf(name, (word) => /^\d\d?$/.test(word) || wordsOf(outline).isDeclared(word));
