import { findToolchain } from "../../harness/tlc/toolchain.ts";

/** Installs TLC and builds the class archive once, so that the workers do not all do it. */
export const setup = async (): Promise<void> => {
  const toolchain = await findToolchain({ env: process.env });
  if (toolchain.ok) await toolchain.value.classArchive?.ensureBuilt();
};
