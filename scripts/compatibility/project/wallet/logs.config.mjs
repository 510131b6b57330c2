// Each converter turns nanoseconds into milliseconds in another way, and passes the amount on.

const converters = {
  exact: ({ op, amount, ts }) => ({ action: op, args: { amount }, at: Number(ts) / 1e6 }),
  divided: ({ op, amount, ts }) => ({ action: op, args: { amount }, at: ts / 1e6 }),
};

export default {
  spec: "Wallet.tla",
  cfg: "Wallet.cfg",
  lateEvents: false,
  fromLog: converters[process.env.CONVERTER],
};
