/** What has happened to real machines, their NATS servers or their network, and to which hosts as a result. */

import type { FaultSpan } from '../recorded-fault.ts';

/** A period in which a host was down, unreachable, or could not write. In ms on the common clock. */
export interface HostAbsence {
  readonly host: string;
  /**
   * `silent`: its records end, and it never came back; it may have died or lost its link. `unreachable`: the same process
   * came back, but without the records that would tell a stall from a lost link. `no contact`: it lost other hosts,
   * which need not have been its own fault.
   */
  readonly how: 'died' | 'stopped' | 'silent' | 'cut off' | 'stalled' | 'unreachable' | 'no contact' | 'unwritable';
  /** -Infinity where it began before the trace. */
  readonly fromMs: number;
  /** Undefined where it lasted to the end. */
  readonly toMs: number | undefined;
  /** The hosts that it has lost, unless it has lost all. */
  readonly others?: readonly string[];
}

/** One mishap. It stands beside the injected faults. */
export interface HostFault extends FaultSpan {
  /** What has failed; `unknown` where the records allow several causes, which `what` then names. */
  readonly of: 'host' | 'machine' | 'server' | 'link' | 'unknown';
  /** The host that has failed, or one on the machine that has. */
  readonly host?: string;
  readonly how: HostAbsence['how'];
  /** The words for its end. */
  readonly ending: string;
  readonly absences: readonly HostAbsence[];
}

const hostWords = {
  died: 'died',
  stopped: 'was stopped',
  silent: 'died or lost its link',
  'cut off': 'lost its link',
  stalled: 'stalled',
  unreachable: 'stalled or lost its link',
  unwritable: 'could not write to its data folder',
} as const;

/** The end of a fault whose hosts have found another way. The server or link itself may still be down. */
export const contactRestored = 'the hosts reach each other again';

/** Returns the fault of which nothing is known but the absence of one host. */
export function faultOfHost(absence: HostAbsence): HostFault {
  const { host, how, fromMs, toMs } = absence;
  const common = { how, fromMs, toMs, absences: [absence] };
  if (how === 'no contact') {
    const what = `a link or a NATS server failed between host ${host} and the others`;
    return { what, of: 'unknown', ending: contactRestored, ...common };
  }
  const ending = `host ${host} ${how === 'unwritable' ? 'can write again' : 'is back'}`;
  return { what: `host ${host} ${hostWords[how]}`, of: 'host', host, ending, ...common };
}
