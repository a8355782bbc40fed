/** The faults of a run, from the inputs that have begun them: when each began, and what it has hit. */

import type { EngineCommand, RecordedInput } from '../../engine/core/engine-input.ts';
import type { PathSelector } from '../../engine/core/message-path.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { isFaultMessage } from '../../protocol/words/message-words.ts';
import { type FaultReport, FaultReports, inputsOf, isFaultCommand } from '../../trace/fault-reports.ts';

/** The beginning of a fault. */
export interface FaultAct {
  /** ms since the start of the run. */
  readonly atMs: number;
  /** When it was reported as healed. A crash has no report. */
  toMs?: number;
  /** Both are empty for a fault of some messages, wherever they go. */
  readonly machines: readonly string[];
  readonly actors: readonly string[];
}

/** Reads the faults from the records. */
export class FaultActs {
  readonly #beginMs: number;
  readonly #reports = new FaultReports();
  readonly #byInput = new Map<RecordedInput, FaultAct>();
  /** The faults of an exported file, which has no inputs. */
  stored: readonly FaultAct[] = [];

  constructor(beginMs: number) {
    this.#beginMs = beginMs;
  }

  get all(): FaultAct[] {
    return [...this.stored, ...this.#byInput.values()];
  }

  handleRecord(record: TraceRecord): void {
    if (record.what !== 'input.entered') return;
    const input = record.input as RecordedInput;
    const report = this.#reports.handleInput(input, record.clockMs, record.host);
    if (report?.is === 'end') this.#handleEnd(report);
    const targets = isFaultCommand(input.deed) ? targetsOf(input.deed as EngineCommand) : undefined;
    if (targets !== undefined)
      this.#byInput.set(input, { atMs: record.clockMs - this.#beginMs, machines: [], actors: [], ...targets });
  }

  #handleEnd(end: FaultReport): void {
    // The same command can begin a fault or end one, as that of a clock does. Only its report tells which.
    for (const input of inputsOf(end)) this.#byInput.delete(input);
    const begin = this.#reports.all.findLast(({ id, is }) => id === end.id && is === 'begin');
    for (const input of begin ? inputsOf(begin) : []) {
      const act = this.#byInput.get(input);
      if (act !== undefined) act.toMs = end.atMs - this.#beginMs;
    }
  }
}

/** Returns whether a record can tell something about a fault. */
export function isFaultInput(record: TraceRecord): boolean {
  const deed = record.what === 'input.entered' ? (record.input as RecordedInput).deed : undefined;
  return (
    deed !== undefined && 'do' in deed && (isFaultCommand(deed) || ['lift', 'resume', 'tellFault'].includes(deed.do))
  );
}

/** Returns undefined for a command that begins no fault. */
function targetsOf(deed: EngineCommand): Partial<FaultAct> | undefined {
  switch (deed.do) {
    case 'inject':
      return isFaultMessage(deed.args[1]) ? { actors: [deed.args[0]] } : undefined;
    case 'crash':
    case 'pause':
    case 'damage':
    case 'loseNext':
      return { actors: [deed.args[0]] };
    case 'powerOff':
    case 'setClock':
    case 'setDisk':
    case 'setCertificate':
      return { machines: [deed.args[0]] };
    case 'cut':
      return endsOf({ a: [deed.args[0]], b: [deed.args[1]] });
    case 'resetStreams':
      return endsOf(deed.args[0]);
    case 'fault': {
      const { between, from, to } = deed.args[0];
      const { machines, actors } = endsOf(between);
      return { machines, actors: [...actors, ...[from, to].filter((address) => address !== undefined)] };
    }
    default:
      return undefined;
  }
}

function endsOf(path: PathSelector | undefined): Omit<FaultAct, 'atMs'> {
  const ends = [...(path?.a ?? []), ...(path?.b ?? [])];
  return {
    machines: ends.filter((end) => typeof end === 'string').filter((machine) => machine !== '*'),
    actors: ends.flatMap((end) => (typeof end === 'string' ? [] : end.process)),
  };
}
