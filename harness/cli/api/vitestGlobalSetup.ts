import type { TestProject } from "vitest/node";
import { PLUGIN_NAME, type PluginApi } from "./vitestChannel.ts";

// Vitest calls `configureVitest` only for the plugins of projects, but it always runs the root config's global setup.

const pluginsOf = ({ vite }: TestProject) => vite.config.plugins.filter(({ name }) => name === PLUGIN_NAME);

/** Tells the plugins of the root config which projects have not inherited them. */
export const setup = async (root: TestProject): Promise<void> => {
  if (root !== root.vitest.getRootProject()) return;
  const names = root.vitest.projects
    // The recorder does not run in a browser.
    .filter((project) => pluginsOf(project).length === 0 && !project.config.browser.enabled)
    .map(({ name }) => name);
  if (names.length > 0)
    for (const { api } of pluginsOf(root)) await (api as PluginApi).reportUnvalidated(names);
};
