/**
 * Tells the other hosts when a machine starts or ends here. A later machine of the same name may run on another host,
 * so they must forget their route to it.
 */

import type { WireMessage } from '../../protocol/message.ts';
import { nodeOf } from '../../protocol/subjects.ts';

/** The last token of the subject on which a transport hears of such a machine. */
export const movedToken = 'moved';
/** ms between two reminders of the same machine. */
const remindEveryMs = 1_000;

/** The machines that have come to one host, and left it. */
export class MovedNodes {
  readonly #announce: (address: string) => void;
  /** The machines that have ended here, and when the others were last told. */
  readonly #announcedAt = new Map<string, number>();

  /** `announce` sends an address or a pattern of a machine to all other hosts. */
  constructor(announce: (address: string) => void) {
    this.#announce = announce;
  }

  add(machine: string, pattern: string): void {
    this.#announcedAt.delete(machine);
    this.#announce(pattern);
  }

  remove(machine: string, pattern: string, nowMs: number): void {
    this.#announcedAt.set(machine, nowMs);
    this.#announce(pattern);
  }

  /** Repeats an announcement if messages for a machine still arrive: a host that was cut off has missed it. */
  checkArrivals(envelopes: readonly Pick<WireMessage, 'to'>[], nowMs: number): void {
    if (this.#announcedAt.size === 0) return;
    for (const { to } of envelopes) {
      const machine = nodeOf(to) ?? '';
      const announcedAt = this.#announcedAt.get(machine);
      if (announcedAt !== undefined && nowMs - announcedAt >= remindEveryMs) this.remove(machine, to, nowMs);
    }
  }
}
