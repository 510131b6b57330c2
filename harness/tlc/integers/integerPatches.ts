import type { Filter } from "../patches/classFile.ts";
import type { Patch } from "../patches/patch.ts";

// README.md argues why each patch is correct.

const VALUES = "tlc2/value/impl/";
const VALUE = `L${VALUES}Value;`;

const patch = (className: string, method: string, filter: Omit<Filter, "className">): Patch => ({
  className,
  methods: [method],
  filter: { className: `${VALUES}Conf_BigFilters`, ...filter },
});

const intercept = (className: string, method: string, guard: string, name: string): Patch =>
  patch(className, method, { name, replaces: "call", guard });

/** TLC needs all of these patches before it may see an integer outside 32 bits. */
export const INTEGER_PATCHES: readonly Patch[] = [
  intercept(`${VALUES}IntValue`, "compareTo(Ljava/lang/Object;)", "isLarge", "compare"),
  intercept(`${VALUES}IntValue`, "equals(Ljava/lang/Object;)", "isLarge", "areEqual"),
  intercept(`${VALUES}IntervalValue`, `member(${VALUE})`, "isLarge", "contains"),
  intercept(`${VALUES}IntervalValue`, "elements()", "wrapsAround", "elements"),
  intercept(`${VALUES}TupleValue`, `select(${VALUE})`, "isLarge", "select"),
  intercept(`${VALUES}TupleValue`, `apply(${VALUE}I)`, "isLarge", "apply"),
  intercept(`${VALUES}FcnRcdValue`, `select(${VALUE})`, "isLarge", "select"),
  intercept(`${VALUES}FcnRcdValue`, "compareTo(Ljava/lang/Object;)", "needsListedKeys", "compare"),
  intercept(`${VALUES}FcnRcdValue`, "equals(Ljava/lang/Object;)", "needsListedKeys", "areEqual"),
  intercept(`${VALUES}SetOfTuplesValue`, `member(${VALUE})`, "hasLargeKey", "contains"),
  patch(`${VALUES}TupleValue`, "createFrom", { name: "restore", replaces: "result" }),
  patch("tla2sany/parser/SyntaxTreeNode", "getImage()", { name: "inDecimal", replaces: "result" }),
  patch("tla2sany/semantic/NumeralNode", "bigVal()", { name: "hideLargeValue", replaces: "result" }),
  patch("tla2sany/semantic/SemanticNode", "setToolObject(", {
    name: "numeralValue",
    replaces: "last argument",
  }),
  intercept("tlc2/tool/impl/ModelConfig", "parseValue(", "isLongNumeral", "parse"),
];

/** For the class of the module Json. It reads with Gson, or with Jackson in CommunityModules from before 2021. */
export const jsonPatch = (className: string): Patch => ({
  className,
  methods: ["com/google/gson/JsonElement", "com/fasterxml/jackson/databind/JsonNode"].map(
    (type) => `getValue(L${type};)${VALUE}`,
  ),
  filter: { className: `${VALUES}Conf_BigJson`, name: "parse", replaces: "call", guard: "isLarge" },
});

/** For the module Json of TLC 1.8 and that of the CommunityModules. A build need not have either. */
export const JSON_PATCHES: readonly Patch[] = ["tlc2/module/Json", "tlc2/overrides/Json"].map(jsonPatch);

/** Restricts the Java operators of the CommunityModules to the operands for which they are exact. */
export const OVERRIDES_PATCH: Patch = {
  className: "tlc2/tool/impl/SpecProcessor",
  methods: ["processConstantDefns()V"],
  filter: { className: `${VALUES}Conf_BigOverrides`, name: "restrict", replaces: "last argument" },
};

/** The jar entry that tells Conf_BigInt.java that the patches are applied. */
export const INTEGERS_ENTRY = "integers.txt";

/** Matches the names of our classes that give TLC large integers. They use no other class of ours. */
export const INTEGER_CLASSES: RegExp = /^tlc2\/(?:module\/|value\/impl\/Conf_(?:Big|Override))/;

/** Matches those of them that are left out for a build that cannot be patched. */
export const PATCHED_ONLY_CLASSES: RegExp =
  /^tlc2\/(?:module\/(?:Naturals|Integers)|value\/impl\/Conf_BigFilters)\b/;
