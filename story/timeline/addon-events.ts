/** Reports what users' add-ons log, and what they write to the API. */

import { addonActorName, addonAt, isLibraryActor } from '../../cluster/addons/addon-at.ts';
import { userAddonsOf } from '../../cluster/addons/addon-parts.ts';
import type { Recorder } from '../../engine/core/recorder.ts';
import { isEventResource } from '../../protocol/kubernetes/kinds/events/event-v1.ts';
import { describeWrite, isWrite, type WriteBody } from '../../protocol/text/api-writes.ts';
import type { AddonModule } from '../../runtimes/modules/addon-module.ts';
import type { LineCategory, TimelineSink } from './timeline-event.ts';

/** The most lines of its log, and the most writes, of one add-on. */
const linesMax = 50;

/** Returns a recorder that tells them. Events have their own lines, and Leases are renewed all the time. */
export function addonEvents(modules: readonly AddonModule[], startMs: number, tell: TimelineSink): Recorder {
  const counts = new Map<string, number>();
  const writes = new Map<string, { readonly addon: string; readonly text: string }>();
  const add = (who: string, kind: 'lines' | 'writes', weight: LineCategory, subject: string, atMs: number) => {
    const count = (counts.get(`${who} ${kind}`) ?? 0) + 1;
    counts.set(`${who} ${kind}`, count);
    const event = { atMs: atMs - startMs, who, weight, before: '' };
    if (count <= linesMax) tell({ ...event, before: subject, subject: '' });
    else if (count === linesMax + 1) tell({ ...event, subject: `(further ${kind} are only in a trace)` });
  };
  return {
    logged(address, level, text, _fields, atMs) {
      // Informers and elections have their own lines.
      const addon = level === 'debug' || isLibraryActor(address) ? undefined : addonAt(modules, address);
      if (addon === undefined) return;
      const name = addonActorName(modules, address);
      const speaker = isOnlyActor(modules, addon, name) ? '' : `${name}: `;
      add(addon, 'lines', level === 'info' ? 'plain' : 'bad', `${speaker}${String(text).slice(0, 300)}`, atMs);
    },
    delivered({ type, from, request, body }, receiver, atMs) {
      if (isWrite(type)) {
        const addon = addonAt(modules, from);
        const write = body as WriteBody;
        if (addon === undefined || isEventResource(write.resource) || String(write.resource).startsWith('leases'))
          return;
        const status = write.subresource === 'status' ? ' (its status)' : '';
        writes.set(`${from} ${request}`, { addon, text: `${describeWrite(type, write)}${status}` });
      } else if (writes.size > 0 && type.startsWith('request.')) {
        const write = writes.get(`${receiver} ${request}`);
        writes.delete(`${receiver} ${request}`);
        if (write === undefined) return;
        const isDone = type === 'request.succeeded';
        const refusal = (body as { status?: { reason?: string } } | undefined)?.status?.reason ?? 'no answer';
        add(
          write.addon,
          'writes',
          isDone ? 'plain' : 'bad',
          isDone ? write.text : `cannot ${write.text}: ${refusal}`,
          atMs,
        );
      }
    },
  };
}

/** Returns whether the add-on's name already says which actor is meant. Lines of all nodes are told together. */
function isOnlyActor(modules: readonly AddonModule[], name: string, actor: string | undefined): boolean {
  const { on, replicas = 1 } = userAddonsOf(modules).find(({ addon }) => addon.name === name)?.addon ?? {};
  return on === 'nodes' || actor === name || (replicas === 1 && actor === `${name}-0`);
}
