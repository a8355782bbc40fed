/**
 * A follower that has fallen behind fetches a snapshot in parts. The bug: after a restart it continues without knowing
 * which snapshot its first parts are of.
 */

import { defineProgram } from 'troupe/actors';
import { countingClient, hasBug, load, partsOf, save, urlOf } from './shared.ts';

/** How many parts a snapshot has. */
const partCount = 4;
/** How many changes the leader's log keeps. */
const logLength = 4;

/** Its version counts the half seconds of a clock that all pods share, so it needs no file. */
export const leader = defineProgram<{ snapshot: number }>({
  initialState: () => ({ snapshot: 0 }),
  onRequest(process, request) {
    const { state } = process;
    const [verb, number] = partsOf(request);
    const version = Math.floor(process.now() / 500);
    if (verb === 'part' && (number === '0' || state.snapshot === 0)) state.snapshot = version;
    if (verb === 'part') process.respond(request, { body: String(state.snapshot) });
    else if (number !== '0' && version - Number(number) > logLength) process.respond(request, { status: 410 });
    else process.respond(request, { body: String(version) });
  },
});

interface Follower {
  version: number;
  installed: string[];
  /** The parts so far, while it fetches a snapshot. */
  parts: string[] | null;
  snapshot: string | null;
}

export const follower = defineProgram<Follower, null>({
  initialState: () => ({ version: 0, installed: [], parts: null, snapshot: null }),
  onStart(process) {
    load(process);
    process.setTimer(500, null);
  },
  onTimer(process) {
    const { parts, version } = process.state;
    process.call({ url: urlOf('leader', parts === null ? `changes/${version}` : `part/${parts.length}`) }, null);
  },
  onResponse(process, { status, body }) {
    const { state } = process;
    process.setTimer(500, null);
    if (status === 410) Object.assign(state, { parts: [], snapshot: null });
    else if (status !== 200) return;
    else if (state.parts === null) state.version = Number(body);
    else if ((state.snapshot ?? body) !== body) Object.assign(state, { parts: [], snapshot: null });
    else if (state.parts.push(body) < partCount) state.snapshot = body;
    else Object.assign(state, { installed: state.parts, parts: null, version: Number(body) + partCount - 1 });
    save(process, hasBug(process) ? { ...state, snapshot: null } : state);
  },
  onRequest: (process, request) => process.respond(request, { body: process.state.installed.join(' ') }),
});

export const client = countingClient(
  'follower',
  (parts) => new Set(parts.split(' ')).size > 1 && `the follower has parts of the snapshots ${parts}`,
);
