const INTERVAL_MS = 5000;

/**
 * Returns a function that reports progress at most once every five seconds. The message is built only when it
 * is reported.
 */
export const throttleProgress = (report: (text: string) => void): ((text: () => string) => void) => {
  let lastReportTime = performance.now();
  return (text) => {
    const now = performance.now();
    if (now - lastReportTime < INTERVAL_MS) return;
    lastReportTime = now;
    report(text());
  };
};

/** Reports progress every five seconds, for work that gives no sign of its own. Returns a function that stops it. */
export const repeatProgress = (
  report: ((text: string) => void) | undefined,
  text: () => string,
): (() => void) => {
  const timer = setInterval(() => report?.(text()), INTERVAL_MS).unref();
  return () => clearInterval(timer);
};
