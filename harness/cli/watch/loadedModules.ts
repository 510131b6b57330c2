import { Session } from "node:inspector";
import { createRequire } from "node:module";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { isRegularFile, tryOrNull } from "../../common/files.ts";

/** Returns the modules outside of packages that this thread has loaded, also by an alias or a computed name. */
export const listLoadedModules = (): readonly string[] =>
  [...Object.keys(createRequire(process.execPath).cache), ...listParsedFiles()].filter(
    (file) => !file.split(path.sep).includes("node_modules"),
  );

/** Node does not expose its cache of ES modules, but V8 reports every script to a debugger that attaches. */
const listParsedFiles = (): readonly string[] => {
  const urls: string[] = [];
  const session = new Session();
  session.connect();
  session.on("Debugger.scriptParsed", ({ params }) => urls.push(params.url));
  session.post("Debugger.enable");
  session.disconnect();
  return urls.flatMap((url) => tryOrNull(() => fileURLToPath(url)) ?? []).filter(isRegularFile);
};
