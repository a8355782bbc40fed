/** The check of this tab: it runs in workers, and its result stays until the next one. */

import { signal } from '@preact/signals';
import type { CheckRequest, FromCheckWorker } from '../../tab/check/check-messages.ts';
import { readContents } from '../editor/file-reading.ts';

/** What is checked. */
export type CheckedFiles = Omit<CheckRequest, 'parallel'>;

/** The last word of the worker; undefined before a check, and after one that was cancelled. */
export const checkState = signal<FromCheckWorker | { readonly is: 'unloaded' } | undefined>(undefined);
export const checkedFiles = signal<CheckedFiles | undefined>(undefined);

/** Each worker holds several clusters, so more of them need too much memory. */
const workersMax = 6;

let worker: Worker | undefined;
/** Counts the checks that were begun or cancelled, so that a late result is recognised. */
let turn = 0;

/** Ends the check that runs, with all its workers. */
export function cancelCheck(): void {
  turn++;
  worker?.terminate();
  checkState.value = undefined;
}

function beginTurn(): number {
  cancelCheck();
  checkState.value = { is: 'progress', stage: 'reading the manifests', done: 0, total: 0 };
  return turn;
}

/** Checks files that were dropped or chosen. */
export async function checkDropped(dropped: readonly File[]): Promise<void> {
  const own = beginTurn();
  const { contents, tooLarge } = await readContents(dropped).catch(() => ({ contents: {}, tooLarge: [] }));
  if (own !== turn) return;
  const tops = [...new Set(Object.keys(contents).map((path) => path.split('/', 1)[0]))];
  const mistakes = tooLarge.map((file) => ({
    file,
    what: 'is too large for a browser',
    fix: 'leave it out, or run troupe check in a terminal',
  }));
  if (mistakes.length + tops.length === 0)
    mistakes.push({ file: '', what: 'No YAML or JSON file could be read.', fix: 'drop files or folders of manifests' });
  if (mistakes.length > 0) checkState.value = { is: 'refused', mistakes };
  else startCheck({ files: contents, name: tops.length > 3 ? `${tops.length} files` : tops.join(', '), entry: [] });
}

/** Begins a check in place of the one that runs. */
export function startCheck(files: CheckedFiles): void {
  const own = beginTurn();
  checkedFiles.value = files;
  const started = new Worker('check.js', { type: 'module' });
  worker = started;
  const receive = (message: NonNullable<typeof checkState.value>) => {
    if (own !== turn) return;
    if (message.is !== 'progress') cancelCheck();
    checkState.value = message;
  };
  started.onmessage = ({ data }) => receive(data);
  // A script that cannot be loaded has no message.
  started.onerror = ({ message }) => receive(message ? { is: 'crashed', error: message } : { is: 'unloaded' });
  const parallel = Math.min(navigator.hardwareConcurrency || 1, workersMax);
  started.postMessage({ ...files, parallel } satisfies CheckRequest);
}
