// @module-tag nightly
import { expect, test } from "vitest";
import { NO_LOOKAHEAD } from "../fixtures/runs.ts";
import { applyDeclarations } from "../assemble/applyDeclarations.ts";
import {
  loadFixtureSpec,
  withTempDir,
  validateFixture,
  validateWithSpec,
  createTestSession,
  type Event,
} from "../fixtures/validate.ts";

/** Four books are lent, and then each in turn is returned and lent again. */
const lendingEvents = (log: (lent: readonly number[]) => Event["state"]): readonly Event[] => {
  const books = [1, 2, 3, 4];
  const step = (action: string, lent: readonly number[]): Event => ({
    action,
    state: { count: lent.length, ...log(lent) },
  });
  const returnEvent = (book: number): Event =>
    step(
      "Return",
      books.filter((other) => other !== book),
    );
  return [
    { action: "Open" },
    ...books.map((_, index) => step("Lend", books.slice(0, index + 1))),
    ...[...books, ...books, ...books, ...books].flatMap((book) => [returnEvent(book), step("Lend", books)]),
  ];
};

/** To refute this event, the search has to visit every matching state. */
const IMPOSSIBLE: Event = { action: "Open", state: { count: 9 } };

test("a slow search suggests what to log, and logging it makes the search fast", async () => {
  const looseTrace = { name: "loose", events: [...lendingEvents(() => ({})), IMPOSSIBLE] };
  const { report } = await validateFixture([looseTrace], "Loose", NO_LOOKAHEAD);
  expect(report.verdict).toBe("diverges");
  const [warning, ...others] = report.warnings.filter(({ code }) => code === "INC071");
  expect(others).toEqual([]);
  expect(warning?.line).toBe(3);
  expect(warning?.message).toMatch(/event 2 \(Lend\), .* does not determine lent, the argument book$/);
  expect(warning?.repair).toMatch(/^Log lent and the argument book/);

  const fullyLoggedTrace = {
    name: "logged",
    events: [...lendingEvents((lent) => ({ lent: { "#set": lent } })), IMPOSSIBLE],
  };
  const secondResult = await validateFixture([fullyLoggedTrace], "Loose", NO_LOOKAHEAD);
  expect(secondResult.report.warnings.filter(({ code }) => code === "INC071")).toEqual([]);
});

test("the warning counts and names composed events as they are logged", async () => {
  const takeEvent: Event = { action: "Take", state: { count: 4 } };
  const renewEvent: Event = { action: "Renew", state: { count: 4 } };
  const events = [{ action: "Open" }, takeEvent, ...Array.from({ length: 16 }, () => renewEvent), IMPOSSIBLE];
  const { warnings } = await withTempDir(async (directory) => {
    const compose = new Map([
      ["Take", [{ action: "Lend", args: {}, times: [4, 4] as const }]],
      ["Renew", [{ action: "Return" }, { action: "Lend", args: { book: "title" } }]],
    ]);
    const spec = applyDeclarations(
      await loadFixtureSpec("Loose", directory),
      { silent: [], compose },
      { silentOnCommandLine: false },
    );
    if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
    const session = { ...createTestSession(`${directory}/run`), ...NO_LOOKAHEAD };
    return (await validateWithSpec([{ name: "composed", events }], spec.value, { directory, session }))
      .report;
  });
  const warning = warnings.find(({ code }) => code === "INC071");
  expect(warning?.message).toMatch(
    / states for 18 events; starting at event 2 \(Take\), .* does not determine lent$/,
  );
});
