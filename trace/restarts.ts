/** Finds the processes of a recorded run that crashed or were restarted. */

import { isProcess } from '../protocol/subjects.ts';
import type { ActorEnded, ActorSpawned, TraceRecord } from '../protocol/trace/records.ts';

/** The restarts and crashes of a process. */
export interface RestartCount {
  readonly address: string;
  readonly kind: string;
  /** For a container: its pod, as `default/web`. */
  readonly pod?: string;
  /** How often the process was restarted. */
  readonly restarts: number;
  /** How often it crashed, or its machine lost power. */
  readonly crashes: number;
  /** The error of its last crash, where the process itself had failed. */
  readonly error?: string;
}

/** The kinds of records that show restarts. */
export const lifecycleKinds = ['actor.spawned', 'actor.ended'] as const satisfies readonly TraceRecord['what'][];

interface ProcessRecord {
  readonly kind: string;
  pod: string | undefined;
  restarts: number;
  crashes: number;
  error: string | undefined;
}

/** Counts restarts and crashes. It handles the records of a trace in their order. */
export class RestartCounter {
  readonly #processes = new Map<string, ProcessRecord>();

  /** Returns the processes that crashed or were restarted, the most frequent first. */
  get all(): readonly RestartCount[] {
    const affected = [...this.#processes].filter(([, { restarts, crashes }]) => restarts + crashes > 0);
    return affected
      .map(([address, { pod, error, ...rest }]) => {
        return { address, ...rest, ...(pod !== undefined && { pod }), ...(error !== undefined && { error }) };
      })
      .sort((a, b) => b.restarts - a.restarts || b.crashes - a.crashes || (a.address < b.address ? -1 : 1));
  }

  handleRecord(record: TraceRecord): void {
    if (record.what === 'actor.spawned' && isProcess(record.address)) {
      const process = this.#processOf(record);
      process.pod ??= podOf(record);
      if (record.incarnation > 1) process.restarts++;
    } else if (record.what === 'actor.ended' && record.reason === 'crashed' && isProcess(record.address)) {
      const process = this.#processOf(record);
      process.crashes++;
      process.error = record.error ?? process.error;
    }
  }

  #processOf({ address, kind }: ActorSpawned | ActorEnded): ProcessRecord {
    return this.#processes.getOrInsertComputed(address, () => ({
      kind,
      pod: undefined,
      restarts: 0,
      crashes: 0,
      error: undefined,
    }));
  }
}

/** Returns the pod of a container, from the container's input (`ContainerInput`). */
function podOf({ kind, input }: ActorSpawned): string | undefined {
  if (kind !== 'container') return undefined;
  const { namespace, pod } = input as { namespace: string; pod: string };
  return `${namespace}/${pod}`;
}
