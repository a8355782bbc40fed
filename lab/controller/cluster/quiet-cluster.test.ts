/** Tests of the waits in a live cluster. */

import { expect, test } from 'vitest';
import type { EphemeralCluster } from './ephemeral-cluster.ts';
import { QuietWatch } from './quiet-cluster.ts';

test('a wait ends with its cluster, whose clock then stands still', async () => {
  const stopped = { running: Promise.resolve(), read: () => {} } as unknown as EphemeralCluster;
  const watch = new QuietWatch(stopped, undefined, { now: () => 0 });
  expect(await watch.until(() => false, 1_000)).toBe(false);
});
