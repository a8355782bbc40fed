/** Workers add to a counter while they hold a lease. The bug: their writes have no fencing token. */

import { defineProgram } from 'troupe/actors';
import { fail, hasBug, partsOf } from './shared.ts';

const leaseMs = 3000;

export const worker = defineProgram<object, 'lease' | 'written' | { path: string }>({
  initialState: () => ({}),
  onStart: (process) => process.setTimer(500, 'lease'),
  onTimer(process, note) {
    if (typeof note === 'object') process.call({ url: `http://client:8080/${note.path}`, method: 'POST' }, 'written');
    else process.call({ url: `http://client:8080/lease/${process.hostname}`, method: 'POST' }, 'lease');
  },
  onResponse(process, { status, body }, note) {
    if (note !== 'lease' || status !== 200) return void process.setTimer(900, 'lease');
    const [token, value] = body.split(' ');
    process.setTimer(100, { path: `write/${Number(value) + 1}${hasBug(process) ? '' : `/${token}`}` });
  },
});

/** It grants the lease and keeps the counter. */
export const client = defineProgram({
  initialState: () => ({ holder: '', untilMs: 0, token: 0, value: 0 }),
  onRequest(process, request) {
    const { state } = process;
    const [verb, what = '', token] = partsOf(request);
    if (verb === 'lease') {
      if (state.holder !== what && process.monotonic() < state.untilMs)
        return process.respond(request, { status: 409 });
      Object.assign(state, { holder: what, untilMs: process.monotonic() + leaseMs, token: state.token + 1 });
      return process.respond(request, { body: `${state.token} ${state.value}` });
    }
    if (token !== undefined && Number(token) !== state.token) return process.respond(request, { status: 409 });
    if (Number(what) < state.value) return fail(process, `the counter went from ${state.value} to ${what}`);
    state.value = Number(what);
    process.respond(request);
  },
});
