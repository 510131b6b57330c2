import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { HttpProxyAgent } from "http-proxy-agent";
import { HttpsProxyAgent } from "https-proxy-agent";
import { getProxyForUrl } from "proxy-from-env";
import { errorCode } from "../../common/files.ts";
import { MAX_JAR_BYTES } from "../jar.ts";

export interface Download {
  readonly bytes: Buffer;
  /** The URLs that the server redirected to, in order. */
  readonly redirects: readonly string[];
}

const MAX_REDIRECTS = 10;
const SILENCE_MILLISECONDS = 30_000;

/**
 * Downloads a file through the proxy that the environment names, which Node's `fetch` would ignore. Rejects
 * with the reason, for example if the server does not start to respond within `connectMilliseconds`.
 */
export const httpGet = async (
  url: string,
  connectMilliseconds: number = SILENCE_MILLISECONDS,
): Promise<Download> => {
  const redirects: string[] = [];
  for (let current = new URL(url); redirects.length <= MAX_REDIRECTS;) {
    const response = await request(current, connectMilliseconds);
    const { statusCode = 0, headers } = response;
    if (statusCode === 200) return { bytes: await readBody(response), redirects };
    response.destroy();
    if (Math.floor(statusCode / 100) !== 3 || headers.location === undefined)
      throw new Error(`the server responded with status ${statusCode}`);
    const next = new URL(headers.location, current);
    if (next.protocol !== "https:" && next.protocol !== current.protocol)
      throw new Error("the server redirected to an insecure URL");
    redirects.push(next.href);
    current = next;
  }
  throw new Error("the server redirected too often");
};

const request = (url: URL, milliseconds: number): Promise<IncomingMessage> => {
  const [client, ProxyAgent] = url.protocol === "https:" ? [https, HttpsProxyAgent] : [http, HttpProxyAgent];
  const proxy = proxyFor(url);
  const controller = new AbortController();
  const { signal } = controller;
  const agent = proxy === undefined ? false : new ProxyAgent(proxy, { signal });
  const timer = setTimeout(() => controller.abort(), milliseconds);
  return new Promise<IncomingMessage>((resolve, reject) => {
    client.get(url, { agent, signal }, resolve).on("error", (error) => {
      const reason = signal.aborted ? "the connection timed out" : error.message || errorCode(error);
      // Only the host is shown, because the URL of a proxy may contain a password.
      reject(
        new Error(
          `${reason ?? "the connection failed"}${proxy === undefined ? "" : ` (proxy: ${proxy.host})`}`,
        ),
      );
    });
  }).finally(() => clearTimeout(timer));
};

const proxyFor = (url: URL): URL | undefined => {
  const proxy = getProxyForUrl(url.href);
  if (proxy === "") return undefined;
  // The library completes `host:port` with the scheme of the request, but such a proxy speaks plain HTTP.
  return new URL(Object.values(process.env).includes(proxy) ? proxy : proxy.replace(/^https:/, "http:"));
};

const readBody = async (response: IncomingMessage): Promise<Buffer> => {
  response.setTimeout(SILENCE_MILLISECONDS, () => response.destroy(new Error("the download stalled")));
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size > MAX_JAR_BYTES) throw new Error(`the file is larger than ${MAX_JAR_BYTES} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
};
