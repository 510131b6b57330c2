import { existsSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";

const sizeOf = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0;

interface OpenStep {
  /** The version of the disk before the step. */
  readonly version: string;
  /** The size of each trace before the step. */
  readonly sizes: readonly number[];
}

/**
 * Keeps the traces of a process consistent with its disk. A process records a step, then writes it to its disk, and
 * then sends its messages. If it is killed before the write has ended, no peer has seen the step, so the step never took
 * effect. Only such a step is removed. Any other difference between the disk and a trace is a bug, and the trace is its
 * evidence.
 */
export class StepJournal {
  readonly #file: string;
  readonly #traces: readonly string[];
  #version: string;
  #isOpen = false;

  /** Undoes an interrupted step. `version` identifies the state that was recovered from the disk. */
  constructor(file: string, traces: readonly string[], version: string) {
    this.#file = file;
    this.#traces = traces;
    this.#version = version;
    const text = existsSync(file) ? readFileSync(file, "utf8") : "";
    // If the journal's line is incomplete, the step was not recorded either.
    const step = text.endsWith("\n") ? (JSON.parse(text) as OpenStep) : undefined;
    if (step?.version === version)
      for (const [index, trace] of traces.entries())
        if (sizeOf(trace) > (step.sizes[index] ?? Infinity)) truncateSync(trace, step.sizes[index]);
    rmSync(file, { force: true });
  }

  /** Call this before a step is recorded, with the version that the disk will have after it. */
  begin(version: string): void {
    if (version === this.#version) return;
    const sizes = this.#traces.map(sizeOf);
    writeFileSync(this.#file, `${JSON.stringify({ version: this.#version, sizes } satisfies OpenStep)}\n`);
    this.#version = version;
    this.#isOpen = true;
  }

  /** Writes the step. A write that throws is no interruption, so its step stays in the traces. */
  end(write?: () => void): void {
    try {
      write?.();
    } finally {
      if (this.#isOpen) rmSync(this.#file);
      this.#isOpen = false;
    }
  }
}
