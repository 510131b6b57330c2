import { fromHistory } from "tla-conformance";

export default {
  spec: "OneKey.tla",
  cfg: "OneKey.cfg",
  fromLog: fromHistory({
    write: ({ input: [k, v] }) => ({ run: `key ${k}`, action: "Write", args: { v } }),
    read: ({ input: [k], output }) =>
      output && { run: `key ${k}`, action: "Read", args: { v: output[1] ?? 0 } },
    cas: ({ input: [k, [old, next]] }) => ({
      run: `key ${k}`,
      action: "Cas",
      args: { old: old ?? 0, new: next },
    }),
  }),
};
