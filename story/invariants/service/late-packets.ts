/** Measures for how long TCP has held up the servers after a fault of their links. It doubles its pause after each loss. */

import type { Message } from '../../../protocol/message.ts';
import type { PacketForward } from '../../../protocol/messages/network.ts';
import type { Period } from './periods.ts';

const lateMs = 1000;
/** `TCP_RTO_MAX`. */
const pauseMsMax = 120_000;

/** Returns whether a message is a packet of a socket that has been on its way for long. Whole requests have their timeouts. */
export function isLatePacket(message: Message, nowMs: number): boolean {
  if (message.type !== 'packet.forward' || nowMs - message.sentAt < lateMs) return false;
  const { payload } = (message as PacketForward).body;
  return (payload.kind === 'data' && payload.text !== '') || (payload.kind === 'open' && payload.isRaw === true);
}

export class LatePackets {
  /** By the second in which they were sent: when the last of them has arrived. */
  private readonly arrivalsMs = new Map<number, number>();

  add({ fromMs, untilMs }: Period): void {
    this.arrivalsMs.set(Math.floor(fromMs / 1000), untilMs);
  }

  /** Returns how long after a fault the packets that it has lost have arrived. If the run was cut off, some may not have yet. */
  delayAfter({ fromMs, untilMs }: Period, cutOffMs: number | undefined): number {
    const mostMs = Math.min(untilMs - fromMs + lateMs, pauseMsMax);
    if (cutOffMs !== undefined && cutOffMs < untilMs + mostMs) return mostMs;
    const lost = [...this.arrivalsMs].filter(
      ([second]) => second >= Math.floor(fromMs / 1000) && second * 1000 < untilMs,
    );
    return Math.min(mostMs, Math.max(0, ...lost.map(([, arrivalMs]) => arrivalMs - untilMs)));
  }
}
