/**
 * Goal: a static pod depends only on its manifest file, not on the API server or its mirror pod, and ends with the
 * file.
 *
 * Method: manifests are added to and removed from the nodes' folders, with the API server up and down.
 */

import { expect, test } from 'vitest';
import type { ManifestPlace, ManifestRemove } from '../../protocol/messages/manifest.ts';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const manifest: Pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', labels: { app: 'web' } },
  spec: { containers: [{ name: 'server', image: 'httpd:2.4', ports: [{ containerPort: 80 }] }] },
};
const kubelet = 'c.node.node-1.kubelet';
const apiserver = 'c.master.apiserver.0';
const mirror = 'web-node-1';

const placeManifest = ({ engine }: TestCluster) =>
  engine.inject<ManifestPlace>(kubelet, 'manifest.place', { file: 'web.yaml', manifest });
const removeManifest = ({ engine }: TestCluster) =>
  engine.inject<ManifestRemove>(kubelet, 'manifest.remove', { file: 'web.yaml' });

/** Returns the addresses of the program's containers on the node. */
const running = ({ engine }: TestCluster) => engine.actors('c.node.node-1.pod.*.container.server');

test('a static pod starts from a manifest on its node, and has a mirror pod', () => {
  const cluster = startTestCluster({ nodes: 2 });
  placeManifest(cluster);
  cluster.until('the mirror is Running', () => cluster.find<Pod>('pods', mirror)?.status?.phase === 'Running');
  const shown = cluster.get<Pod>('pods', mirror);
  expect(shown.spec.nodeName).toBe('node-1');
  expect(shown.metadata.annotations).toMatchObject({
    'kubernetes.io/config.source': 'file',
    'kubernetes.io/config.mirror': expect.any(String),
  });
  expect(shown.metadata.ownerReferences).toMatchObject([{ kind: 'Node', name: 'node-1' }]);
  expect(running(cluster)).toHaveLength(1);
});

test('a static pod starts together with its node', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1, staticPods: { 'web.yaml': manifest } }] });
  cluster.until('the mirror is Running', () => cluster.find<Pod>('pods', mirror)?.status?.phase === 'Running');
});

test('a static pod runs without the API server, which shows it after its return', () => {
  const cluster = startTestCluster({ nodes: 1 });
  cluster.engine.crash(apiserver);
  cluster.advance(1000);
  placeManifest(cluster);
  cluster.until('its program runs', () => running(cluster).length === 1);

  cluster.engine.restart(apiserver);
  const isShown = () => cluster.call('object.get', { resource: 'pods', namespace: 'default', name: mirror }).type;
  cluster.until('it is shown', () => isShown() === 'request.succeeded');
  cluster.until('as Running', () => cluster.get<Pod>('pods', mirror).status?.phase === 'Running');
});

test('a static pod starts with its node while the API server is down', () => {
  const cluster = startTestCluster({ nodes: [{ count: 1, staticPods: { 'web.yaml': manifest } }] });
  cluster.until('the mirror is Running', () => cluster.find<Pod>('pods', mirror)?.status?.phase === 'Running');
  cluster.engine.crash(apiserver);
  cluster.engine.powerOff('node-1');
  expect(running(cluster)).toHaveLength(0);
  cluster.engine.powerOn('node-1');
  cluster.until('its program runs again', () => running(cluster).length === 1);

  cluster.engine.restart(apiserver);
  cluster.until('the node is Ready again', () => cluster.readyNodes().length === 1);
  cluster.until('the pod too', () => cluster.readyPods('app=web').length === 1);
});

test('a static pod ends when its file is removed while the API server is down; the mirror pod follows later', () => {
  const cluster = startTestCluster({ nodes: 1 });
  placeManifest(cluster);
  cluster.until('the mirror is Running', () => cluster.find<Pod>('pods', mirror)?.status?.phase === 'Running');
  cluster.engine.crash(apiserver);
  removeManifest(cluster);
  cluster.until('its program has ended', () => running(cluster).length === 0);

  cluster.engine.restart(apiserver);
  const getMirror = () => cluster.call('object.get', { resource: 'pods', namespace: 'default', name: mirror });
  cluster.until('the mirror is gone', () => {
    const reply = getMirror();
    return reply.type === 'request.refused' && reply.body.status.code === 404;
  });
});

test('a static pod and its mirror are replaced when the file changes', () => {
  const cluster = startTestCluster({ nodes: 1 });
  placeManifest(cluster);
  cluster.until('the mirror is Running', () => cluster.find<Pod>('pods', mirror)?.status?.phase === 'Running');
  const [before = ''] = running(cluster);

  const [server] = manifest.spec.containers;
  const changed = {
    ...manifest,
    spec: { ...manifest.spec, containers: [{ ...server, name: 'server', image: 'nginx' }] },
  };
  cluster.engine.inject<ManifestPlace>(kubelet, 'manifest.place', { file: 'web.yaml', manifest: changed });
  const isReplaced = () => running(cluster).length === 1 && running(cluster)[0] !== before;
  cluster.until('another program runs, alone', isReplaced);
  const shows = () => cluster.find<Pod>('pods', mirror);
  cluster.until('the mirror shows it', () => shows()?.spec.containers[0]?.image === 'nginx');
  cluster.until('as Running', () => shows()?.status?.phase === 'Running');
});

test('a static pod survives the deletion of its mirror, which is created again', () => {
  const cluster = startTestCluster({ nodes: 1 });
  placeManifest(cluster);
  cluster.until('the mirror is Running', () => cluster.find<Pod>('pods', mirror)?.status?.phase === 'Running');
  const before = cluster.get<Pod>('pods', mirror);
  const [program = ''] = running(cluster);
  const { incarnation } = cluster.engine.inspectActor(program) ?? {};

  cluster.delete('pods', mirror);
  const isAnother = () => {
    const uid = cluster.find('pods', mirror)?.metadata.uid;
    return uid !== undefined && uid !== before.metadata.uid;
  };
  cluster.until('there is another mirror', isAnother);
  cluster.until('which is Running', () => cluster.get<Pod>('pods', mirror).status?.phase === 'Running');

  expect(running(cluster)).toEqual([program]);
  expect(cluster.engine.inspectActor(program)?.incarnation).toBe(incarnation);
});

test('a static pod survives the death of the kubelet, and ends when the file is removed', () => {
  const cluster = startTestCluster({ nodes: 1 });
  placeManifest(cluster);
  cluster.until('its program runs', () => running(cluster).length === 1);
  cluster.engine.crash(kubelet);
  cluster.advance(5000);
  expect(running(cluster)).toHaveLength(1);
  cluster.engine.restart(kubelet);
  cluster.until('the mirror is Running', () => cluster.find<Pod>('pods', mirror)?.status?.phase === 'Running');

  removeManifest(cluster);
  cluster.until('its program has ended', () => running(cluster).length === 0);
  cluster.until('the mirror is gone', () => cluster.find('pods', mirror) === undefined);
});
