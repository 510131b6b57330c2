import { EnvHttpProxyAgent } from "undici";
import { errorCode } from "../../common/files.ts";
import { errorToString } from "../../common/text.ts";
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
 * with the reason, for example if the server does not start to respond within `timeout` milliseconds.
 */
export const httpGet = async (
  url: string,
  timeout: number = SILENCE_MILLISECONDS,
  maxBytes: number = MAX_JAR_BYTES,
): Promise<Download> => {
  const [httpProxy, httpsProxy] = [proxyOf("http_proxy"), proxyOf("https_proxy")];
  const agent = new EnvHttpProxyAgent({
    httpProxy,
    httpsProxy,
    // Many proxies open tunnels only for HTTPS.
    proxyTunnel: false,
    proxyTls: { timeout },
    connectTimeout: timeout,
    bodyTimeout: SILENCE_MILLISECONDS,
    maxResponseSize: maxBytes,
  });
  return followRedirects(agent, new URL(url), timeout)
    .catch((error: unknown) => {
      const reason = reasons(maxBytes)[errorCode(error) ?? ""] ?? (errorToString(error) || errorCode(error));
      const proxy = (/^https:/i.test(url) && httpsProxy) || httpProxy;
      // Only the host is shown, because the URL of a proxy may contain a password.
      throw new Error(proxy === "" ? reason : `${reason} (the proxy is set to ${new URL(proxy).host})`);
    })
    .finally(() => agent.destroy());
};

const reasons = (maxBytes: number): Readonly<Partial<Record<string, string>>> => ({
  UND_ERR_DESTROYED: "the connection timed out",
  UND_ERR_BODY_TIMEOUT: "the download stalled",
  UND_ERR_RES_EXCEEDED_MAX_SIZE: `the file is larger than ${maxBytes} bytes`,
});

/** Like curl, and unlike the library, it accepts `host:port` without a scheme. */
const proxyOf = (variable: string): string => {
  const proxy = process.env[variable] || process.env[variable.toUpperCase()] || "";
  return proxy === "" || proxy.includes("://") ? proxy : `http://${proxy}`;
};

/** The library would also follow a redirect from HTTPS to HTTP. */
const followRedirects = async (agent: EnvHttpProxyAgent, url: URL, timeout: number): Promise<Download> => {
  const redirects: string[] = [];
  for (let current = url; redirects.length <= MAX_REDIRECTS;) {
    // The library's own limits do not cover a proxy that never opens the tunnel.
    const timer = setTimeout(() => void agent.destroy(), timeout);
    const { statusCode, headers, body } = await agent
      .request({ method: "GET", origin: current.origin, path: current.pathname + current.search })
      .finally(() => clearTimeout(timer));
    if (statusCode === 200) return { bytes: Buffer.from(await body.arrayBuffer()), redirects };
    await body.dump();
    if (Math.floor(statusCode / 100) !== 3 || typeof headers["location"] !== "string")
      throw new Error(`the server responded with status ${statusCode}`);
    const next = new URL(headers["location"], current);
    if (next.protocol !== "https:" && next.protocol !== current.protocol)
      throw new Error("the server redirected to an insecure URL");
    redirects.push(next.href);
    current = next;
  }
  throw new Error("the server redirected too often");
};
