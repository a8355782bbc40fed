/** Tests of the warnings about names that stand for nothing. */

import { expect, test } from 'vitest';
import { describeMistake } from '../../protocol/text/input-error.ts';
import { parseStory } from '../parse-story.ts';

const story = `
name: a shop
cluster:
  nodes: 1
  images:
    - { image: example/carts }
    - { image: "example/cart:2" }
    - { image: example/shop, workload: { dependencies: [{ target: "crat:80" }, { target: "127.0.0.1:90" }] } }
manifests:
  - { apiVersion: v1, kind: Service, metadata: { name: cart }, spec: { selector: { app: cart }, ports: [{ port: 80 }] } }
  - apiVersion: v1
    kind: Pod
    metadata: { name: cart }
    spec: { containers: [{ name: a, image: "example/cart:1" }, { name: b, image: "example/shop:1" }] }
traffic:
  - { name: lost, to: "http://carr/x", rate: 1/s }
  - { name: right, to: "http://cart.default:80", rate: 1/s }
  - { name: node, to: "http://node-1:30080", rate: 1/s }
  - { name: outside, to: "http://api.example.com/", rate: 1/s }
`;

test('warns of images that no container uses, and of hosts that are no Service, with the nearest name', () => {
  const { warnings } = parseStory(story, { file: 'a.yaml', folder: '' });
  expect(warnings.map(describeMistake)).toEqual([
    'a.yaml:6:16: cluster.images[0].image: no container uses "example/carts"\n    fix: did you mean "example/cart"?',
    'a.yaml:16:23: traffic[0].to: there is no Service "carr"\n    fix: did you mean "cart"?',
    'a.yaml:8:67: cluster.images[2].workload.dependencies[0].target: there is no Service "crat"\n    fix: did you mean "cart"?',
  ]);
});

test.each([
  ['http://cart:8080/', {}, [], ['Service "cart" has no port 8080; use port 81 or 443']],
  ['http://cart.default.svc/x:81', {}, [], ['Service "cart" has no port 80; use port 81 or 443']],
  ['http://cart:443/', {}, [], []],
  ['http://cart:8080/', { clusterIP: 'None' }, [], []],
  ['http://cart:8080/', {}, [{ patch: { 'svc/cart': { spec: { ports: [{ name: 'c', port: 8080 }] } } } }], []],
])('warns of a port that the Service never has: %s %j %j', (to, spec, steps, expected) => {
  const ports = [81, 443].map((port) => ({ name: `p${port}`, port }));
  const manifests = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'cart' }, spec: { ports, ...spec } };
  const text = JSON.stringify({ name: 'a', manifests, traffic: [{ name: 'a', to, rate: '1/s' }], story: steps });
  const { warnings } = parseStory(text, { file: 'a.yaml', folder: '' });
  expect(warnings.map(({ what, fix }) => `${what}; ${fix}`)).toEqual(expected);
});
