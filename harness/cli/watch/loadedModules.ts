import { createRequire } from "node:module";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { BroadcastChannel, receiveMessageOnPort, type MessagePort } from "node:worker_threads";
import { registerResolveHook } from "../../spec/load/registerResolveHook.ts";

const CHANNEL = "tla-conformance.imports";

const imported = new Set<string>();
let channel: BroadcastChannel | undefined;

/** Starts to note what this thread imports, because Node does not expose its cache of ES modules. */
export const trackLoadedModules = (): void => {
  channel = new BroadcastChannel(CHANNEL);
  channel.onmessage = (event) => imported.add((event as { readonly data: string }).data);
  channel.unref();
  registerResolveHook(
    (specifier, context, next) => {
      const resolved = next(specifier, context) as { readonly url: string };
      imported.add(resolved.url);
      return resolved;
    },
    `((channel) => async (specifier, context, next) => {
      const resolved = await next(specifier, context);
      channel.postMessage(resolved.url);
      return resolved;
    })(new BroadcastChannel("${CHANNEL}").unref())`,
  );
};

/** Returns the modules outside of packages that this thread has loaded, also by an alias or a computed name. */
export const listLoadedModules = (): readonly string[] => {
  const receive = () => channel && receiveMessageOnPort(channel as unknown as MessagePort);
  for (let received = receive(); received !== undefined; received = receive())
    imported.add(String(received.message));
  const files = [...imported].flatMap((url) => (url.startsWith("file:") ? fileURLToPath(url) : []));
  return [...Object.keys(createRequire(process.execPath).cache), ...files].filter(
    (file) => !file.split(path.sep).includes("node_modules"),
  );
};
