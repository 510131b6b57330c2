import { fromHistory } from "tla-conformance";

export default {
  spec: "MicroOps.tla",
  cfg: "Txn.cfg",
  fromLog: fromHistory({
    txn: ({ input, output }) => {
      // An indeterminate transaction has no results, so only its writes are known.
      const ops = output ?? input.filter(([f]) => f === "w");
      return { action: "Txn", args: { ops: ops.map(([f, k, v]) => ({ f, k, v: v ?? 0 })) } };
    },
  }),
};
