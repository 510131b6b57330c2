const [KIB, MIB] = [1024, 1024 * 1024];

/**
 * Every size from which the tool takes another code path, as `[value, minimum]`. No verdict may depend on a value, so
 * the generated tests lower each down to its minimum, and small inputs take the paths of large ones. A limit past which
 * input is refused, or a report is shortened, does not belong here.
 */
export const THRESHOLD_TABLE = {
  // Files

  /** The bytes that are read or decompressed at once. A smaller file is read synchronously. */
  chunkBytes: [256 * KIB, 16],
  /** The bytes that are read at once when a log has grown. */
  blockBytes: [MIB, 16],
  /** The input that is read while the spec is loading. */
  prefetchBytes: [MIB, 0],

  // Tables of events

  /** The size of a block of columns. */
  tableBlockBytes: [256 * KIB, 1],
  /** The size of all blocks that stay in memory. Further ones go to a temporary file. */
  tableMemoryBytes: [32 * MIB, 0],
  /** The events that become objects together when a table is read in order. */
  tableSliceEvents: [500, 1],

  // Streaming and the journal

  /**
   * The logs of an input with fewer entries stay in memory, so that many logs can share a search. It is also the monitor's
   * number of steps per turn.
   */
  smallLogRecords: [20_000, 0],
  /** The text whose records are in memory together. With more, V8 moves them to the old generation of its heap. */
  sliceBytes: [16 * KIB, 1],
  /** The text of growing logs that is read ahead while the consumer is busy. */
  queuedBytes: [MIB, 1],
  /** The mapped records that are counted together, so that the counts of their runs stay in the processor's cache. */
  countedRecords: [10_000, 1],
  /** The memory from which the journal's entries are cut. */
  entryPoolBytes: [64 * KIB, 1],
  /** The records of the journal that stay in memory. Older ones go to its files. */
  journalBufferBytes: [4 * MIB, 64],
  /** The entries that are passed on together when a log is split again from the journal. */
  journalBatchEntries: [1000, 1],
  /** From this number of records on, a sequential run is searched without building it in memory. */
  longRunRecords: [50_000, 0],
  /** The records and the runs that are rebuilt from the journal together. A longer run is a group of its own. */
  groupRecords: [20_000, 1],
  groupRuns: [2000, 1],
  /** Up to this many rejected runs are each searched. Of more runs with the same rejection, only one is. */
  searchedRejections: [20, 0],
  /** Up to this number of records, the statistics of conforming runs come from all of them, and not from a sample. */
  fullStatsRecords: [100_000, 0],
  /** The steps after which it is decided whether that sample suffices. */
  statsSampleSteps: [5000, 1],
  /** The distinct outcomes that runs can share. */
  sharedOutcomes: [10_000, 1],

  // The monitor and the window of live checking

  /** The estimated size of the answers that the monitor remembers. */
  answerCacheBytes: [16 * MIB, 3000],
  /** The sets of constants for which the monitor loads a module. Runs with further ones are searched. */
  monitorModules: [64, 0],
  /** The events of one question of the monitor, and the events and characters of one request. */
  questionEvents: [1000, 1],
  requestEvents: [1000, 1],
  requestCharacters: [1_000_000, 1],
  /** The matched events that live checking keeps, in case they must be reordered. */
  windowEvents: [1000, 1],

  // Segments, batches and concurrent TLC runs

  /** The steps of a segment of a trace. The search keeps all states of a segment in memory. */
  segmentEvents: [20_000, 1],
  /** The size of the modules that SANY exports in a resident JVM, for each MiB of its heap. Larger ones get their own JVM. */
  parseBytesPerMiB: [500, 0],
  /** The size of a batch's events for each MiB of TLC's heap. */
  batchBytesPerMiB: [2000, 0],
  /** Less input is not divided among jobs, because starting a second JVM costs more than it saves. */
  minBatchBytes: [400 * KIB, 1],
  /** Larger batches only delay the first verdicts and need more memory. */
  maxBatchBytes: [1.5 * MIB, 1],
  /** The traces with other constants that may wait while a batch is filled. */
  queuedTraces: [500, 0],
  /** TLC never frees a string that it has read, so a TLC run is replaced after requests of this length. */
  sentCharacters: [32 * MIB, 1],
  /** Up to this many values, insertion sort is faster than the built-in sort. */
  insertionSortItems: [16, 0],

  // The search

  /** The moves that the first pass may waste before the reductions start, and the events that a search remembers. */
  firstPassBudget: [2000, 1],
  /** With more combinations of arguments, all silent steps are treated as relevant. */
  silentCombinations: [200, 0],
  /** Of the ticks that follow a logged clock, about one in this many keeps its state. */
  leapTicks: [64, 1],
  /** The moves without progress after which the search looks ahead. */
  lookaheadMoves: [1000, 1],
  /** The operations on shapes that a sweep usually needs for an event at most. Costlier sweeps get smaller budgets. */
  sweepWork: [100_000, 1],
  /** The moves of each ordering heuristic, before the next one has its turn. */
  trialMoves: [20_000, 1],
  /** The successors of a step that are computed at first. The others are computed if the search backtracks to it. */
  firstSuccessors: [32, 1],
  /** From this number of nodes in a cut on, states are compared up to a permutation of interchangeable names. */
  symmetryNodes: [64, 1],
  /** The states and steps that stay cached from one run to the next, in the search and in the monitor. */
  cachedSearchStates: [200_000, 0],
  cachedMonitorStates: [5000, 0],

  // Large sets

  /** From this size on, the set of a choice is reduced instead of being listed, and a fingerprint is updated. */
  largeSetSize: [1000, 1],
  /** From this size on, the set of a quantifier is split into cells. */
  splitSetSize: [256, 2],
  /** A range of cells with more elements is not listed in advance. */
  listedRangeSize: [1000, 0],
  /** After this many values, the small sets of nested quantifiers are also narrowed. */
  quantifierValues: [2000, 1],

  // Model-based testing

  /** The values, states and steps of one part of a graph that Java sends. */
  graphPartSize: [100_000, 1],
  /** The unexplored states in one file of the queue. */
  queueFileStates: [4096, 1],
  /** The unexplored states that stay in memory, for each MiB of the heap. */
  queueStatesPerMiB: [8, 0],
  /** Branches are first looked for in a sample of a graph with this many states. A smaller one is explored as fast. */
  sampledGraphStates: [5000, 0],
  /** The states of a graph for which the driver's requests are sent ahead together. */
  prefetchStates: [64, 1],
  /** The steps of a simulated behaviour that Java generates at once. */
  simulationPartSteps: [500, 1],
  /** The behaviours of a simulation are cached if there are at most this many. More would evict other answers. */
  cachedBehaviours: [100, 0],
} as const;

export type Thresholds = Readonly<Record<keyof typeof THRESHOLD_TABLE, number>>;

/** The values in force. Only tests change them, so read a value where it is used, and not when a module is loaded. */
export const thresholds = Object.fromEntries(
  Object.entries(THRESHOLD_TABLE).map(([name, [value]]) => [name, value]),
) as Thresholds;
