export default {
  spec: "Wallet.tla",
  cfg: "Wallet.cfg",
  lateEvents: false,
  fromLog: ({ op, amount, ts }) => ({ id: crypto.randomUUID(), action: op, args: { amount }, at: ts / 1e6 }),
};
