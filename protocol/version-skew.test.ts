/** Tests of the versions that a cluster can have, and of those that it can have side by side. */

import { describe, expect, test } from 'vitest';
import { type ComponentVersions, refuseUpgrade, skewProblems } from './version-skew.ts';
import { defaultsOfVersion, explainVersion, readVersion } from './versions.ts';

/** A cluster of one version, with two API servers and two nodes. */
function clusterOf(version: string, others: Partial<ComponentVersions> = {}): ComponentVersions {
  const master = { 'master-0': version };
  const nodes = { 'node-1': version, 'node-2': version };
  return {
    'kube-apiserver': { 'master-0': version, 'master-1': version },
    'kube-controller-manager': master,
    'kube-scheduler': master,
    kubelet: nodes,
    'kube-proxy': nodes,
    ...others,
  };
}

test('a version can be written as in kubectl version, and an unknown one is refused with the list', () => {
  expect(['1.24', 'v1.24', 1.24, 1.3, '1.19', 'latest'].map(readVersion)).toEqual([
    '1.24',
    '1.24',
    '1.24',
    undefined,
    undefined,
    undefined,
  ]);
  expect(explainVersion('1.19')).toEqual({
    what: '"1.19" is not a known version',
    fix: 'write one from 1.20 to 1.36',
  });
  expect(explainVersion(1.3).fix).toBe('write it in quotes: "1.30"');
});

test('an older version has the defaults and bugs of that time', () => {
  expect(defaultsOfVersion('1.31', 'kube-controller-manager')).toEqual({
    'node-monitor-grace-period': '40s',
    'old-behaviours': ['kubernetes#59848'],
  });
  expect(defaultsOfVersion('1.32', 'kube-controller-manager')).toEqual({ 'old-behaviours': ['kubernetes#59848'] });
  expect(defaultsOfVersion('1.33', 'etcd')).toEqual({ 'snapshot-count': 100_000 });
  expect(defaultsOfVersion('1.36', 'kubelet')).toEqual({});
  expect(defaultsOfVersion(undefined, 'etcd')).toEqual({});
});

describe('the version skew policy', () => {
  // https://kubernetes.io/releases/version-skew-policy/ has these examples for its own newest version.
  test.each<[string, Partial<ComponentVersions>, boolean]>([
    ['API servers one minor version apart', { 'kube-apiserver': { 'master-0': '1.30', 'master-1': '1.31' } }, true],
    ['API servers two minor versions apart', { 'kube-apiserver': { 'master-0': '1.30', 'master-1': '1.32' } }, false],
    ['a kubelet three versions older', { kubelet: { 'node-1': '1.27' } }, true],
    ['a kubelet four versions older', { kubelet: { 'node-1': '1.26' } }, false],
    ['a newer kubelet', { kubelet: { 'node-1': '1.31' } }, false],
    ['a newer kube-proxy', { 'kube-proxy': { 'node-1': '1.31' } }, false],
    ['a scheduler one version older', { 'kube-scheduler': { 'master-0': '1.29' } }, true],
    ['a scheduler two versions older', { 'kube-scheduler': { 'master-0': '1.28' } }, false],
    ['a newer controller manager', { 'kube-controller-manager': { 'master-0': '1.31' } }, false],
  ])('%s', (_, others, isAllowed) => {
    expect(skewProblems(clusterOf('1.30', others)).length === 0).toBe(isAllowed);
  });

  test('lets nodes before 1.25 be only two versions behind', () => {
    const versions = clusterOf('1.27', { kubelet: { 'node-1': '1.24' }, 'kube-proxy': { 'node-1': '1.25' } });
    expect(skewProblems(versions)).toEqual([
      'kubelet 1.24 of node-1 may be at most 2 minor versions older than kube-apiserver 1.27',
    ]);
  });

  test('keeps kubelet and kube-proxy of a node together', () => {
    const versions = clusterOf('1.30', { kubelet: { 'node-1': '1.27' }, 'kube-proxy': { 'node-1': '1.24' } });
    expect(skewProblems(versions)).toContain(
      'kube-proxy 1.24 and kubelet 1.27 of node-1 may be at most 2 minor versions apart',
    );
  });
});

describe('an upgrade', () => {
  const servers = ['master-0', 'master-1'];

  test('of the API servers cannot skip a version', () => {
    expect(refuseUpgrade(clusterOf('1.30'), { 'kube-apiserver': servers }, '1.31')).toBeUndefined();
    expect(refuseUpgrade(clusterOf('1.30'), { 'kube-apiserver': servers }, '1.32')).toBe(
      'kube-apiserver 1.30 cannot become 1.32: one minor version at a time',
    );
  });

  test('is refused for what it makes wrong, and not for what was wrong before', () => {
    expect(refuseUpgrade(clusterOf('1.30'), { kubelet: ['node-1'] }, '1.31')).toBe(
      'kubelet 1.31 of node-1 would be newer than kube-apiserver 1.30',
    );
    const forced = clusterOf('1.30', { kubelet: { 'node-1': '1.31', 'node-2': '1.29' } });
    expect(refuseUpgrade(forced, { kubelet: ['node-2'] }, '1.30')).toBeUndefined();
  });
});
