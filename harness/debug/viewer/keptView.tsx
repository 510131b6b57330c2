import { render, type ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";

let container: HTMLElement | undefined;

/** Where the user was at the last click, which may have been on the link that left the view. */
let place: { readonly hash: string; readonly top: number; readonly focused: Element | null } | undefined;

const savePlace = (): void => {
  place = { hash: location.hash, top: scrollY, focused: document.activeElement };
};

/**
 * Keeps the page's one long view outside the document while another view is shown. The user returns to the same open
 * groups, scroll position and focus.
 */
export const KeptView = ({ children }: { readonly children: ComponentChildren }) => {
  const slot = useRef<HTMLDivElement>(null);
  const view = (container ??= document.createElement("div"));
  useLayoutEffect(() => {
    slot.current?.append(view);
    addEventListener("click", savePlace);
    return () => removeEventListener("click", savePlace);
  }, []);
  useLayoutEffect(() => render(children, view));
  useLayoutEffect(() => {
    if (place === undefined || trimHash(place.hash) !== trimHash(location.hash)) return;
    if (place.focused instanceof HTMLElement) place.focused.focus({ preventScroll: true });
    scrollTo(0, place.top);
  }, []);
  return <div ref={slot} />;
};

const trimHash = (hash: string): string => hash.replace(/^#\/?/u, "");
