/** Finds the pod of a process by its address on a node, which contains the pod's uid. */

import type { Pod } from '../../../protocol/objects.ts';
import { unescapeToken } from '../../../protocol/subjects.ts';
import type { StoredObjects } from './stored-objects.ts';

/** Returns the pod's uid from the address of a pause or app container: `c.node.n1.pod.<uid>.pause`. */
export function podUidOf(address: string): string {
  return unescapeToken(address.split('.')[4] ?? '');
}

/** Returns the name of a pod if the API has it, otherwise its uid. */
export function podTitle(uid: string, objects: StoredObjects): string {
  for (const [key, { metadata }] of objects.of<Pod>('pods')) if (metadata.uid === uid) return `pod ${key}`;
  return `the pod with uid ${uid}`;
}
