import { appendFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { recordTrace } from "../../../../traces/record.ts";
import { NOTHING_DECLARED } from "../../../spec/actionContext.ts";
import type { CheckReport } from "../../checkReport.ts";
import { fixtureSpec, inFolder, sessionIn, toolchain } from "../../fixtures/judge.ts";
import { checkReport } from "../../result/judged.ts";
import { judgeLive } from "./live.ts";

/** Writes logs of two people in the workshop, `[who, action]`, while they are judged. */
const live = (steps: readonly (readonly [who: number, action: string])[], wait: (text: string) => boolean) =>
  inFolder(async (folder): Promise<CheckReport> => {
    const spec = await fixtureSpec("Workshop", folder);
    const stop = new AbortController();
    const left = [...steps];
    const files = ["1.log", "2.log"].map((name) => path.join(folder, name));
    const write = (): void => {
      const [who = 0, action = ""] = left.shift() ?? [];
      if (who > 0) appendFileSync(files[who - 1] ?? "", `${who} ${action}\n`);
    };
    write();
    const session = {
      ...sessionIn(path.join(folder, "run")),
      signal: stop.signal,
      progress: (text: string): void => {
        if (left.length > 0) write();
        else if (wait(text)) stop.abort();
      },
    };
    const fromLog = (record: unknown) => {
      const [who, action] = String(record).split(" ");
      return { action, args: { p: Number(who) } };
    };
    const declared = { ...spec, declarations: { ...NOTHING_DECLARED, fromLog } };
    return checkReport(await judgeLive(() => Promise.resolve(files), declared, session));
  });

describe.skipIf(!toolchain.ok)("logs that grow", () => {
  test("conform until somebody stops it", async () => {
    const run = [
      [1, "Take"],
      [2, "Make"],
      [1, "Return"],
      [2, "Take"],
    ] as const;
    const report = await live(run, (text) => text === "4 events fit");
    expect(report).toMatchObject({ verdict: "conforms", errors: [], traces: [{ events: 4, matched: 4 }] });
  }, 120_000);

  test("are refused if a recorder has written calls, whose answers may come too late", () =>
    inFolder(async (folder) => {
      const spec = await fixtureSpec("Workshop", folder);
      const file = path.join(folder, "run.ndjson");
      recordTrace({ spec: "Workshop", file }).begin("Take", { p: 1 });
      const judged = await judgeLive(
        () => Promise.resolve([file]),
        spec,
        sessionIn(path.join(folder, "run")),
      );
      expect(checkReport(judged).errors).toMatchObject([{ code: "TRC067", line: 2 }]);
    }));

  test("diverge at the event that cannot happen, which ends it", async () => {
    const run = [
      [1, "Take"],
      [1, "Make"],
      [2, "Return"],
    ] as const;
    const report = await live(run, () => false);
    expect(report).toMatchObject({
      ...{ verdict: "diverges", errors: [] },
      traces: [{ matched: 2, divergence: { event: 3, line: 1, action: "Return" } }],
    });
    expect(report.traces[0]?.divergence?.file).toMatch(/2\.log$/);
  }, 120_000);
});
