import path from "node:path";

/** Merges the text logs of three workers with a customer's log of invocations and responses. */
export default {
  spec: "Jobs.tla",
  cfg: "Jobs.cfg",
  traces: ["good/*.log"],
  merge: true,
  skew: "unknown",
  maySkip: ["* starts"],
  fromLog: (record, { file, earlier }) => {
    if (typeof record === "object") return fromCustomer(record);
    const w = path.basename(file, ".log");
    const [, what, job] = /(takes|finishes|starts)(?: job (\d+))?/.exec(record) ?? [];
    // A restart implies that the worker crashed.
    if (what === "starts") return earlier.length > 0 && { action: "Crash", args: { w } };
    return what === "takes"
      ? { action: "Take", args: { w, j: Number(job) } }
      : { action: "Finish", args: { w } };
  },
};

const fromCustomer = ({ call, job, answer, began, ended }) =>
  call === "submit"
    ? { action: "Submit", args: { j: job }, began, ended }
    : { action: "Ask", args: { answer: answer && new Set(answer) }, began, ended };
