import path from "node:path";

// A config file may contain secrets, such as the environment of a driver, so reports do not copy its lines.

const configFiles = new Set<string>();

export const registerConfigFile = (file: string): void => {
  configFiles.add(path.resolve(file));
};

/** Returns whether this process has read a file as a config file. */
export const isConfigFile = (file: string): boolean => configFiles.has(path.resolve(file));
