/** Three members elect a leader for each term. With the bug, a member saves its term but not its vote. */

import { defineProgram, type Process } from 'troupe/actors';
import { fail, hasBug, load, partsOf, type Reply, save, sendReply } from './shared.ts';

interface MemberState {
  term: number;
  vote: string;
  role: 'follower' | 'candidate' | 'leader';
  /** When it campaigns, or gives up its lead, unless it hears from the others. */
  dueMs: number;
}

type Note = Reply | { readonly asked: 'vote' | 'beat'; readonly term: number } | null;
type Member = Process<MemberState, Note>;

const names = ['member-0', 'member-1', 'member-2'];
const tickMs = 250;

function postpone(process: Member): void {
  process.state.dueMs = process.monotonic() + 2000 * (1 + process.random());
}

function store(process: Member, note: Note): void {
  const { term, vote } = process.state;
  save(process, hasBug(process) ? { term } : { term, vote });
  process.syncFiles(note);
}

function follow(process: Member, term: number): void {
  Object.assign(process.state, { term, vote: '', role: 'follower' });
  save(process, { term });
}

export const member = defineProgram<MemberState, Note>({
  initialState: () => ({ term: 0, vote: '', role: 'follower', dueMs: 0 }),
  onStart(process) {
    load(process);
    postpone(process);
    process.setTimer(tickMs, null);
  },
  onTimer(process) {
    const { state, hostname } = process;
    process.setTimer(tickMs, null);
    if (process.monotonic() >= state.dueMs) {
      Object.assign(state, { term: state.term + 1, vote: hostname, role: 'candidate' });
      postpone(process);
      store(process, null);
    } else if (state.role !== 'follower') {
      const note = { asked: state.role === 'leader' ? 'beat' : 'vote', term: state.term } as const;
      for (const peer of names.filter((name) => name !== hostname))
        process.call(
          { url: `http://${peer}.member:8080/${note.asked}/${note.term}/${hostname}`, timeoutMs: 500 },
          note,
        );
    }
  },
  onRequest(process, request) {
    const { state } = process;
    const [asked, number, from = ''] = partsOf(request);
    const term = Number(number);
    if (asked === 'leads') return process.respond(request, { body: state.role === 'leader' ? `${state.term}` : '' });
    if (term > state.term) follow(process, term);
    if (term < state.term || (asked === 'vote' && !['', from].includes(state.vote)))
      return process.respond(request, { status: 409, body: `${state.term}` });
    postpone(process);
    if (asked === 'vote') {
      state.vote = from;
      return store(process, { request, body: '' });
    }
    if (state.role === 'candidate') state.role = 'follower';
    process.respond(request, { body: '' });
  },
  onSynced(process, note) {
    if (note !== null && 'request' in note) sendReply(process, note);
  },
  onResponse(process, { status, body }, note) {
    const { state } = process;
    if (status === 409 && Number(body) > state.term) follow(process, Number(body));
    if (status !== 200 || note === null || !('asked' in note) || note.term !== state.term) return;
    if (note.asked === 'vote' && state.role === 'candidate') state.role = 'leader';
    if (state.role === 'leader') postpone(process);
  },
});

export const client = defineProgram<{ leaders: Record<string, string> }, string | null>({
  initialState: () => ({ leaders: {} }),
  onStart: (process) => process.setTimer(tickMs, null),
  onTimer(process) {
    for (const name of names) process.call({ url: `http://${name}.member:8080/leads`, timeoutMs: 500 }, name);
    process.setTimer(2 * tickMs, null);
  },
  onResponse(process, { status, body: term }, name) {
    if (status !== 200 || term === '' || name === null) return;
    process.state.leaders[term] ??= name;
    if (process.state.leaders[term] !== name) fail(process, `term ${term} has two leaders`);
  },
});
