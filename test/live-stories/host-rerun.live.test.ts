/** A host creates its nodes while inputs arrive, and its own trace must still rerun record by record. */

import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hasNatsServer } from '../../engine/nats/testing/server.ts';
import { StoryCluster } from './story-cluster.ts';

test.skipIf(!hasNatsServer)('the trace of a host with more nodes than boot at once reruns the same', async () => {
  const cluster = new StoryCluster();
  onTestFinished(() => cluster.stop());
  const options = ['--hosts', '2', '--nodes', '210', '--zones', 'a,b', '--name', 'a', '--port', '0'];
  const up = cluster.troupe('up', ...options, '--record', join(cluster.folder, 'run.troupe'));
  await up.until(/Ctrl-C ends it/);
  up.child.kill();
  await up.ended;
  const rerun = cluster.troupe('trace', 'rerun', join(cluster.folder, 'run.a-h2.troupe'));
  await rerun.ended;
  expect(rerun.output).toMatch(/^SAME/m);
});
