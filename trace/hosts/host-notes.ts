/**
 * What a host records of its own machine and network. Each note is a `line.logged` at the host's address, whose message
 * is `host note` and whose fields are the note. They are part of the format, and never change.
 */

import type { Recorder } from '../../engine/core/recorder.ts';
import type { Clock } from '../../engine/event-loop/clock.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { watchStalls } from '../stall-watch.ts';

/** The message of these lines. */
const hostNoteLine = 'host note';

/** A host is connected to a server that answers. */
export interface ConnectedNote {
  readonly is: 'connected';
  /** The name of the host's machine. */
  readonly machine: string;
  /** The server's own name, and the address by which this host reaches it. */
  readonly server: string;
  readonly address: string;
  /** Whether that is an address of this machine. */
  readonly isLocal: boolean;
  /** The name of the server that this host runs, if any. */
  readonly ownServer?: string;
}

/** A note. `agoMs` says how long before its record the trouble began. */
export type HostNote =
  | ConnectedNote
  /** Its server has fallen silent or closed the connection, or this host has moved on by its own choice. */
  | { readonly is: 'disconnected'; readonly how: 'silent' | 'closed' | 'moved'; readonly agoMs: number }
  /** The reports of another host's time have stopped, or come again. */
  | { readonly is: 'unheard'; readonly host: string; readonly agoMs: number }
  | { readonly is: 'heard'; readonly host: string }
  /** It cannot reach the server of another host, although a third can; or that is over. */
  | { readonly is: 'cut' | 'mended'; readonly host: string }
  /** Its lease may have expired, so it sends and receives nothing; or it is valid again. */
  | { readonly is: 'fenced' | 'leased' }
  /** Its data folder takes no writes, as on a full disk; or it does again. */
  | { readonly is: 'unwritable' | 'writable' };

/** Calls a function with the notes on how things stand, and then with each change, until the returned one is called. */
export type WatchNotes = (write: (address: string, note: HostNote) => void) => () => void;

/** Records a host's notes and stalls, until the returned function is called. `runMs` returns the time of its actors. */
export function recordHostNotes(
  { clock, watchNotes }: { readonly clock: Clock; readonly watchNotes?: WatchNotes | undefined },
  runMs: () => number,
  recorder: Pick<Recorder, 'logged' | 'faultReported'>,
): () => void {
  const stopStalls = watchStalls(clock, runMs, (words) => recorder.faultReported?.(words, runMs()));
  const stopNotes = watchNotes?.((address, note) =>
    recorder.logged?.(address, 'info', hostNoteLine, { ...note }, runMs()),
  );
  return () => {
    stopStalls();
    stopNotes?.();
  };
}

/** Returns the note in a record, if it is one. An actor's address is longer, so none can write a note. */
export function hostNoteIn(record: TraceRecord): HostNote | undefined {
  const isNote =
    record.what === 'line.logged' && record.message === hostNoteLine && /^[^.]+\.host\.[^.]+$/.test(record.address);
  return isNote ? (record.fields as HostNote | undefined) : undefined;
}
