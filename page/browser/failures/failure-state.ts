/** Whether the list of failed requests is open. */

import { signal } from '@preact/signals';
import { selection } from '../viewer.ts';

/** What was selected when the list was opened: another selection closes it. */
const openedWith = signal<{ readonly selected: unknown } | undefined>(undefined);

export function showFailures(): void {
  openedWith.value = { selected: selection.value };
}

export function hideFailures(): void {
  openedWith.value = undefined;
}

export function areFailuresShown(): boolean {
  return openedWith.value !== undefined && openedWith.value.selected === selection.value;
}
