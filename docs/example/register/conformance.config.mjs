import { fromHistory } from "tla-conformance";

export default {
  spec: "Register.tla",
  cfg: "Register.cfg",
  fromLog: fromHistory(
    {
      read: ({ answer }) => ({ action: "Read", args: { v: answer ?? "None" } }),
      write: ({ asked }) => ({ action: "Write", args: { v: asked } }),
      cas: ({ asked: [old, next] }) => ({ action: "Swap", args: { old, new: next } }),
    },
    { cas: ({ asked: [old], error }) => !error && { action: "SwapFails", args: { old } } },
  ),
};
