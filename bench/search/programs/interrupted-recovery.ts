/**
 * A store changes two files under a journal. The bug: its recovery removes the journal before it applies it.
 * The fixed store also stops at a write that fails.
 */

import { defineProgram, type HttpRequest, type Process } from 'troupe/actors';
import { countingClient, hasBug, partsOf } from './shared.ts';

/** Writes that are synced one by one, and the request that waits for them. A write without a text removes its file. */
interface Work {
  readonly writes: readonly (readonly [file: string, text?: string])[];
  readonly request?: HttpRequest;
  readonly body?: string;
}

function work(process: Process<{ isBusy: boolean }, Work>, { writes: [write, ...writes], ...rest }: Work): void {
  process.state.isBusy = write !== undefined;
  if (write !== undefined) {
    const failure = process.writeFile(`/data/${write[0]}`, write[1]);
    if (failure === undefined || hasBug(process)) process.syncFiles({ writes, ...rest });
    else process.exit(1);
  } else if (rest.request !== undefined) process.respond(rest.request, { body: rest.body ?? '' });
}

const changesOf = (text: string) => [['index', text] as const, ['table', text] as const];

export const store = defineProgram<{ isBusy: boolean }, Work>({
  initialState: () => ({ isBusy: false }),
  onStart(process) {
    const journal = process.readFile('/data/journal');
    if (journal === undefined) return;
    const changes = changesOf(journal);
    work(process, { writes: hasBug(process) ? [['journal'], ...changes] : [...changes, ['journal']] });
  },
  onRequest(process, request) {
    if (process.state.isBusy) return process.respond(request, { status: 503 });
    const [, number = ''] = partsOf(request);
    const body = ['index', 'table'].map((file) => process.readFile(`/data/${file}`)).join(' ');
    work(process, { writes: [['journal', number], ...changesOf(number), ['journal']], request, body });
  },
  onSynced: work,
});

export const client = countingClient('store', (body) => {
  const [index, table] = body.split(' ');
  return index !== table && `the index is at ${index}, and the table at ${table}`;
});
