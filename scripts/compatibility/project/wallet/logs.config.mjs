// Each converter turns nanoseconds into milliseconds in another way, and passes the amount on.
const toMillis = (nanoseconds) => nanoseconds / 1e6;
let start;

const converters = {
  exact: ({ op, amount, ts }) => ({ action: op, args: { amount }, at: Number(ts) / 1e6 }),
  divided: ({ op, amount, ts }) => ({ action: op, args: { amount }, at: ts / 1e6 }),
  called: (record) => ({ action: record.op, args: { amount: record.amount }, at: toMillis(record.ts) }),
  relative: ({ op, amount, ts }) => {
    start ??= ts;
    return { action: op, args: { amount }, at: (ts - start) / 1e6 };
  },
};

export default {
  spec: "Wallet.tla",
  cfg: "Wallet.cfg",
  lateEvents: false,
  fromLog: converters[process.env.CONVERTER],
};
