/** Tunes the JIT of Node 20. Later versions do not have its flag. Setting flags at once would slow down module loading. */
export const tuneCompiler = (): void => {
  if (!process.versions.node.startsWith("20.")) return;
  // By default, a command of a few seconds spends a third of its CPU time on the JIT, competing with TLC for the core.
  setFlagsAfter(300, "--interrupt-budget=1000000");
  // A long `run` spreads its time over thousands of functions. It is faster to optimize them early, but cheaply.
  if ((process.argv[2] ?? "run") === "run")
    setFlagsAfter(2000, "--interrupt-budget=132000 --max-inlined-bytecode-size-cumulative=100");
};

const setFlagsAfter = (milliseconds: number, flags: string): void => {
  const setFlags = async () => (await import("node:v8")).setFlagsFromString(flags);
  setTimeout(() => void setFlags(), milliseconds).unref();
};
