/** Draws small histories of two registers with watches: those of a correct store, with some mistakes. */

import type {
  CallCompletion,
  CallInvocation,
  CallOutcome,
  RegisterChange,
} from '../../../../protocol/client-history.ts';
import { type DrawnHistory, randomFrom } from './drawn-histories.ts';

/** The calls of a history, of which each is drawn as often as it is listed. */
export interface CallMix {
  readonly names: readonly ('write' | 'delete' | 'read' | 'watch')[];
  readonly staleForMs: number;
}

export const callMixes: readonly CallMix[] = [
  { names: ['write', 'watch'], staleForMs: 0 },
  { names: ['write', 'delete', 'read', 'read'], staleForMs: 0 },
  { names: ['write', 'delete', 'read', 'read'], staleForMs: 2 },
  { names: ['write', 'write', 'delete', 'watch', 'watch'], staleForMs: 0 },
  { names: ['write', 'write', 'delete', 'read', 'watch', 'watch'], staleForMs: 0 },
  { names: ['write', 'write', 'delete', 'read', 'watch', 'watch'], staleForMs: 2 },
];

export function describeMix({ names, staleForMs }: CallMix): string {
  return [...new Set(names), ...(staleForMs > 0 ? ['staleForMs'] : [])].join(', ');
}

interface DrawnCall {
  readonly invocation: CallInvocation;
  /** Undefined until it takes effect. */
  outcome?: CallOutcome;
}

export function drawWatchedHistory({ names, staleForMs }: CallMix, seed: number, length: number): DrawnHistory {
  const random = randomFrom(seed);
  const below = (count: number) => Math.floor(random() * count);
  const clients = 1 + below(4);
  const mistakeShare = (random() * 5) / length;
  const events: (CallInvocation | CallCompletion)[] = [];
  const open = new Map<number, DrawnCall>();
  /** The calls that have failed, and have not taken effect yet. */
  const late: DrawnCall[] = [];
  /** What has happened to the registers, and what their watches are told. */
  const changes: RegisterChange[] = [];
  const log: RegisterChange[] = [];
  let revision = 0;
  let atMs = 0;
  const place = (client: number) => ({ order: events.length, atMs, client });
  const valueAt = (key: string, count: number) => changes.slice(0, count).findLast((one) => one.key === key)?.value;

  const change = (key: string, value: number, isMistake: boolean) => {
    // Stores differ in whether the delete of a missing key is an event.
    if (value === 0 && !valueAt(key, changes.length) && random() < 0.5) return;
    revision += 1 + below(2);
    changes.push({ revision, key, value });
    const last = log.at(-1);
    if (!isMistake) log.push({ revision, key, value });
    else if (last !== undefined && random() < 0.5)
      log.splice(-1, 1, { revision: last.revision, key, value }, { ...last, revision });
  };
  const spoil = (some: RegisterChange[]): RegisterChange[] => {
    const at = below(some.length);
    const any = log[below(log.length)];
    if (any === undefined || random() < 0.5) return some.toSpliced(at, 1);
    const spoilt = [any, { ...any, revision: any.revision + 1 }, { ...any, value: 0 }][below(3)] as RegisterChange;
    return some.toSpliced(at, below(2), spoilt);
  };
  const perform = (call: DrawnCall) => {
    const { name, key, value = 0, revision: from = 0 } = call.invocation;
    const isMistake = random() < mistakeShare;
    call.outcome = {};
    if (name === 'read') {
      const seen = valueAt(key, isMistake ? below(changes.length) : changes.length);
      call.outcome = { seen: seen ? [seen] : [] };
    } else if (name === 'watch') {
      const next = log.filter((one) => one.revision >= from).slice(0, 1 + below(4));
      call.outcome = random() < 0.1 ? { oldest: from + 1 } : { events: isMistake ? spoil(next) : next };
    } else change(key, name === 'delete' ? 0 : value, isMistake);
  };
  const begin = (client: number) => {
    const name = names[below(names.length)] as string;
    const call = { ...place(client), server: '', name, key: `k${below(1.5)}` };
    const invocation =
      name === 'watch'
        ? { ...call, key: '', revision: 1 + below(revision) * below(2) }
        : { ...call, ...(name !== 'read' && { value: events.length + 1 }) };
    events.push(invocation);
    open.set(client, { invocation });
  };
  const end = (client: number, outcome: CallOutcome) => {
    events.push({ ...place(client), ...outcome });
    open.delete(client);
  };

  for (let begun = 0; begun < length || open.size > 0;) {
    atMs += Number(random() < 0.4);
    const client = 1 + below(clients);
    const call = open.get(client);
    if (random() < 0.1) for (const one of late.splice(below(late.length), 1)) perform(one);
    if (call === undefined) {
      if (begun++ < length) begin(client);
    } else if (random() < Math.min(0.1, 1 / length)) {
      if (call.outcome === undefined) late.push(call);
      end(client, { error: 'timeout' });
    } else if (call.outcome === undefined) perform(call);
    else end(client, call.outcome);
  }
  return { setup: { kind: 'register', calls: names, servers: [''], dirtyReads: false, staleForMs }, events };
}
