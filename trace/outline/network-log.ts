/** The notes of all hosts on their network, as periods. Times are ms on the common clock; an open period ends at Infinity. */

import type { ConnectedNote, HostNote } from '../hosts/host-notes.ts';

/** A period of one host. */
export interface NotedPeriod {
  readonly host: string;
  readonly fromMs: number;
  toMs: number;
}

/** A period that concerns a second host. */
export interface PairPeriod extends NotedPeriod {
  readonly other: string;
}

/** The time from the loss of a connection until the host has one again. */
export interface LostConnection extends NotedPeriod {
  readonly lost: ConnectedNote;
  readonly how: 'silent' | 'closed' | 'moved';
}

/** Collects the notes. It handles those of each host in their order. */
export class NetworkLog {
  readonly losses: LostConnection[] = [];
  /** A host has not heard from another. */
  readonly silences: PairPeriod[] = [];
  /** A host has found the link between its server and another's cut. */
  readonly cuts: PairPeriod[] = [];
  /** A host had no valid lease. */
  readonly fences: NotedPeriod[] = [];
  readonly unwritable: NotedPeriod[] = [];
  readonly #connections = new Map<string, { readonly atMs: number; readonly note: ConnectedNote }[]>();
  /** The open periods of each host. */
  readonly #open = new Map<string, Map<string, NotedPeriod>>();

  /** The hosts that have notes. */
  get hosts(): string[] {
    return [...this.#connections.keys()].sort();
  }

  /** Returns the connection that a host had made last at a time, or else its first. */
  connectionOf(host: string, atMs: number): ConnectedNote | undefined {
    const all = this.#connections.get(host) ?? [];
    return (all.findLast((one) => one.atMs <= atMs) ?? all[0])?.note;
  }

  handleNote(host: string, note: HostNote, atMs: number): void {
    const open = this.#open.getOrInsertComputed(host, () => new Map());
    const period = { host, fromMs: atMs - ('agoMs' in note ? note.agoMs : 0), toMs: Number.POSITIVE_INFINITY };
    const begin = <Period extends NotedPeriod>(key: string, list: Period[], begun: Period) => {
      if (open.has(key)) return;
      open.set(key, begun);
      list.push(begun);
    };
    const end = (key: string) => {
      Object.assign(open.get(key) ?? {}, { toMs: atMs });
      open.delete(key);
    };
    const lost = this.connectionOf(host, Number.POSITIVE_INFINITY);
    if (note.is === 'connected') {
      this.#connections.getOrInsert(host, []).push({ atMs, note });
      end('loss');
    } else if (note.is === 'disconnected' && lost) begin('loss', this.losses, { ...period, lost, how: note.how });
    else if (note.is === 'unheard') begin(`silence ${note.host}`, this.silences, { ...period, other: note.host });
    else if (note.is === 'heard') end(`silence ${note.host}`);
    else if (note.is === 'cut') begin('cut', this.cuts, { ...period, other: note.host });
    else if (note.is === 'mended') end('cut');
    else if (note.is === 'fenced') begin('fence', this.fences, period);
    else if (note.is === 'leased') end('fence');
    else if (note.is === 'unwritable') begin('folder', this.unwritable, period);
    else if (note.is === 'writable') end('folder');
  }

  /** Ends the periods of a host whose records begin anew. It says again what still lasts. */
  handleBeginning(host: string, atMs: number): void {
    for (const period of this.#open.get(host)?.values() ?? []) period.toMs = atMs;
    this.#open.delete(host);
  }
}
