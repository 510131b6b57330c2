import { recordTrace } from "tla-conformance/record";

const amount = 2n ** 64n + 1n;
for (const [name, withdrawn] of [["right", amount], ["overdraft", amount + 1n]]) {
  const trace = recordTrace({ spec: "Wallet", file: `traces/${name}.ndjson` });
  trace.step("Deposit", { amount }, { balance: amount });
  trace.step("Withdraw", { amount: withdrawn });
  trace.close();
}
