// It deposits one unit too much if WALLET is "broken".
const excess = process.env.WALLET === "broken" ? 1n : 0n;

export default {
  initial: () => ({ balance: 0n }),
  perform: ({ balance }, { action, args: { amount } }) => {
    if (action === "Deposit") return balance === 0n ? { world: { balance: amount + excess } } : "not empty";
    return amount <= balance ? { world: { balance: balance - amount } } : "too little";
  },
  project: (world) => world,
};
