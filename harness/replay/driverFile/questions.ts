import type { Forgetting, Request } from "./commandHost.ts";
import type { Connection } from "./connection.ts";

/**
 * Sends the steps that the engine foresees before it asks for them. After a difference, they go on from a wrong state until
 * the next start: their answers are not read, and a program that fails at them is started again.
 */
export const createQuestions = (host: Connection) => {
  let plan: Iterator<Request> | null = null;
  /** What has been sent, or is about to be; the answers before `next` have been read. */
  let [sent, next]: [readonly Request[], number] = [[], 0];
  /** What the engine has foreseen since it last asked. */
  let hints: (() => Iterator<Request>)[] = [];
  /** What led to the present state. */
  let way: Request[] = [];
  let most = FIRST_AHEAD;
  /** How many answers were of use since it last began to ask ahead. */
  let used = FIRST_AHEAD;
  let isCareful = false;
  /** How the program is to be replaced before it is asked again. */
  let replaced: Forgetting | null = null;

  const more = (): readonly Request[] => {
    const requests: Request[] = [];
    while (plan !== null && requests.length < most) {
      const step = plan.next();
      if (step.done === true) plan = null;
      else requests.push(step.value);
    }
    most = Math.min(MOST_AHEAD, most * 2);
    sent = [...sent.slice(next), ...requests];
    next = 0;
    return requests;
  };
  return {
    foresee: (requests: () => Iterator<Request>, isSure: boolean): void => {
      if (isSure) hints.unshift(requests);
      else if (!isCareful) hints.push(requests);
    },
    /** Asks, if that has not been done; returns how many other answers come first. */
    ask: (request: Request): number => {
      if (replaced !== null) {
        host.forget(replaced);
        [plan, sent, next, replaced] = [null, [], 0, null];
      }
      if (plan !== null && sent.length - next <= most / 2) host.tell(more());
      const begins = request.kind !== "step";
      if (begins) way = [];
      const place = placeOf(request, sent, next);
      if (place >= 0 && host.skip(place - next)) {
        next = place + 1;
        used += 1;
        hints = [];
        return 0;
      }
      const isThere = next === sent.length;
      if (!isThere && host.forget()) isCareful = true;
      const again = isThere || begins ? [] : way;
      plan = planFor(request, hints);
      most = Math.min(FIRST_AHEAD, Math.max(LEAST_AHEAD, used));
      [sent, next, used, hints] = [[], 0, 0, []];
      host.tell([...again, request, ...more()]);
      return again.length;
    },
    /** The program has failed. It is started again when it is asked to begin. */
    lose: (): void => void (replaced = "restart"),
    /** The same for a program that works. The new one gets no steps that were foreseen for the old one. */
    renew: (): void => void ([replaced, hints] = [replaced ?? "renew", []]),
    isLost: (): boolean => replaced === "restart",
    keep: (request: Request): void => void way.push(request),
  };
};

/** Where the answer to this request will be, if it has been sent; -1 if not. */
const placeOf = ({ kind, text }: Request, sent: readonly Request[], next: number): number => {
  if (kind === "step") return sent[next]?.text === text ? next : -1;
  const end = Math.min(sent.length, next + MOST_SKIPPED);
  for (let at = next; at < end; at += 1) if (sent[at]?.kind === kind && sent[at]?.text === text) return at;
  return -1;
};

/** The first plan that begins with this request. */
const planFor = (
  { text }: Request,
  hints: readonly (() => Iterator<Request>)[],
): Iterator<Request> | null => {
  for (const hint of hints) {
    const plan = hint();
    const first = plan.next();
    if (first.done !== true && first.value.text === text) return plan;
  }
  return null;
};

/** How many steps are sent in advance. After a difference only a few: the next difference may be as near. */
const [LEAST_AHEAD, FIRST_AHEAD, MOST_AHEAD] = [2, 32, 4096];

/** Above this number, a new request is faster than skipping answers. */
const MOST_SKIPPED = 200;
