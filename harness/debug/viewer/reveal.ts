import { useLayoutEffect, useRef } from "preact/hooks";

/** The pixels of the details that must be in the window for the user to notice them. */
const MIN_VISIBLE_HEIGHT = 200;

/**
 * Returns a ref for the element that holds the event list and the details, and a function that brings both into view
 * and focuses the list. If a link has named an event, that happens at once.
 */
export const useReveal = (isEventLinked: boolean) => {
  const container = useRef<HTMLDivElement>(null);
  const reveal = (): void => {
    const list = container.current?.querySelector<HTMLElement>(".event-list");
    const panel = container.current?.querySelector(".panel");
    if (!list || !panel) return;
    list.focus({ preventScroll: true });
    const [listBox, { top }] = [list.getBoundingClientRect(), panel.getBoundingClientRect()];
    if (Math.min(listBox.top, top) < 0 || Math.max(listBox.bottom, top + MIN_VISIBLE_HEIGHT) > innerHeight)
      container.current?.scrollIntoView();
  };
  useLayoutEffect(() => {
    if (isEventLinked) reveal();
  }, []);
  return [container, reveal] as const;
};
