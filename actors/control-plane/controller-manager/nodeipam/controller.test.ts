/** Tests of the node IPAM controller. The test acts as its informer and the API server. */

import { describe, expect, test } from 'vitest';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import { node } from '../testing/objects.ts';
import { testController } from '../testing/stage.ts';
import { nodeIpamReconciler as rule } from './controller.ts';

const small = { 'cluster-cidr': '10.244.0.0/23' };
const withCidr = (name: string, podCIDR: string) => node(name, 'True', { spec: { podCIDR, podCIDRs: [podCIDR] } });
const conflict = failure.conflict('nodes', 'n', 'changed');

test('each node gets a range of its own', () => {
  const p = testController(rule, [node('n1'), node('n2')]);
  const patches = p.takeRequests().map(({ body }) => [body.name, body.patch.spec]);
  expect(patches).toEqual([
    ['n1', { podCIDR: '10.244.0.0/24', podCIDRs: ['10.244.0.0/24'] }],
    ['n2', { podCIDR: '10.244.1.0/24', podCIDRs: ['10.244.1.0/24'] }],
  ]);
});

test('existing nodes keep their ranges, whatever the order of their events', () => {
  const p = testController(rule, [node('n1'), withCidr('n2', '10.244.0.0/24')]);
  expect(p.takeOnlyRequest().body).toMatchObject({ name: 'n1', patch: { spec: { podCIDR: '10.244.1.0/24' } } });
});

test('by default there is room for more nodes than Flannel has', () => {
  const all = Array.from({ length: 256 }, (_, i) => withCidr(`n${i}`, `10.244.${i}.0/24`));
  const p = testController(rule, [...all, node('new')]);
  expect(p.takeOnlyRequest().body.patch.spec.podCIDR).toBe('10.245.0.0/24');
});

test('when the default range is used up, nodes get free ranges of class E', () => {
  const p = testController(rule, [withCidr('all', '10.128.0.0/9'), withCidr('n1', '240.0.0.0/24'), node('new')]);
  expect(p.takeOnlyRequest().body.patch.spec.podCIDR).toBe('240.0.1.0/24');
});

test('addresses of Services are not assigned to pods', () => {
  const p = testController(rule, [node('n1')], { ...small, 'service-cluster-ip-range': '10.244.0.0/24' });
  expect(p.takeOnlyRequest().body.patch.spec.podCIDR).toBe('10.244.1.0/24');
});

test('the range of a deleted node is released', () => {
  const first = withCidr('n1', '10.244.0.0/24');
  const second = withCidr('n2', '10.244.1.0/24');
  const p = testController(rule, [first, second], small);
  p.remove(first);
  p.add(node('n3'));
  expect(p.takeOnlyRequest().body.patch.spec.podCIDR).toBe('10.244.0.0/24');
});

describe('when no range is left', () => {
  test('the node gets an event, and a range as soon as one is released', () => {
    const first = withCidr('n1', '10.244.0.0/24');
    const second = withCidr('n2', '10.244.1.0/24');
    const p = testController(rule, [first, second], small);
    p.add(node('n3'));
    expect(p.events()).toEqual(['CIDRNotAvailable: Node n3 status is now: CIDRNotAvailable']);
    expect(p.takeRequests()).toEqual([]);
    p.remove(second);
    p.advance(5);
    expect(p.takeOnlyRequest().body).toMatchObject({ name: 'n3', patch: { spec: { podCIDR: '10.244.1.0/24' } } });
  });
});

describe('a range that cannot be written', () => {
  test('is tried three times and then released, with an event for the node', () => {
    const p = testController(rule, [node('n1')], small);
    for (let i = 0; i < 3; i++) p.refuse(p.takeOnlyRequest(), conflict);
    expect(p.events()).toEqual(['CIDRAssignmentFailed: Node n1 status is now: CIDRAssignmentFailed']);
    expect(p.stage.memory.known.cidrs.used.size).toBe(0);
    p.advance(5);
    expect(p.takeOnlyRequest().body.name).toBe('n1');
  });

  test('stays allocated if it may have been written', () => {
    const p = testController(rule, [node('n1')], small);
    for (let i = 0; i < 3; i++) p.refuse(p.takeOnlyRequest(), failure.timeout('context deadline exceeded'));
    expect(p.stage.memory.known.cidrs.used.size).toBe(1);
  });

  test('is released if the node has another range by now', () => {
    const p = testController(rule, [node('n1')], { 'cluster-cidr': '10.244.0.0/16' });
    const call = p.takeOnlyRequest();
    p.change(withCidr('n1', '10.244.9.0/24'));
    p.refuse(call, conflict);
    expect(p.takeRequests()).toEqual([]);
    expect([...p.stage.memory.known.cidrs.used]).toEqual([9]);
  });

  test('is released if the node is gone', () => {
    const p = testController(rule, [node('n1')]);
    const call = p.takeOnlyRequest();
    p.remove(node('n1'));
    p.refuse(call, failure.notFound('nodes', 'n1'));
    expect(p.takeRequests()).toEqual([]);
    expect(p.stage.memory.known.cidrs.used.size).toBe(0);
  });
});
