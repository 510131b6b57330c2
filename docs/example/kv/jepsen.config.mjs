import { fromHistory } from "tla-conformance";

export default {
  spec: "Store.tla",
  cfg: "Store.cfg",
  fromLog: fromHistory({
    write: ({ input: [k, v] }) => ({ action: "Write", args: { k, v } }),
    read: ({ input: [k], output }) => output && { action: "Read", args: { k, v: output[1] ?? 0 } },
  }),
};
