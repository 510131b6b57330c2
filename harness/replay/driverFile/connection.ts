import type { CommandEnd, CommandStart, Greeting, Posted, Request, Told } from "./commandHost.ts";
import { startThread } from "./thread.ts";

export type Connection = ReturnType<typeof connect>;

/** Starts the thread that talks to the program. */
export const connect = (start: CommandStart) => {
  const { port, worker, receive } = startThread("commandHost", start);
  const gone = new Promise((resolve) => worker.once("exit", resolve));
  const tell = (told: Told): void => port.postMessage(told);
  let [answers, at]: [readonly string[], number] = [[], 0];
  let over: CommandEnd | null = null;
  /** Does not wait for ever: the thread posts either an answer, or the reason why there will be none. */
  const take = (): Posted => {
    const message = receive() as Posted;
    if ("end" in message) over = message.end;
    if ("answers" in message) [answers, at] = [message.answers, 0];
    return message;
  };
  const nextOrEnd = (): string | CommandEnd => {
    while (at >= answers.length) {
      if (over !== null) return over;
      take();
    }
    at += 1;
    return answers[at - 1] ?? "";
  };
  return {
    first: async (signal?: AbortSignal): Promise<Greeting> => {
      const message = await new Promise<Greeting>((resolve) => {
        port.once("message", resolve);
        signal?.addEventListener("abort", () => resolve({ end: INTERRUPTED }), { once: true });
      });
      if ("end" in message) over = message.end;
      return message;
    },
    tell: (requests: readonly Request[]): void => tell(requests),
    /** Waits for the next answer. */
    next: (ended: (end: CommandEnd) => never): string => {
      const answer = nextOrEnd();
      return typeof answer === "string" ? answer : ended(answer);
    },
    /** Skips answers; false if the program ended before that. */
    skip: (count: number): boolean => {
      for (let left = count; left > 0; left -= 1) if (typeof nextOrEnd() !== "string") return false;
      return true;
    },
    /**
     * Drops all requests without an answer; true if the program failed at one of them and was restarted. `isLost`: it is
     * restarted in any case.
     */
    forget: (isLost = false): boolean => {
      tell(isLost ? "restart" : "forget");
      for (;;) {
        const message = take();
        if ("end" in message && message.end.kind === "not started") return true;
        if (!("isFree" in message)) continue;
        [answers, at, over] = [[], 0, null];
        return message.hasFailed;
      }
    },
    end: async (): Promise<void> => {
      worker.ref();
      // A program that has ended cannot be stopped, and its thread may not answer.
      if (over === null) tell("stop");
      else await worker.terminate();
      await gone;
    },
  };
};

const INTERRUPTED: CommandEnd = {
  kind: "not started",
  reason: "interrupted while it started",
  at: null,
  printed: [],
};
