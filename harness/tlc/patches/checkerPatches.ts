import type { BugPatch } from "./patch.ts";

const LIVENESS = "tlc2/tool/liveness/";

/** Added in December 2026. It stands for the earlier fixes that added no member. */
const DECEMBER_2026 = ["tlc2/value/impl/FcnLambdaValue", "matchExcepts("] as const;

const STORED_STRINGS = "util/Conf_StoredStrings";

/** The proposed fix for #1076 lets the streams store the length, so that they can choose the encoding. */
const STREAMS_FIXED = ["util/BufferedDataInputStream", "readString()"] as const;

/**
 * The patches for the model checker, the parsers and the PlusCal translator. The builds that have each bug:
 *
 * - All builds: #1076, and #1515 for a function of an instance in a temporal formula.
 * - 2.18, 1.7.4 and older builds of 1.8.0: #802, #1503, #1523 and #1524.
 */
export const CHECKER_PATCHES: readonly BugPatch[] = [
  {
    issue: 1523,
    className: `${LIVENESS}TableauNodePtrTable`,
    methods: ["getLoc(JI)"],
    filter: {
      className: `${LIVENESS}Conf_ComponentLookup`,
      name: "findBucket",
      replaces: "call",
      guard: "always",
    },
    fixedWith: DECEMBER_2026,
  },
  {
    // The upstream fix covers only EXCEPT, so this patch applies to every build.
    issue: 1515,
    className: `${LIVENESS}Liveness`,
    methods: ["astToLiveAppl("],
    filter: {
      className: `${LIVENESS}Conf_TemporalApplications`,
      name: "toPredicate",
      replaces: "call",
      guard: "appliesFunction",
    },
  },
  {
    // The upstream fix rejects escape sequences, so this patch applies to every build.
    issue: 1503,
    className: "tlc2/tool/impl/ModelConfig",
    methods: ["parseValue("],
    filter: {
      className: "tlc2/tool/impl/Conf_CfgStrings",
      name: "decode",
      replaces: "call",
      guard: "hasEscapes",
    },
  },
  {
    issue: 802,
    className: "tla2sany/parser/TLAplusParserTokenManager",
    methods: ["getNextToken()"],
    filter: { className: "tla2sany/parser/Conf_Backticks", name: "rejectOverrun", replaces: "result" },
    fixedWith: DECEMBER_2026,
  },
  {
    issue: 1524,
    className: "pcal/PcalFixIDs",
    methods: ["FixCallGoto("],
    filter: { className: "pcal/Conf_CallGoto", name: "resolveNames", replaces: "call", guard: "always" },
    fixedWith: DECEMBER_2026,
  },
  {
    issue: 1076,
    className: "util/BufferedDataOutputStream",
    methods: ["writeString(Ljava/lang/String;)"],
    filter: { className: STORED_STRINGS, name: "write", replaces: "call", guard: "exceedsAscii" },
    proposedFix: STREAMS_FIXED,
  },
  {
    issue: 1076,
    className: "util/BufferedDataInputStream",
    methods: ["readString(I)"],
    filter: { className: STORED_STRINGS, name: "restore", replaces: "result" },
    proposedFix: STREAMS_FIXED,
  },
];
