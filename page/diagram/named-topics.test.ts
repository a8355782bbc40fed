/** A sentence is about the first object that it names, and about the others of the same list. */

import { expect, test } from 'vitest';
import { topicsNamed } from './named-topics.ts';
import type { ObjectMoment, RunObjects } from './run-objects.ts';

const topics = [
  'nodes node-1',
  'pods default/web-a',
  'pods default/web-b',
  'deployments default/web',
  'services default/web',
  'clusterroles view',
  'pods blue/db-0',
  'pods green/db-0',
];
const objects = { all: new Map(topics.map((topic) => [topic, {}])) } as unknown as RunObjects;

test.each<[string, string[], string[]?]>([
  ['node-1 is lost, and with it web-a', ['nodes node-1']],
  ['on node-1 “web-a” ends', ['pods default/web-a']],
  ["container web of web-a's pod", ['pods default/web-a']],
  ['kills web-a, -b.', ['pods default/web-a', 'pods default/web-b']],
  ['scales deploy/web', ['deployments default/web']],
  ['the Service web: empty', ['services default/web']],
  ['web is slow', ['deployments default/web', 'services default/web']],
  ['a view of nothing', []],
  ['deletes clusterrole view', ['clusterroles view']],
  ['kube-scheduler-2 crashes', ['component scheduler']],
  ['c.master.etcd.1 crashes', ['component etcd']],
  ['db-0 ends', ['pods blue/db-0', 'pods green/db-0']],
  ['db-0 ends', ['pods green/db-0'], ['pods blue/a', 'pods green/a', 'nodes node-1']],
  ['db-0 in blue ends', ['pods blue/db-0'], ['pods green/a']],
])('%s: %j', (sentence, named, acted = []) => {
  const acts = acted.map((topic) => ({ topic, atMs: 0 }) as ObjectMoment);
  expect(topicsNamed(sentence, acts, objects, [])).toEqual(named);
});
