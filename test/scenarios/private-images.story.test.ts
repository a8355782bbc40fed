/**
 * Goal: a pod gets a private image only with a pull secret that has the right credentials for its registry.
 *
 * Method: pods with right, wrong and missing secrets start on one node.
 */

import { expect, test } from 'vitest';
import { encodeBase64 } from '../../protocol/kubernetes/base64.ts';
import type { Pod } from '../../protocol/objects.ts';
import { startTestCluster, type TestCluster } from '../test-cluster.ts';

const cart = 'registry.example.com/shop/cart:1';
const images = [
  { image: 'registry.example.com/*', credentials: 'ci:secret' },
  { image: cart, workload: { startupMs: 100 } },
  { image: 'redis', credentials: 'ci:secret' },
];
const login = { username: 'ci', password: 'secret' };

function addSecret(cluster: TestCluster, name: string, auths: object, type = 'kubernetes.io/dockerconfigjson') {
  const stringData = { '.dockerconfigjson': JSON.stringify({ auths }), '.dockercfg': JSON.stringify(auths) };
  cluster.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name }, type, stringData });
}

function stateOf(cluster: TestCluster, name: string): string | undefined {
  const { state } = cluster.get<Pod>('pods', name).status?.containerStatuses?.[0] ?? {};
  return state?.running ? 'Running' : state?.waiting?.reason;
}

/** Starts a pod, and returns what its container does after the first attempt. */
function start(cluster: TestCluster, name: string, secrets: string[], image = cart, imagePullPolicy?: string) {
  const containers = [{ name: 'main', image, imagePullPolicy }];
  const spec = { containers, imagePullSecrets: secrets.map((secret) => ({ name: secret })) };
  cluster.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  cluster.until(`${name} has tried`, () => /Running|Err/.test(stateOf(cluster, name) ?? ''));
  return stateOf(cluster, name);
}

test('a pod whose pull secret is missing says so, and starts once the secret is there', () => {
  const cluster = startTestCluster({ nodes: 1, images });
  expect(start(cluster, 'cart', ['login'])).toBe('ErrImagePull');
  cluster.advance(1000);
  expect(cluster.events('cart').join('\n')).toMatch(/Unable to retrieve some image pull secrets \(login\)/);
  expect(cluster.events('cart').join('\n')).toMatch(/pull access denied/);
  addSecret(cluster, 'login', { 'registry.example.com': login });
  cluster.until('it runs', () => stateOf(cluster, 'cart') === 'Running');
});

test('a private image that is on the node serves only pods that have its credentials', () => {
  const cluster = startTestCluster({ nodes: 1, images });
  addSecret(cluster, 'login', { 'registry.example.com': login });
  addSecret(cluster, 'old', { 'registry.example.com': { ...login, password: 'expired' } });
  expect(start(cluster, 'first', ['old', 'login'])).toBe('Running');
  expect(start(cluster, 'same', ['login'], cart, 'Never')).toBe('Running');
  expect(start(cluster, 'none', [])).toBe('ErrImagePull');
  expect(start(cluster, 'wrong', ['old'])).toBe('ErrImagePull');
  expect(start(cluster, 'never', [], cart, 'Never')).toBe('ErrImageNeverPull');
});

test('credentials count only for the registry and the path that they name, in a Secret of the right type', () => {
  const cluster = startTestCluster({ nodes: 1, images });
  const cases: [result: string, auths: object, type?: string][] = [
    ['Running', { 'https://registry.example.com/v2/': { auth: encodeBase64('ci:secret') } }],
    ['Running', { '*.example.com/shop': login }],
    ['Running', { 'registry.example.com': login }, 'kubernetes.io/dockercfg'],
    ['ErrImagePull', { 'registry.example.com': login }, 'Opaque'],
    ['ErrImagePull', { 'registry.example.com:5000': login, '*.com': login, 'registry.example.com/bank': login }],
  ];
  const results = cases.map(([, auths, type], i) => {
    addSecret(cluster, `login-${i}`, auths, type);
    return start(cluster, `pod-${i}`, [`login-${i}`]);
  });
  expect(results).toEqual(cases.map(([result]) => result));
});

test("Docker Hub's usual address counts, and a private image stays what the catalogue says", () => {
  const cluster = startTestCluster({ nodes: 1, images });
  addSecret(cluster, 'hub', { 'https://index.docker.io/v1/': login });
  expect(start(cluster, 'none', [], 'redis:7')).toBe('ErrImagePull');
  expect(start(cluster, 'redis', ['hub'], 'redis:7')).toBe('Running');
  cluster.advance(5000);
  expect(cluster.exec('redis', ['redis-cli', 'ping']).output).toBe('PONG\n');
});
