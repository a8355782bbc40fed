/**
 * Checks that a watch delivers each selected change once and in order. A component that misses one acts on outdated
 * data.
 */

import { objectKey } from '../../../protocol/kubernetes/meta.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ObjectChanged, ObjectWatch } from '../../../protocol/messages/api.ts';
import type { Pod } from '../../../protocol/objects.ts';
import type { Invariant } from './invariant.ts';
import { type ObjectPredicate, selectionPredicate } from './request-selection.ts';
import type { ObjectWrite } from './stored-objects.ts';

/** A watch on one stream. */
interface OpenWatch {
  readonly reader: string;
  readonly resource: string;
  readonly asked: ObjectPredicate;
  /** Set if it selects only this node, or only its pods. */
  readonly node: string | undefined;
  /** Everything up to this revision was delivered or need not be. */
  told: number;
}

/** A delivered event. It is checked once etcd's log has been read that far. */
interface PendingEvent {
  readonly watch: OpenWatch;
  readonly type: string;
  readonly key: string;
  readonly revision: number;
}

export const watchDelivery: Invariant = {
  name: 'no watch misses, repeats or reorders a change',
  checks: "each event that a component receives, against etcd's log",
  watch: ({ log, keep }, { checked, violated }) => {
    const changes = keep(new WrittenChanges());
    const openWatches = keep(new Map<string, OpenWatch>());
    const state = keep({ pendingEvents: [] as PendingEvent[] });

    function handleOpen({ from, stream, body }: Message): void {
      const { resource, resourceVersion = '0', ...request } = body as ObjectWatch['body'];
      const asked = selectionPredicate(resource, request);
      // Other watches begin with the existing objects, which are not changes.
      if (asked === undefined || Number(resourceVersion) === 0 || request.sendInitialEvents === true) return;
      const node = /^(?:nodes metadata\.name|pods spec\.nodeName)=([\w.-]+)$/.exec(
        `${resource} ${request.fieldSelector}`,
      )?.[1];
      openWatches.set(`${from} ${stream}`, { reader: from, resource, asked, node, told: Number(resourceVersion) });
    }

    function handleChange({ stream, body }: Message, receiver: string): void {
      const watch = openWatches.get(`${receiver} ${stream}`);
      if (watch === undefined) return;
      const { type, object, earlier = [] } = body as ObjectChanged['body'];
      if (type === 'ERROR') openWatches.delete(`${receiver} ${stream}`);
      else {
        for (const one of [...earlier, object]) {
          const key = type === 'BOOKMARK' ? '' : objectKey(one);
          state.pendingEvents.push({ watch, type, key, revision: Number(one.metadata.resourceVersion) });
        }
      }
    }

    function checkEvent({ watch, type, key, revision }: PendingEvent): void {
      checked();
      const { reader, resource } = watch;
      const isBookmark = type === 'BOOKMARK';
      const who = `${reader}, which watches ${resource}, received`;
      if (revision < watch.told || (revision === watch.told && !isBookmark)) {
        violated(`${who} revision ${revision} (${type} ${key}) after ${watch.told}`);
        return;
      }
      const missed = changes.firstOf(watch, isBookmark ? revision + 1 : revision);
      watch.told = revision;
      if (missed === undefined) return;
      const what = isBookmark ? `a bookmark at revision ${revision}` : `revision ${revision} (${type} ${key})`;
      violated(`${who} ${what}, but not ${missed.revision} (${missed.key})`);
    }

    return {
      wrote: (write) => changes.add(write),
      delivered: {
        'object.watch': handleOpen,
        'object.changed': handleChange,
        'stream.broken': ({ stream }, receiver) => openWatches.delete(`${receiver} ${stream}`),
        'stream.closed': ({ stream }, receiver) => openWatches.delete(`${receiver} ${stream}`),
      },
      passed: () => {
        const later: PendingEvent[] = [];
        for (const one of state.pendingEvents) {
          if (one.revision <= log.revision) checkEvent(one);
          else later.push(one);
        }
        state.pendingEvents = later;
      },
    };
  },
};

/** Minimum number of writes kept for each resource. No run delivers more to a watch at once. */
const keptMin = 20_000;

/** Finds the writes that a watch should have delivered. */
class WrittenChanges {
  private readonly byResource = new Map<string, ObjectWrite[]>();
  /** The writes of nodes and pods once more, by resource and node. Each node watches its own. */
  private readonly byNode = new Map<string, Map<string, ObjectWrite[]>>();

  /** Adds the next write. */
  add(write: ObjectWrite): void {
    const writes = this.byResource.getOrInsert(write.resource, []);
    this.#addToNode(write);
    if (writes.push(write) <= 2 * keptMin) return;
    writes.splice(0, keptMin);
    this.byNode.delete(write.resource);
    for (const kept of writes) this.#addToNode(kept);
  }

  #addToNode(write: ObjectWrite): void {
    const { resource, now, before } = write;
    if (resource !== 'nodes' && resource !== 'pods') return;
    const byNode = this.byNode.getOrInsertComputed(resource, () => new Map<string, ObjectWrite[]>());
    const nodeOf = (object: typeof now) =>
      resource === 'nodes' ? object?.metadata.name : (object as Pod | undefined)?.spec.nodeName;
    for (const node of new Set([nodeOf(before), nodeOf(now)])) if (node) byNode.getOrInsert(node, []).push(write);
  }

  /** Returns the first write before a revision that a watch was not told, and whose old or new object it selects. */
  firstOf({ resource, node, asked, told }: OpenWatch, before: number): ObjectWrite | undefined {
    const writes = (node === undefined ? this.byResource.get(resource) : this.byNode.get(resource)?.get(node)) ?? [];
    let found: ObjectWrite | undefined;
    // From the end, where nearly all requested writes are.
    for (let i = writes.length - 1; i >= 0; i--) {
      const write = writes[i] as ObjectWrite;
      if (write.revision <= told) break;
      if (write.revision < before && concerns(write, asked)) found = write;
    }
    return found;
  }
}

function concerns({ now, before }: ObjectWrite, asked: ObjectPredicate): boolean {
  return (now !== undefined && asked(now)) || (before !== undefined && asked(before));
}
