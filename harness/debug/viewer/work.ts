import { useLayoutEffect, useState } from "preact/hooks";
import { parseJson } from "../../../traces/format/parseJson.ts";
import type { EventChange, TakenStep } from "../protocol.ts";

// The debugger keeps the validated traces. The rest of the user's work is kept here, outside the components, so that
// it outlives every view. The session storage of the tab carries it over a reload.

/** The changes at one position of a trace that have not been validated. */
export interface PendingChange extends EventChange {
  readonly steps?: readonly ShownStep[] | undefined;
}

export interface ShownStep extends TakenStep {
  /** The step in the notation of the spec. */
  readonly text: string;
}

/** The outcome of the last save. */
interface SaveOutcome {
  readonly trace: number;
  readonly text: string;
  readonly isError: boolean;
}

interface Work {
  /** By the number of their trace, ordered by position. */
  readonly changes: Readonly<Record<number, readonly PendingChange[] | undefined>>;
  readonly expression: string;
  readonly fileName: string;
  readonly saved?: SaveOutcome | undefined;
  /** The link to the trace and the event that were shown last. */
  readonly link?: string;
  /** Set while a request creates or saves a trace. A change made then would miss that trace. */
  readonly isBusy?: boolean | undefined;
}

const NO_WORK: Work = { changes: {}, expression: "", fileName: "" };

/** A later debugger may get the same port, but never the same path. */
const STORAGE_KEY = location.pathname;

const listeners = new Set<(work: Work) => void>();

let current: Work | undefined;

export const currentWork = (): Work => (current ??= load());

const load = (): Work => {
  try {
    return (parseJson(sessionStorage.getItem(STORAGE_KEY) ?? "null") as Work | null) ?? NO_WORK;
  } catch {
    return NO_WORK;
  }
};

export const updateWork = (update: Partial<Work>): void => {
  current = { ...currentWork(), ...update };
  store(current);
  for (const listener of listeners) listener(current);
};

/** If the storage is full or disabled, the browser asks before a reload loses changes. */
const store = (work: Work): void => {
  removeEventListener("beforeunload", confirmLeaving);
  try {
    sessionStorage.removeItem(STORAGE_KEY);
    sessionStorage.setItem(STORAGE_KEY, JSON.stringify({ ...work, isBusy: undefined }));
  } catch {
    if (Object.values(work.changes).some((changes) => changes?.length))
      addEventListener("beforeunload", confirmLeaving);
  }
};

const confirmLeaving = (event: Event): void => event.preventDefault();

export const useWork = (): Work => {
  const [, setWork] = useState(currentWork);
  useLayoutEffect(() => {
    listeners.add(setWork);
    return () => listeners.delete(setWork);
  }, []);
  return currentWork();
};

export const changesOf = ({ changes }: Work, trace: number): readonly PendingChange[] => changes[trace] ?? [];

export const changeAt = (work: Work, trace: number, position: number): PendingChange =>
  changesOf(work, trace).find((change) => change.position === position) ?? { position };

export const setChanges = (trace: number, changes: readonly PendingChange[]): void =>
  updateWork({ changes: { ...currentWork().changes, [trace]: changes }, saved: undefined });

/** Sets fields of the change at a position. An undefined field undoes that part. */
export const updateChange = (trace: number, update: PendingChange): void => {
  const work = currentWork();
  const others = changesOf(work, trace).filter(({ position }) => position !== update.position);
  const change = { ...changeAt(work, trace, update.position), ...update };
  const isEmpty = Object.values({ ...change, position: undefined }).every((field) => field === undefined);
  setChanges(
    trace,
    isEmpty ? others : [...others, change].toSorted((left, right) => left.position - right.position),
  );
};

export const whileBusy = async (action: () => Promise<void>): Promise<void> => {
  updateWork({ isBusy: true });
  await action().finally(() => updateWork({ isBusy: undefined }));
};
