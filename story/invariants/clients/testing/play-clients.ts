/** Runs the clients against a store in memory, whose calls take random times and can get lost, and judges them. */

import type { BuiltInProcess, WholeCallResult } from '../../../../actors/programs/built-in-program.ts';
import { optionalCalls } from '../../../../actors/programs/clients/calls.ts';
import { checkingClients } from '../../../../actors/programs/clients/clients.ts';
import type { HttpCall } from '../../../../actors/programs/program.ts';
import {
  type AdapterCall,
  type ClientsProgram,
  type DataKind,
  dataKinds,
} from '../../../../protocol/client-history.ts';
import { StoredObjects } from '../../cluster/stored-objects.ts';
import { ClientRuns } from '../client-runs.ts';
import { randomFrom } from './drawn-histories.ts';

/** A correct store. A test changes its data, or replaces one of its calls. */
export class Store {
  registers = new Map<string, string>();
  values: string[] = [];
  readonly calls: Record<string, (call: AdapterCall) => readonly string[] | undefined> = {
    write: ({ key, value }) => void this.registers.set(key, value),
    read: ({ key }) => [this.registers.get(key) ?? []].flat(),
    compareAndSwap: ({ key, old, value }) => {
      const isSame = this.registers.get(key) === old;
      if (isSame) this.registers.set(key, value);
      return [String(isSame)];
    },
    add: ({ value }) => void this.values.push(value),
    members: () => this.values.toSorted(),
    append: ({ value }) => void this.values.push(value),
    entries: () => [...this.values],
    enqueue: ({ value }) => void this.values.push(value),
    dequeue: () => this.values.splice(0, 1),
  };
}

export interface Play {
  readonly kind: DataKind;
  readonly seed?: number;
  readonly store?: Store;
  readonly settings?: ClientsProgram;
  readonly forMs?: number;
  /** The longest way to the store or back, in ms. */
  readonly delayMs?: number;
  /** The share of calls that time out. Half of them take effect, some long afterwards. */
  readonly lossShare?: number;
  /** What happens to the store, by its time. */
  readonly at?: Readonly<Record<number, (store: Store) => void>>;
  /** Returns whether a call takes effect, but is never answered. */
  readonly isUnanswered?: (name: string, nowMs: number) => boolean;
  /** Returns whether a server answers a call with an error, without any effect. */
  readonly isRefused?: (name: string, server: string, nowMs: number) => boolean;
  /** When the first fault is. */
  readonly faultMs?: number;
  /** For how long after the story the clients may go on, until they are served. */
  readonly waitMs?: number;
  readonly objects?: StoredObjects;
}

/** Returns the verdict on the clients, and when the run has ended. */
export function playClients(play: Play) {
  const { kind, seed = 1, settings = {}, forMs = 30_000, delayMs = 2, lossShare = 0, at = {}, isUnanswered } = play;
  const { isRefused, faultMs = Number.POSITIVE_INFINITY, waitMs = 20_000, objects = new StoredObjects() } = play;
  const store = play.store ?? new Store();
  const runs = new ClientRuns(undefined, objects);
  const events: { readonly atMs: number; run(): void }[] = [];
  const printed: string[] = [];
  const random = randomFrom(seed);
  let nowMs = 0;
  const later = (ms: number, run: () => void) => {
    events.splice(events.findLastIndex(({ atMs }) => atMs <= nowMs + ms) + 1, 0, { atMs: nowMs + ms, run });
  };
  const delay = () => 0.01 + random() ** 3 * delayMs;
  const answer = (ms: number, note: unknown, result: Partial<WholeCallResult>) =>
    later(ms, () => checkingClients.onResponse?.(process, { status: 0, body: '', ...result } as WholeCallResult, note));
  const call = ({ url, body, timeoutMs = 0 }: HttpCall, note: unknown) => {
    const name = url.slice(url.lastIndexOf('/') + 1);
    const names = [...Object.values(dataKinds[kind]), ...optionalCalls.filter((one) => one in store.calls)];
    const perform = () => (body === undefined ? names : (store.calls[name]?.(JSON.parse(body)) ?? []));
    if (body !== undefined && isRefused?.(name, JSON.parse(body).server, nowMs))
      answer(delay(), note, { status: 503, body: 'not now' });
    else if (body !== undefined && (random() < lossShare || isUnanswered?.(name, nowMs))) {
      if (isUnanswered !== undefined) later(delay(), perform);
      else if (random() < 0.5) later(random() ** 3 * 3 * timeoutMs, perform);
      answer(timeoutMs, note, { error: 'timeout' });
    } else
      later(delay(), () =>
        answer(delay(), note, {
          status: 200,
          body: perform()
            .map((one) => `${one}\n`)
            .join(''),
        }),
      );
  };
  const log = (_level: string, message: string, fields: Record<string, unknown>) =>
    runs.handleLog('clients', message, fields, nowMs < faultMs);
  const setTimer = (ms: number, note: unknown) => {
    const timer = { at: nowMs + ms, isCleared: false };
    later(ms, () => timer.isCleared || checkingClients.onTimer?.(process, note));
    return timer;
  };
  const process = {
    workload: { clients: { valueBytes: 20, ...settings } },
    actor: { log },
    monotonic: () => nowMs,
    random,
    call,
    setTimer,
    setTimerAt: (atMs: number, note: unknown) => setTimer(atMs - nowMs, note),
    clearTimer: (timer: object) => Object.assign(timer, { isCleared: true }),
    takeOverLog() {},
    log: (line: string) => printed.push(line),
  } as unknown as BuiltInProcess;
  const contradiction = () => runs.runs.get('clients')?.history.contradiction;
  const runUntil = (untilMs: number) => {
    while ((events[0]?.atMs ?? Number.POSITIVE_INFINITY) <= untilMs && contradiction() === undefined) {
      const next = events.shift();
      nowMs = next?.atMs ?? nowMs;
      next?.run();
    }
  };
  for (const [ms, change] of Object.entries(at)) later(Number(ms), () => change(store));
  checkingClients.onStart?.(process);
  for (const { metadata } of objects.of('pods').values()) runs.handlePod(metadata.name);
  runUntil(forMs);
  runs.endStory();
  for (let ms = 1000; ms <= waitMs && (runs.findUnserved() ?? runs.findUntested()) !== undefined; ms += 1000)
    runUntil(forMs + ms);
  return {
    contradiction: contradiction(),
    unserved: runs.findUnserved(),
    untested: runs.findUntested(),
    warnings: runs.findWarnings().map(({ text }) => text),
    evidence: runs.evidence,
    printed,
    endMs: nowMs,
  };
}

/** What a plain pass has. */
export const plainPass = { contradiction: undefined, unserved: undefined, untested: undefined, warnings: [] };
