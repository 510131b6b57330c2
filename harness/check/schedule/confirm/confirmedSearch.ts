import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import type { Confirmation, Search } from "./confirmation.ts";
import { confirmClocks } from "./confirmClocks.ts";
import { confirmReadings } from "./confirmReading.ts";
import type { MeteredSession } from "../session.ts";
import { validateSources, type RunFinding } from "../validateSources.ts";

/** Returns undefined if no run needs the confirmation. */
type CreateConfirmation = (
  spec: DeclaredSpec,
  session: MeteredSession,
) => Promise<Confirmation | undefined> | Confirmation | undefined;

/** Returns a search whose findings pass through the confirmations in order. */
const confirmedBy =
  (...steps: readonly CreateConfirmation[]): Search =>
  async (sources, spec, session, onDecided) => {
    const confirmations: Confirmation[] = [];
    for (const create of steps) {
      const confirmation = await create(spec, session);
      if (confirmation !== undefined) confirmations.push(confirmation);
    }
    const pass = (decided: RunFinding | undefined, index = 0): void => {
      if (decided === undefined) return;
      const confirmation = confirmations[index];
      if (confirmation === undefined) onDecided({ ...decided, logged: undefined });
      else pass(confirmation.review(decided), index + 1);
    };
    const problems = await validateSources(sources, spec, session, pass);
    const errors = [...problems.errors];
    for (const [index, { finish }] of confirmations.entries()) {
      const result = await finish();
      errors.push(...(result.errors ?? []));
      for (const decided of result.confirmed) pass(decided, index + 1);
    }
    return { ...problems, errors };
  };

// A search that only asks whether runs conform is itself a trial, whose findings are not reported.

const ids: CreateConfirmation = async (spec, session) =>
  spec.declarations.idConstants === undefined || session.reasons === "conforms"
    ? undefined
    : (await import("./ids/confirmIds.ts")).confirmIds(spec, session);

const clocks: CreateConfirmation = (spec, session) => confirmClocks(confirmedBy(ids), spec, session);

const readings: CreateConfirmation = (spec, session) =>
  (session.isLogged ?? session.reasons !== "conforms") ? confirmReadings(spec, session) : undefined;

/**
 * Searches runs, and then tests the guesses on which a finding rests: that a set has only the ids in the events, that
 * the nodes of a file share a clock, and that the records are read in the right order.
 */
export const confirmedSearch: Search = confirmedBy(ids, clocks, readings);
