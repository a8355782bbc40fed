/** A store keeps the highest number that it got. The bug: it responds without a sync. */

import { defineProgram } from 'troupe/actors';
import { countingClient, hasBug, load, partsOf, type Reply, save, sendReply } from './shared.ts';

export const store = defineProgram<{ highest: number }, Reply>({
  initialState: () => ({ highest: 0 }),
  onStart: load,
  onRequest(process, request) {
    const { state } = process;
    const reply = { request, body: String(state.highest) };
    state.highest = Math.max(state.highest, Number(partsOf(request)[1]));
    save(process, state);
    if (hasBug(process)) sendReply(process, reply);
    else process.syncFiles(reply);
  },
  onSynced: sendReply,
});

export const client = countingClient(
  'store',
  (highest, number) => Number(highest) < number - 1 && `the store has ${highest}, but confirmed ${number - 1}`,
);
