/** Moves the focus to the part of the page that a control has opened, since that control may be gone. */

/** Focuses an element once it is drawn, unless something in it has the focus by then. */
export function focusWhenDrawn(selector: string): void {
  setTimeout(() => {
    const element = document.querySelector<HTMLElement>(selector);
    if (element === null || element.contains(document.activeElement)) return;
    element.tabIndex = -1;
    element.focus({ preventScroll: true });
  });
}
