import { fromHistory } from "tla-conformance";

export default {
  spec: "Register.tla",
  cfg: "Register.cfg",
  fromLog: fromHistory(
    {
      read: ({ output }) => ({ action: "Read", args: { v: output ?? "None" } }),
      write: ({ input }) => ({ action: "Write", args: { v: input } }),
      cas: ({ input: [old, next] }) => ({ action: "Swap", args: { old, new: next } }),
    },
    { cas: ({ input: [old], error }) => !error && { action: "SwapFails", args: { old } } },
  ),
};
