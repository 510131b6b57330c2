import { readFileSync } from "node:fs";
import { packageFile } from "../../common/files.ts";
import type { NewFile } from "./projectFiles.ts";
import {
  adaptToInstallation,
  executableName,
  currentInstallation,
  pathInProject,
  type Installation,
} from "../session/installation.ts";

/**
 * Returns the files that configure coding agents. Most agents read `.agents`, and Claude Code reads
 * `.claude`.
 */
export const agentFiles = (installation: Installation = currentInstallation()): readonly NewFile[] => {
  const server = serverCommand(installation);
  const text = adaptToInstallation(
    readFileSync(packageFile("docs", "agents", "SKILL.md"), "utf8"),
    installation,
  );
  return [
    ...[".agents", ".claude"].map((directory) => ({
      file: `${directory}/skills/tla-conformance/SKILL.md`,
      text,
    })),
    {
      file: ".mcp.json",
      text: `${JSON.stringify({ mcpServers: { "tla-conformance": server } }, null, 2)}\n`,
    },
  ];
};

const serverCommand = (installation: Installation) => {
  const { executable, sitePackages } = installation;
  if (executable !== null) {
    // An agent does not activate the project's virtual environment.
    const script = sitePackages === undefined ? null : pathInProject(executable);
    return { command: script ?? executableName(installation, executable), args: ["mcp"] };
  }
  const args = ["tla-conformance", "mcp"];
  // On Windows, npx is a script that only a shell can start.
  return installation.platform === "win32"
    ? { command: "cmd", args: ["/c", "npx", ...args] }
    : { command: "npx", args };
};
