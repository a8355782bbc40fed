/** The interface of all export formats: each turns a stream of records into text. */

import type { ActorWords } from '../../protocol/actor.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import type { FaultMoment, FaultSpan } from '../../trace/recorded-fault.ts';

/** Describes the trace to a format, apart from its records. */
export interface ExportContext {
  /** The name of the trace file, without its folder. */
  readonly name: string;
  /** Undefined if the header is damaged. */
  readonly header: TraceHeader | undefined;
  /** The start of the run in ms since the Unix epoch, by the common clock. Exported times are relative to it. */
  readonly zeroMs: number;
  /** The start and the end of the selected time. */
  readonly fromMs: number;
  readonly toMs: number;
  /** All faults of the trace, also those of hosts. */
  readonly faults: readonly FaultSpan[];
  /** Their beginnings and ends, in words. */
  readonly moments: readonly FaultMoment[];
  /** The selected addresses, as subject patterns; empty for all. */
  readonly subjects: readonly string[];
  /** Whether addresses or types were selected, and whether the causes or effects of a message were. */
  readonly isSelective?: boolean;
  readonly isCausal?: boolean;
  /** The words of the run's add-ons for their messages, waits and states. */
  readonly words?: ActorWords | undefined;
  /** Says what a request has done to an object, by the ID of the message. */
  readonly effectOf?: ((id: string) => string | undefined) | undefined;
  /** Tells the user what the export leaves out. */
  readonly warn: (line: string) => void;
}

/** Writes traces in one format. */
export interface ExportFormat {
  /** A short description for the list of formats. */
  readonly about: string;
  /** File extensions that belong to this format alone, with their dot. */
  readonly endings: readonly string[];
  /**
   * Whether the format draws the run over time. It then also gets the state that still holds from before `fromMs`
   * (spawned actors, chart states and reports of faults, with their original times), and all records that are not messages, whatever
   * types are selected. It does not get control messages between hosts.
   */
  readonly isDrawn: boolean;
  /** Set if it is drawn, but without the states of actors. */
  readonly lacksStates?: true;
  /** Writes records as they arrive. @throws ExportError where there are too many for the format */
  write(records: Iterable<TraceRecord>, context: ExportContext): Iterable<string>;
}

/** Reports why a trace cannot be exported as requested, and how to fix the request. */
export class ExportError extends Error {
  override readonly name = 'ExportError';
  readonly fix: string;

  constructor(message: string, fix: string) {
    super(message);
    this.fix = fix;
  }
}

/** Returns the µs from the start of the run to a record. Records from before the selected time count as its start. */
export function microseconds({ zeroMs, fromMs }: Pick<ExportContext, 'zeroMs' | 'fromMs'>, clockMs: number): number {
  return Math.round((Math.max(clockMs, fromMs) - zeroMs) * 1000);
}
