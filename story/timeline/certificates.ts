/** Tells in the timeline who refuses whom because of a certificate, once for each pair. */

import { nameActor } from '../../deploy/log/actor-names.ts';
import type { TimelineEvent } from './timeline-event.ts';

/** Remembers what was told. */
export class CertificateEvents {
  readonly told = new Set<string>();

  /** Returns the event for a line in the log of a component; undefined if it is about something else, or was told. */
  eventOf(
    address: string,
    fields: Readonly<Record<string, unknown>> | undefined,
    atMs: number,
  ): TimelineEvent | undefined {
    const { certificate, peer } = fields ?? {};
    if (typeof certificate !== 'string' || typeof peer !== 'string') return undefined;
    const key = `${address} ${certificate} ${peer}`;
    if (this.told.has(key)) return undefined;
    this.told.add(key);
    const who = nameActor(address).component ?? address.slice(address.lastIndexOf('.') + 1);
    const subject = peer.endsWith('.client.admin') ? 'kubectl' : nameActor(peer).name;
    return {
      atMs,
      who,
      weight: 'bad',
      before: 'refuses',
      subject,
      after: `, because the certificate ${certificate} is not valid`,
    };
  }
}
