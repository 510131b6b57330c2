/** Standard output for one reader alone: what the user's code prints goes to standard error meanwhile. */
export const takeStdout = () => {
  const write = process.stdout.write.bind(process.stdout);
  process.stdout.write = process.stderr.write.bind(process.stderr);
  const giveBack = (): void => {
    process.stdout.write = write;
  };
  return { write, giveBack };
};
