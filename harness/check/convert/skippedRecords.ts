import { parseJson } from "../../../traces/format/parseJson.ts";
import type { LogConverter, SkipListener } from "../../../traces/logs/converters/converter.ts";
import { kindOf } from "../../../traces/logs/recordKinds.ts";
import { storeBlock } from "../../../traces/table/blockStore.ts";
import { createNameFinder } from "../../common/words.ts";
import type { SkippedStep } from "../checkReport.ts";

type SkippedRecord = readonly [line: number, message: string];

/** The number of kinds that are reported for each action. */
const MAX_KINDS = 5;
/** The length of the messages that are stored together. */
const BLOCK_LENGTH = 64 * 1024;
/** Beyond this length of all messages, searching them would take longer than the trials that they comment on. */
const MAX_LENGTH = 64 * 1024 * 1024;

/**
 * Keeps the messages of the records that gave no event, for advice. The counts of a run would not do: they lack rare
 * kinds and the ends of long messages, and a skipped record does not say which run it is from.
 */
export class SkippedRecords {
  /** Null for a file of which some messages are missing. */
  readonly #blocks = new Map<string, (() => { readonly json: string })[] | null>();
  #file = "";
  #latest: SkippedRecord[] = [];
  #latestLength = 0;
  #length = 0;

  /** Returns a converter whose skipped records are kept here. */
  watch(converter: LogConverter): LogConverter {
    return { ...converter, onSkip: this.#add };
  }

  /** Finds the most frequent kinds of messages in some logs that have the name of an action. */
  findSteps(actions: readonly string[], files: readonly string[]): readonly SkippedStep[] {
    this.#endBlock();
    const findActions = createNameFinder(actions);
    const steps = new Map<string, SkippedStep>();
    for (const [file, blocks] of this.#blocks) {
      if (!files.includes(file)) continue;
      if (blocks === null) return [];
      for (const load of blocks)
        for (const [line, message] of parseJson(load().json) as SkippedRecord[])
          for (const action of findActions(message)) {
            const kind = kindOf(message);
            const step = steps.get(`${action} ${kind}`) ?? { action, kind, count: 0, file, line };
            steps.set(`${action} ${kind}`, { ...step, count: step.count + 1 });
          }
    }
    const sorted = [...steps.values()].toSorted((left, right) => right.count - left.count);
    return actions.flatMap((name) => sorted.filter(({ action }) => action === name).slice(0, MAX_KINDS));
  }

  readonly #add: SkipListener = (message, { file, line }) => {
    if (file !== this.#file || this.#latestLength > BLOCK_LENGTH) this.#endBlock();
    this.#file = file;
    this.#length += message.length + 1;
    if (this.#length > MAX_LENGTH) return void this.#blocks.set(file, null);
    this.#latest.push([line, message]);
    this.#latestLength += message.length + 1;
  };

  #endBlock(): void {
    if (this.#latest.length === 0) return;
    if (!this.#blocks.has(this.#file)) this.#blocks.set(this.#file, []);
    const json = JSON.stringify(this.#latest);
    this.#blocks.get(this.#file)?.push(storeBlock({ json, bytes: json.length }));
    this.#latest = [];
    this.#latestLength = 0;
  }
}
