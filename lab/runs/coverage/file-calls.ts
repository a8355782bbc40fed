/** The calls by which users' programs change their volumes, by kind. The search kills a program after each kind. */

import { fileCallOf } from '../../../protocol/files/changes.ts';
import { pageBytes } from '../../../protocol/files/pages.ts';
import type { VolumeWrite } from '../../../protocol/messages/container.ts';
import { withoutValues } from './abstractions.ts';
import type { UserProcess } from './user-process.ts';

/** One occurrence of a kind of call. */
export interface FileCall {
  readonly process: UserProcess;
  /** The call before it and the call itself, without numbers: `write #.wal > rename meta.tmp`. */
  readonly what: string;
  /** For a write: its file after any rename, with `*` for the volume's folder and for what differs between such files. */
  readonly file: string | undefined;
  /** Whether it is soon after the container's first start, soon after a later one, or neither. */
  readonly phase: 'start' | 'recovery' | 'work';
  /** The time of its step, in ms since the start, and its number among the calls of that step, from 1 on. */
  atMs: number;
  number: number;
  /** Whether it is the last call of its step. */
  isLast: boolean;
  /** How often its kind has occurred. */
  times: number;
  /** Whether a container was killed right after a call of its kind. */
  hasHadKill?: boolean;
  /** An occurrence that a power cut can tear, since it writes to several pages. */
  tearable?: Pick<FileCall, 'process' | 'atMs' | 'times'>;
  /** The call just before it, if that is of a much commoner kind: the append that fills a segment, before a rotation. */
  readonly trigger?: CallPlace | undefined;
}

type CallPlace = Pick<FileCall, 'atMs' | 'number'>;

/** A call that has been added. */
interface PastCall extends CallPlace {
  readonly name: string;
  readonly kind: FileCall;
}

/** Which occurrence of a kind is kept: the latest of these. At the first one there is often nothing to lose yet. */
const keptOccurrences = [1, 2, 5, 20];
/** For how long after its first write a process is taken to be starting, in ms. */
const startMs = 300;
/** The longest time between a call and its trigger, in ms. It leaves room for a sync. */
const triggerMs = 20;

/** What a container has done since it started. */
export interface FileCaller {
  readonly process: UserProcess;
  readonly isRestarted: boolean;
  firstCallMs?: number;
  lastCall?: PastCall;
}

export class FileCalls {
  readonly #kinds = new Map<string, FileCall>();
  readonly #newNames = new Map<string | undefined, string>();
  readonly #callsBefore = new Map<FileCall, PastCall | undefined>();

  get all(): FileCall[] {
    return [...this.#kinds.values()].map((call) => ({
      ...call,
      file: this.#newNames.get(call.file) ?? call.file,
      trigger: triggerOf(call, this.#callsBefore.get(call)),
    }));
  }

  /** Adds the calls of a message to a volume. `reduce` takes random names out of a text. */
  add(caller: FileCaller, write: VolumeWrite['body'], atMs: number, reduce: (text: string) => string): void {
    const { process, isRestarted } = caller;
    const calls = callsOf(write);
    caller.firstCallMs ??= atMs;
    const phase = atMs > caller.firstCallMs + startMs ? 'work' : isRestarted ? 'recovery' : 'start';
    const patternOf = (path: string) => `*${reduce(withoutValues(path)).replaceAll('#', '*')}`;
    for (const change of write.batch?.changes ?? [])
      if (change.do === 'rename') this.#newNames.set(patternOf(change.path), patternOf(change.to));
    for (const [i, { verb, path, spansPages }] of calls.entries()) {
      const { lastCall } = caller;
      const name = reduce(withoutValues(`${verb} ${path}`));
      const what = `${lastCall?.name ?? 'start'} > ${name}`;
      const place = {
        atMs,
        number: lastCall?.atMs === atMs ? lastCall.number + 1 : 1,
        isLast: i === calls.length - 1,
      };
      const make = (): FileCall => {
        const file = verb === 'write' ? patternOf(path) : undefined;
        return { process, what, file, phase, ...place, times: 0 };
      };
      const call = this.#kinds.getOrInsertComputed(`${process.workload} ${phase} ${what}`, make);
      if (keptOccurrences.includes(++call.times)) {
        Object.assign(call, place, { process });
        this.#callsBefore.set(call, lastCall);
      }
      if (spansPages) {
        call.tearable ??= { process, atMs, times: 0 };
        if (keptOccurrences.includes(++call.tearable.times)) Object.assign(call.tearable, { process, atMs });
      }
      caller.lastCall = { name, kind: call, atMs, number: place.number };
    }
  }
}

function triggerOf(call: FileCall, before: PastCall | undefined): CallPlace | undefined {
  if (before === undefined || call.atMs - before.atMs > triggerMs) return undefined;
  return before.kind.times > 3 * call.times ? { atMs: before.atMs, number: before.number } : undefined;
}

interface CountedCall {
  readonly verb: string;
  readonly path: string;
  readonly spansPages?: boolean;
}

/** Returns the calls of a message that `afterFileCalls` counts. A program in TypeScript writes a file whole. */
function callsOf({ batch, isOnlySync, path, content }: VolumeWrite['body']): CountedCall[] {
  if (batch === undefined) return isOnlySync ? [] : [{ verb: content === undefined ? 'remove' : 'write', path }];
  return batch.changes.flatMap((change) => {
    const verb = fileCallOf(change);
    const spansPages = change.do === 'write' && (change.at % pageBytes) + change.bytes.length > pageBytes;
    return verb === undefined ? [] : { verb, path: change.path, spansPages };
  });
}
