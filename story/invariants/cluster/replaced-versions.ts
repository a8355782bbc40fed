/**
 * Checks that writes to each object are linearizable by its resourceVersion: an update that names a version has replaced
 * exactly this one, and no other update has. Otherwise one client overwrites what it has never seen.
 */

import type { KeyHistory, Mvcc } from '../../../actors/control-plane/etcd/store/mvcc.ts';
import { storageKey } from '../../../protocol/kubernetes/storage/storage-keys.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ObjectPatch, ObjectReplace, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { Invariant } from './invariant.ts';
import { OpenRequests } from './open-requests.ts';

/** An update that names the version that it replaces. */
interface VersionedUpdate {
  readonly client: string;
  readonly key: string;
  /** The version that it names. */
  readonly replaces: number;
  /** The version in the reply; 0 before it. */
  readonly written: number;
}

/** How many confirmed versions are remembered at most. Two clients that get the same one get it within seconds. */
const confirmedMax = 10_000;

export const replacedVersions: Invariant = {
  name: 'an update replaces exactly the version that it names',
  checks:
    "each confirmed update with a `resourceVersion`, of components and of outside clients, against etcd's history",
  watch: ({ log, keep }, { checked, violated }) => {
    const open = keep(new OpenRequests<VersionedUpdate>());
    const state = keep({ confirmed: [] as VersionedUpdate[] });
    /** The client that each version was confirmed to. */
    const writers = keep(new Map<number, string>());

    function handleUpdate(message: Message): void {
      const update = versionedUpdate(message.from, message.body as UpdateBody);
      if (update !== undefined) open.add(message, update);
    }

    function handleReply({ type, request, body }: Message, receiver: string): void {
      const update = open.take(receiver, request);
      if (update === undefined || type !== 'request.succeeded') return;
      const written = Number((body as RequestSucceeded['body']).object.metadata.resourceVersion);
      // With the same version, nothing had to be written.
      if (written !== update.replaces) state.confirmed.push({ ...update, written });
    }

    function check({ client, key, replaces, written }: VersionedUpdate, store: Mvcc): void {
      const history = store.histories.get(key);
      const replaced = history && revisionBefore(history, written);
      if (replaced === undefined) return;
      checked();
      const what = `revision ${written} of ${key} was confirmed to ${client}`;
      const other = writers.get(written);
      writers.set(written, client);
      if (other !== undefined) violated(`${what}, and also to ${other}`);
      if (replaced !== replaces) violated(`${what} as replacing ${replaces}, but it replaced ${replaced}`);
    }

    return {
      delivered: {
        'object.replace': handleUpdate,
        'object.patch': handleUpdate,
        'request.succeeded': handleReply,
        'request.refused': handleReply,
        'request.expired': handleReply,
      },
      passed: () => {
        const { newest } = log;
        if (state.confirmed.length === 0 || newest === undefined) return;
        if (writers.size > confirmedMax) writers.clear();
        for (const update of state.confirmed) if (update.written <= newest.revision) check(update, newest);
        state.confirmed = state.confirmed.filter(({ written }) => written > newest.revision);
      },
    };
  },
};

type UpdateBody = ObjectReplace['body'] | ObjectPatch['body'];

/** Returns an update that names a version; undefined for one that replaces any, and for a dry run. */
function versionedUpdate(client: string, body: UpdateBody): VersionedUpdate | undefined {
  const { resource, namespace = '', name, dryRun } = body;
  const object = 'object' in body ? body.object : (body.patch as Partial<ObjectReplace['body']['object']> | undefined);
  const replaces = Number(object?.metadata?.resourceVersion ?? 0);
  if (!(replaces > 0) || dryRun === true) return undefined;
  return { client, key: storageKey(resource, namespace, name), replaces, written: 0 };
}

/** Returns the revision of the version that a write has replaced; undefined where that is compacted. */
function revisionBefore({ head, past }: KeyHistory, written: number): number | undefined {
  if (head.modRevision === written) return past.at(-1)?.kv.modRevision;
  const at = past.findLastIndex(({ kv }) => kv.modRevision === written);
  return past[at - 1]?.kv.modRevision;
}
