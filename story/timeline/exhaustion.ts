/** Reports components of the control plane that run out of memory or space. They cannot record an Event about that. */

import { apiserverKilled, etcdFull } from '../../protocol/exhaustion-logs.ts';
import type { TimelineEvent } from './timeline-event.ts';

/** Converts a log entry about that into a timeline event; returns undefined for other entries. */
export function exhaustionEventOf(address: string, message: string, atMs: number): TimelineEvent | undefined {
  if (message !== apiserverKilled && message !== etcdFull) return undefined;
  const who = message === etcdFull ? 'etcd' : 'kube-apiserver';
  const replica = address.slice(address.lastIndexOf('.') + 1);
  return { atMs, who, weight: 'bad', before: '', subject: `${who}-${replica}`, after: `: ${message}` };
}
