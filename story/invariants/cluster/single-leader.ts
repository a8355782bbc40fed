/**
 * Checks that only the leader of a replicated component acts. A new leader has to wait until the old one has stopped.
 */

import type { Message } from '../../../protocol/message.ts';
import type { ObjectCreate } from '../../../protocol/messages/api.ts';
import type { Invariant } from './invariant.ts';

/** A leader, and since when it leads, in ms since the epoch. */
interface Leader {
  readonly address: string;
  readonly sinceMs: number;
}

/** Matches the address of a process such as `c.master.scheduler.0`, and of everything in it. */
const replica = /^([^.]+\.master\.(?:scheduler|controller-manager))\.\d+/;

/** Resources that all replicas write: Leases for the election, and Events. */
const resourcesOfAll = new Set(['leases.coordination.k8s.io', 'events']);

export const singleLeader: Invariant = {
  name: 'at most one leader acts',
  checks: 'all writes of schedulers and controller managers, except Leases and Events',
  watch: ({ keep }, { checked, violated }) => {
    const leaders = keep(new Map<string, Leader>());

    function handleWrite({ from, sentAt, body, type }: Message): void {
      const found = replica.exec(from);
      if (found === null) return;
      const { resource, name } = body as ObjectCreate['body'] & { name?: string };
      const leader = leaders.get(found[1] ?? '');
      if (leader === undefined || resourcesOfAll.has(resource)) return;
      checked();
      if (leader.address === found[0] || sentAt < leader.sinceMs) return;
      const what = [type, resource, name].filter((word) => word !== undefined).join(' ');
      violated(`${found[0]} sent ${what}, while ${leader.address} leads`);
    }

    return {
      delivered: {
        'leadership.acquired': (message, receiver) => {
          const found = replica.exec(receiver);
          if (found !== null) leaders.set(found[1] ?? '', { address: found[0], sinceMs: message.sentAt });
        },
        'object.create': handleWrite,
        'object.replace': handleWrite,
        'object.patch': handleWrite,
        'object.delete': handleWrite,
        'object.delete-collection': handleWrite,
      },
    };
  },
};
