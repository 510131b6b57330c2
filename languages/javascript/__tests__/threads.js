// Implements Stock.tla, and records RUNS runs of three concurrent tasks.
import { setImmediate } from "node:timers/promises";
import { recordTrace } from "./record.js";

const pause = async (turns) => {
  for (let turn = 0; turn < turns; turn += 1) await setImmediate();
};

for (let run = 0; run < Number(process.env.RUNS); run += 1) {
  const trace = recordTrace({ spec: "Stock", file: `${run}.ndjson` });
  let parcels = 0;
  const work = async (task) => {
    for (let turn = 0; turn < 20; turn += 1) {
      const brings = (task + Math.floor(turn / (1 + (run % 4)))) % 2 === 0;
      const call = trace.begin(brings ? "Bring" : "Take");
      await pause((run + turn * task) % 3);
      const isDone = parcels !== (brings ? 3 : 0);
      if (isDone) parcels += brings ? 1 : -1;
      await pause((run * turn + task) % 5);
      if (isDone) call.end();
      else call.hadNoEffect();
    }
  };
  await Promise.all([0, 1, 2].map(work));
  trace.close();
}
