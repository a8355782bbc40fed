/** Two-phase commit with presumed abort. The bug: the coordinator keeps its decisions only in memory. */

import { defineProgram, type HttpRequest, type Process } from 'troupe/actors';
import { countingClient, hasBug, load, partsOf, type Reply, save, sendReply, urlOf } from './shared.ts';

type Note = { request: HttpRequest; body?: string } | null;

function commit(process: Process<{ decided: number }, Note>, reply: Reply): void {
  process.call({ url: urlOf('participant', `commit/${partsOf(reply.request)[1]}`), method: 'POST' }, null);
  sendReply(process, reply);
}

export const coordinator = defineProgram<{ decided: number }, Note>({
  initialState: () => ({ decided: 0 }),
  onStart: load,
  onRequest(process, request) {
    const [verb, number] = partsOf(request);
    if (verb === 'post') process.call({ url: urlOf('participant', `prepare/${number}`), method: 'POST' }, { request });
    else process.respond(request, { body: process.state.decided >= Number(number) ? 'commit' : 'abort' });
  },
  onResponse(process, { status, body }, note) {
    if (note === null) return;
    const { request } = note;
    if (status !== 200) return process.respond(request, { status: 503 });
    process.state.decided = Math.max(process.state.decided, Number(partsOf(request)[1]));
    if (hasBug(process)) return commit(process, { request, body });
    save(process, process.state);
    process.syncFiles({ request, body });
  },
  onSynced: (process, note) => commit(process, note as Reply),
});

interface Participant {
  prepared: number;
  isInDoubt: boolean;
  commits: number;
}

function resolve(state: Participant, number: number, outcome: string): void {
  if (!state.isInDoubt || state.prepared !== number) return;
  state.isInDoubt = false;
  if (outcome === 'commit') state.commits++;
}

export const participant = defineProgram<Participant, Reply | number>({
  initialState: () => ({ prepared: 0, isInDoubt: false, commits: 0 }),
  onStart: load,
  onRequest(process, request) {
    const { state } = process;
    const [verb, text] = partsOf(request);
    const number = Number(text);
    if (verb === 'commit') resolve(state, number, verb);
    else if (number > state.prepared && state.isInDoubt) {
      process.call({ url: urlOf('coordinator', `outcome/${state.prepared}`) }, state.prepared);
      return process.respond(request, { status: 409 });
    } else if (number > state.prepared) Object.assign(state, { prepared: number, isInDoubt: true });
    save(process, state);
    process.syncFiles({ request, body: String(state.commits) });
  },
  onResponse(process, { status, body }, number) {
    if (status === 200) resolve(process.state, number as number, body);
  },
  onSynced: (process, reply) => sendReply(process, reply as Reply),
});

export const client = countingClient(
  'coordinator',
  (commits, number) =>
    Number(commits) < number - 1 && `${commits} of ${number - 1} confirmed transactions are committed`,
);
