// The package's export `tla-conformance/blazingmq`. The build puts it next to copies of the specs.
import { fileURLToPath } from "node:url";
import type { SystemConfig } from "tla-conformance";
import config from "./logs.ts";

type BrokerProject = SystemConfig & { readonly name: string };

const packagedFile = (file: string): string => fileURLToPath(new URL(file, import.meta.url));

/**
 * The projects `broker/election` and `broker/state`, which validate the logs of BlazingMQ's brokers. Add `traces` or
 * `record` to each, and list them in the `projects` of a config file.
 */
export const brokerProjects: readonly BrokerProject[] = config.projects.map(
  (project) =>
    ({ ...project, spec: packagedFile(project.spec), cfg: packagedFile(project.cfg) }) as BrokerProject,
);
