/** The process in which a task runs. */
export interface TaskOwner {
  /** Tasks wait until this time, and keep their order. */
  readonly pausedUntil: number;
  readonly run: (callback: () => void) => void;
}

export interface Task {
  /** The virtual time at which the task is due. */
  at: number;
  readonly callback: () => void;
  readonly owner: TaskOwner | undefined;
}

/** Runs callbacks in virtual time. Those that are due together run in the order in which they were scheduled. */
export class Scheduler {
  now = 0;
  readonly #tasks = new Set<Task>();

  after(ms: number, callback: () => void, owner?: TaskOwner): Task {
    const task = { at: this.now + Math.max(0, ms), callback, owner };
    this.#tasks.add(task);
    return task;
  }

  cancel(task: Task): void {
    this.#tasks.delete(task);
  }

  /** Runs the next task. If none is due by the deadline, advances the clock to it and returns false. */
  runNext(deadline: number): boolean {
    let next: Task | undefined;
    let time = deadline;
    for (const task of this.#tasks) {
      const due = Math.max(task.at, task.owner?.pausedUntil ?? 0);
      if (due < time || (due === time && task.at < (next?.at ?? Infinity))) {
        next = task;
        time = due;
      }
    }
    this.now = Math.max(this.now, time);
    if (next === undefined) return false;
    this.#tasks.delete(next);
    if (next.owner === undefined) next.callback();
    else next.owner.run(next.callback);
    return true;
  }
}
