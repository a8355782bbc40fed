/** Draws small histories of clients: those of a store that is correct, lags or shows unfinished writes, with some mistakes. */

import {
  type CallCompletion,
  type CallInvocation,
  type CallOutcome,
  type ClientSetup,
  type DataKind,
  dataKinds,
} from '../../../../protocol/client-history.ts';
import { complete, emptyHistory, invoke } from '../history.ts';
import { judgeWholeHistory } from '../whole-history.ts';

export interface DrawnHistory {
  readonly setup: ClientSetup;
  readonly events: readonly (CallInvocation | CallCompletion)[];
}

/** Each kind of data with each relaxation. Those do not apply to a queue. */
export const setups: readonly ClientSetup[] = (Object.keys(dataKinds) as DataKind[]).flatMap((kind) => {
  const strict = { kind, calls: Object.values(dataKinds[kind]), servers: [''], dirtyReads: false, staleForMs: 0 };
  const dirty = { ...strict, dirtyReads: true };
  return kind === 'queue' ? [strict] : [strict, dirty, { ...strict, staleForMs: 2 }, { ...dirty, staleForMs: 2 }];
});

export function describeSetup({ kind, dirtyReads, staleForMs }: ClientSetup): string {
  return [kind, ...(dirtyReads ? ['dirtyReads'] : []), ...(staleForMs > 0 ? ['staleForMs'] : [])].join(' with ');
}

/** Returns a source of numbers from 0 to 1, from Lehmer's generator. */
export function randomFrom(seed: number): () => number {
  let state = (Math.imul(seed, 0x9e37_79b1) >>> 1) % 2_147_483_646 || 1;
  return () => {
    state = (state * 48_271) % 2_147_483_647;
    return state / 2_147_483_647;
  };
}

/** Returns the contradiction that Troupe finds in a history. @throws if it cannot decide */
export function judge(drawn: DrawnHistory) {
  const history = historyOf(drawn);
  const { contradiction = history.contradiction, undecided } = judgeWholeHistory(history);
  if (undecided !== undefined) throw new Error(undecided);
  return contradiction;
}

export function historyOf({ setup, events }: DrawnHistory) {
  const history = emptyHistory(setup);
  for (const event of events) {
    if ('name' in event) invoke(history, event);
    else complete(history, event);
  }
  return history;
}

interface DrawnCall {
  readonly invocation: CallInvocation;
  /** Undefined until it takes effect. */
  outcome?: CallOutcome;
}

/** Draws a history with some number of calls. Many of its events have the same time. */
export function drawHistory(setup: ClientSetup, seed: number, length: number): DrawnHistory {
  const { kind } = setup;
  const random = randomFrom(seed);
  const below = (count: number) => Math.floor(random() * count);
  const clients = 1 + below(5);
  const mistakeShare = (random() * 5) / length;
  const events: (CallInvocation | CallCompletion)[] = [];
  const open = new Map<number, DrawnCall>();
  /** The calls that have failed, and have not taken effect yet. */
  const late: DrawnCall[] = [];
  const states: number[][] = [[]];
  const written: number[] = [];
  const returned: number[] = [];
  let atMs = 0;
  const place = (client: number) => ({ order: events.length, atMs, client });

  const spoil = (values: number[]): number[] => {
    const any = written[below(written.length)] ?? [];
    const others = values.filter((value) => value !== any);
    if (random() < 0.4) return states.at(-1 - below(Math.min(4, states.length))) as number[];
    if (kind === 'register') return [any].flat();
    return random() < 0.4 ? others : others.toSpliced(Math.max(0, others.length - below(3)), 0, ...[any].flat());
  };
  const perform = (call: DrawnCall) => {
    const { value, old } = call.invocation;
    const isMistake = random() < mistakeShare;
    const state = states.at(-1) as number[];
    if (value !== undefined) {
      const isRefused = old !== undefined && old !== state[0] && !isMistake;
      call.outcome = isRefused ? { isRefused } : {};
      const isDropped = isMistake && old === undefined && (kind === 'queue' || random() < 0.3);
      if (!isRefused && !isDropped) states.push(kind === 'register' ? [value] : [...state, value]);
    } else if (kind === 'queue') {
      call.outcome = { seen: state.slice(0, 1) };
      if (!isMistake) states.push(state.slice(1));
    } else call.outcome = { seen: isMistake ? spoil(state) : state };
  };
  const begin = (client: number) => {
    const { write, read } = dataKinds[kind];
    const call = { ...place(client), server: '', key: '' };
    const old = kind === 'register' && random() < 0.6 ? returned.at(-1 - below(2)) : undefined;
    const invocation: CallInvocation =
      random() < 0.5
        ? { ...call, name: read }
        : { ...call, name: write, value: written.push(written.length + 1), ...(old !== undefined && { old }) };
    events.push(invocation);
    open.set(client, { invocation });
  };
  const end = (client: number, outcome: CallOutcome) => {
    events.push({ ...place(client), ...outcome });
    returned.push(...(outcome.seen ?? []));
    open.delete(client);
  };

  for (let begun = 0; begun < length || open.size > 0;) {
    atMs += Number(random() < 0.4);
    const client = 1 + below(clients);
    const call = open.get(client);
    if (random() < 0.1) for (const one of late.splice(below(late.length), 1)) perform(one);
    if (call === undefined) {
      if (begun++ < length) begin(client);
    } else if (random() < Math.min(0.12, 2 / length)) {
      if (call.outcome === undefined) late.push(call);
      end(client, { error: 'timeout' });
    } else if (call.outcome === undefined) perform(call);
    else end(client, call.outcome);
  }
  // The queue is emptied, and then stays so for long enough that a missing item is lost.
  const rest = kind === 'queue' ? [...(states.at(-1) as number[]), ...Array<undefined>(100).fill(undefined)] : [];
  for (const value of rest) {
    atMs += 1300;
    events.push({ ...place(1), server: '', key: '', name: 'dequeue' });
    end(1, { seen: value === undefined ? [] : [value] });
  }
  return { setup, events };
}
