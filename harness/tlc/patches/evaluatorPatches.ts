import type { BugPatch } from "./patch.ts";

// The patches for wrong answers of TLC's evaluator and its values. README.md argues why each is correct.

const VALUES = "tlc2/value/impl/";
const TOOL = "tlc2/tool/impl/";
const LAZY_FUNCTION = `${VALUES}FcnLambdaValue`;
const FUNCTION_FILTERS = `${VALUES}Conf_FunctionFilters`;

/** Added in December 2026, with the last fix for `f[x]` as a conjunct. */
const CONJUNCTS_FIXED = [
  "tlc2/tool/Specs",
  "getLevel(Ltla2sany/semantic/LevelNode;Ltlc2/util/Context;Z)",
] as const;

/** Added in December 2026, with the last fix for tuples as parameters, and after those for stored values. */
const VALUES_FIXED = [LAZY_FUNCTION, "toLambdaString("] as const;

const conjunctPatch = (method: string, name: string): BugPatch => ({
  issue: 1515,
  alsoFixes: [1532, 798],
  className: `${TOOL}Tool`,
  methods: [method],
  filter: { className: `${TOOL}Conf_Conjuncts`, name, replaces: "call", guard: "needsCorrection" },
  fixedWith: CONJUNCTS_FIXED,
});

const LAZY_CLASSES =
  "FcnLambdaValue SetPredValue SetCapValue SetCupValue SetDiffValue SetOfFcnsValue SetOfRcdsValue SetOfTuplesValue " +
  "SubsetValue UnionValue";

const storagePatch = (name: string): BugPatch => ({
  issue: 1487,
  className: VALUES + name,
  methods: ["write("],
  filter: {
    className: `${VALUES}Conf_StoredValues`,
    objectClass: `${VALUES}Value`,
    name: "writeListed",
    replaces: "call",
    guard: "isLazy",
  },
  fixedWith: VALUES_FIXED,
});

const ENABLED_IN_INSTANCE = `${TOOL}Conf_EnabledInInstance`;

/** Every build has these bugs, and the probe cannot show them all. A build that cannot be patched is refused. */
export const REQUIRED_PATCHES: readonly BugPatch[] = [
  {
    issue: 1521,
    className: `${TOOL}Tool`,
    methods: ["evalApplImpl("],
    filter: {
      className: `${TOOL}Conf_Expressions`,
      name: "evaluate",
      replaces: "call",
      guard: "needsCorrection",
    },
  },
  {
    issue: 899,
    className: "tlc2/util/Context",
    methods: ["branch("],
    filter: { className: ENABLED_IN_INSTANCE, name: "withAliases", replaces: "call", guard: "isInInstance" },
  },
  {
    issue: 725,
    className: LAZY_FUNCTION,
    methods: [`apply(L${VALUES}Value;I)`],
    filter: { className: ENABLED_IN_INSTANCE, name: "keepPrime", replaces: "last argument" },
  },
  {
    issue: 1076,
    className: "tlc2/util/FP64",
    methods: ["Extend(JLjava/lang/String;)"],
    filter: { className: `${VALUES}Conf_WideStrings`, name: "extend", replaces: "call", guard: "always" },
  },
];

export const EVALUATOR_PATCHES: readonly BugPatch[] = [
  conjunctPatch("getInitStatesAppl(", "initialStates"),
  conjunctPatch("getNextStatesApplImpl(", "nextStates"),
  conjunctPatch("enabledApplImpl(", "enabled"),
  {
    issue: "ed8c8f1c6",
    alsoFixes: ["181330706"],
    className: `${VALUES}FcnParams`,
    methods: ["elements()"],
    filter: { className: FUNCTION_FILTERS, name: "listArguments", replaces: "call", guard: "bindsTuples" },
    fixedWith: VALUES_FIXED,
  },
  {
    issue: "d7c99ae43",
    className: `${VALUES}FcnRcdValue`,
    methods: [`takeExcept(L${VALUES}ValueExcept;)`],
    filter: { className: FUNCTION_FILTERS, name: "updateListed", replaces: "call", guard: "isOverInterval" },
    // The fix added no member, so a later change stands for it.
    fixedWith: [`${VALUES}ValueExcept`, `<init>(L${VALUES}ValueExcept;)`],
  },
  ...LAZY_CLASSES.split(" ").map(storagePatch),
  {
    issue: 1500,
    className: `${VALUES}ModelValue`,
    methods: ["write("],
    filter: { className: `${VALUES}Conf_StoredValues`, name: "requireShortIndex", replaces: "last argument" },
    fixedWith: VALUES_FIXED,
  },
  {
    // Only TLC 1.8 has this method.
    issue: 899,
    className: `${VALUES}LazyValue`,
    methods: ["getCachedValue("],
    filter: { className: ENABLED_IN_INSTANCE, name: "noValue", replaces: "call", guard: "hasOtherVariables" },
  },
  ...REQUIRED_PATCHES,
];
