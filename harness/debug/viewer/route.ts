import { useEffect, useState } from "preact/hooks";

/** Parses the URL fragment into a route. Every view of a report has its own link. */
export const parseRoute = (hash: string) => {
  const [page, ...segments] = hash.replace(/^#\/?/, "").split("/").map(decodeSegment);
  const [first = null, second = null, third = null] = segments.map((segment) =>
    /^\d+$/.test(segment) ? Number(segment) : null,
  );
  if (page === "run" && first !== null) return { page, entry: first, event: second } as const;
  if (page === "spec" && first !== null)
    return { page, spec: first, module: segments[1] ?? null, line: third } as const;
  if (page === "compare" && first !== null && second !== null)
    return { page, entry: first, other: second, event: third } as const;
  return { page: "overview", filter: page === "results" ? segments[0] : undefined } as const;
};

const decodeSegment = (segment: string): string => {
  try {
    return decodeURIComponent(segment);
  } catch {
    return "";
  }
};

export const linkTo = (...segments: readonly (string | number)[]): string =>
  `#/${segments.map((segment) => encodeURIComponent(String(segment))).join("/")}`;

/** Navigates without adding a browser history entry, which suits keyboard navigation. */
export const replaceRoute = (link: string): void => {
  history.replaceState(null, "", link);
  announceRoute();
};

const announceRoute = (): boolean => dispatchEvent(new HashChangeEvent("hashchange"));

/**
 * Returns a click handler for a link, which acts once the page shows the link's view. It follows the link itself, because
 * a browser may do that later, and announces nothing if the link leads to the current view.
 */
export const afterNavigation =
  (action: () => void) =>
  (event: MouseEvent & { readonly currentTarget: HTMLAnchorElement }): void => {
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    location.hash = event.currentTarget.hash;
    announceRoute();
    setTimeout(action);
  };

export const useRoute = (): ReturnType<typeof parseRoute> => {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const onHashChange = (): void => setHash(location.hash);
    addEventListener("hashchange", onHashChange);
    return () => removeEventListener("hashchange", onHashChange);
  }, []);
  return parseRoute(hash);
};
