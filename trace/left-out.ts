/**
 * What a flight recorder leaves out, and the log lines by which its trace says so. Recording the packets of the pod
 * network would cost as much as simulating them. Keep-alives within a host need no line, since no actor sees them.
 */

import type { TrafficInput, TrafficSecond } from '../protocol/messages/traffic.ts';

/** What commands say about such a trace. */
export const leftOutSummary = 'from flight recorders: without packets between pods, or keep-alives within a host';
/** The line after which an actor's records are incomplete, until its next saved state. */
export const leftOutLine = 'the flight recorder leaves out its packets and timers';
/** The line in which a traffic generator's results take the place of its packets. */
export const resultsLine = 'traffic results';

/** The fields of these lines. Only a traffic generator has any. */
export interface LeftOutFields {
  readonly input?: TrafficInput;
  /** The seconds that have changed since the line before. */
  readonly seconds?: readonly Pick<TrafficSecond, 'at' | 'ok' | 'failed' | 'failures'>[];
}
