/**
 * Checks that a deleted namespace is empty. Anything left would be unreachable, and reappear with a new namespace of
 * that name.
 */

import type { Invariant } from './invariant.ts';

export const namespaces: Invariant = {
  name: 'a deleted namespace leaves nothing',
  checks: 'all objects of a namespace when it is removed',
  watch: ({ objects }, { checked, violated }) => ({
    wrote: ({ resource, key, now }) => {
      if (resource !== 'namespaces' || now !== undefined) return;
      checked();
      for (const other of objects.resources) {
        for (const remaining of objects.of(other).keys()) {
          if (remaining.startsWith(`${key}/`))
            violated(`namespace ${key} was deleted, but ${other} ${remaining} still exists`);
        }
      }
    },
  }),
};
