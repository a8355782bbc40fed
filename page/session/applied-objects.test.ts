/** Tests of what a story of a live cluster begins with. */

import { expect, test } from 'vitest';
import type { TrafficInput } from '../../protocol/messages/traffic.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { parseStory } from '../../story/parse-story.ts';
import { writeApplied } from './applied-objects.ts';

const labels = { app: 'web' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
const spec = { replicas: 2, selector: { matchLabels: labels }, template };
const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: 'u', controller: true };
const metadata = { namespace: 'default', uid: 'u', resourceVersion: '7', creationTimestamp: '2026-01-01T00:00:00Z' };
const objects = [
  { apiVersion: 'v1', kind: 'ConfigMap', metadata: { ...metadata, name: 'kube-root-ca.crt' } },
  {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    metadata: { ...metadata, name: 'web-1', ownerReferences: [owner] },
    spec,
  },
  { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { ...metadata, name: 'web' }, spec, status: { replicas: 2 } },
] as unknown as KubernetesObject[];

// Regression: the story had neither the manifests nor the traffic of the cluster.
test('a story has the objects that users applied, and their requests', () => {
  const traffic = { name: 'traffic-1', target: 'http://web/', ratePerSecond: 20 } as TrafficInput;
  const text = `name: copied\n${writeApplied(objects, [traffic])}end: 1m\n`;
  const { story } = parseStory(text, { file: 'story.yaml', folder: '' });
  expect(story.traffic).toEqual([{ name: 'traffic-1', to: 'http://web/', rate: '20/s' }]);
  expect(story.manifests).toMatchObject([{ kind: 'Deployment', metadata: { name: 'web' }, spec: { replicas: 2 } }]);
  expect(text).not.toContain('status');
});
