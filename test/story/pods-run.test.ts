/** A pod that waits for the disk of another one waits for ever in Kubernetes too. */

import { expect, test } from 'vitest';
import { reasonsOf } from '../../lab/runs/trial/reasons.ts';
import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { deployment } from '../../story/assumptions/testing/small-app.ts';
import { parseStory } from '../../story/parse-story.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';

test('it violates no invariant, and the kubelet records no event about its wait', () => {
  const storage = 'storage.k8s.io/v1';
  const claim = {
    accessModes: ['ReadWriteOnce'],
    storageClassName: 'disks',
    resources: { requests: { storage: '1Gi' } },
  };
  const onNode = (name: string, node: string) =>
    deployment(
      name,
      { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
      { nodeName: node, volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
    );
  const story = {
    name: 'two pods, one disk',
    cluster: { nodes: 2 },
    manifests: [
      { apiVersion: storage, kind: 'CSIDriver', metadata: { name: 'ebs.csi.aws.com' }, spec: {} },
      { apiVersion: storage, kind: 'StorageClass', metadata: { name: 'disks' }, provisioner: 'ebs.csi.aws.com' },
      { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: claim },
      onNode('old', 'node-1'),
    ],
    story: [{ when: { ready: 'all' } }, { apply: onNode('new', 'node-2') }],
    end: '4m',
    expect: [
      { event: { reason: 'FailedAttachVolume', message: 'Multi-Attach', count: '>= 1' } },
      { event: { reason: 'FailedMount', message: 'deadline exceeded', count: 0 } },
    ],
  };
  const result = runOnce(parseStory(JSON.stringify(story), { file: 'a.yaml', folder: '' }), silentReporter);
  expect(reasonsOf(result)).toEqual([]);
});

test('nor does a pod whose volume cannot be mounted', () => {
  const volumes = [{ name: 'tls', secret: { secretName: 'gone' } }];
  const story = {
    name: 'a Secret is missing',
    manifests: [deployment('web', { volumeMounts: [{ name: 'tls', mountPath: '/tls' }] }, { volumes })],
    end: '1m',
    expect: [{ event: { reason: 'FailedMount', count: '>= 1' } }],
  };
  const result = runOnce(parseStory(JSON.stringify(story), { file: 'a.yaml', folder: '' }), silentReporter);
  expect(reasonsOf(result)).toEqual([]);
});
