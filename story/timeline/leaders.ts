/** Reports elections in etcd, for which there are no Kubernetes Events. */

import type { TimelineEvent } from './timeline-event.ts';

/** Converts a log entry about an election into a timeline event; returns undefined for other entries. */
export function electionEventOf(
  address: string,
  message: string,
  fields: unknown,
  atMs: number,
): TimelineEvent | undefined {
  const member = /\.master\.etcd\.(\d+)$/.exec(address)?.[1];
  if (member === undefined || message !== 'became leader') return undefined;
  const { term } = fields as { term: number };
  return { atMs, who: 'etcd', weight: 'plain', before: '', subject: `etcd-${member} leads in term ${term}` };
}
