/** Tests of kube-proxy's writes of the forwarding table. */

import { describe, expect, test } from 'vitest';
import { testActor } from '../../../engine/actor-test-kit.ts';
import { defaultsOf } from '../../../protocol/flags.ts';
import type { HostCheck } from '../../../protocol/messages/balancers.ts';
import type { RulesApplied, RulesFlushed } from '../../../protocol/messages/forwarding-rules.ts';
import type { InformerChanged, InformerSynced, ObjectDelta } from '../../../protocol/messages/informer.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { kubeProxy } from './actor.ts';
import { flags } from './flags.ts';

const web = (port = 80): KubernetesObject =>
  ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'web', namespace: 'shop' },
    spec: { clusterIP: '10.96.0.7', ports: [{ port }] },
  }) as KubernetesObject;
const dbOf = (name: string): KubernetesObject =>
  ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name, namespace: 'shop' },
    spec: { clusterIP: '10.96.0.8', ports: [{ port: 6379 }] },
  }) as KubernetesObject;
const webSlice = (ips: readonly string[], name = 'web-x'): KubernetesObject =>
  ({
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name, namespace: 'shop', labels: { 'kubernetes.io/service-name': 'web' } },
    addressType: 'IPv4',
    endpoints: ips.map((ip) => ({ addresses: [ip], hints: { forZones: [{ name: ip === '10.244.1.2' ? 'a' : 'b' }] } })),
    ports: [{ name: '', port: 8080, protocol: 'TCP' }],
  }) as unknown as KubernetesObject;
const node = (zone: string): KubernetesObject => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name: 'n1', labels: { 'topology.kubernetes.io/zone': zone } },
});
const slices = 'endpointslices.discovery.k8s.io';

function proxy() {
  const s = testActor(kubeProxy, {
    address: 'c.node.n1.kube-proxy',
    input: { node: 'n1', nodeIP: '172.18.0.2', apiserver: 'c.master.apiserver', config: defaultsOf(flags) },
  });
  const tell = (resource: string, ...changes: ObjectDelta[]) =>
    s.send<InformerChanged>('informer.changed', { resource, changes });
  const synced = (resource: string) => s.send<InformerSynced>('informer.synced', { resource });
  const added = (object: KubernetesObject): ObjectDelta => ({ type: 'ADDED', object });
  const applied = () => {
    const [write] = s.take('rules.apply');
    if (write === undefined) throw new Error('nothing was written');
    s.answer<RulesApplied>(write, 'rules.applied', { count: 0 });
    return write.body;
  };
  return { s, tell, synced, added, applied };
}

/** Returns a kube-proxy that has written its first rules: for the Services web and db, and one endpoint of web. */
function startedProxy() {
  const p = proxy();
  p.tell('services', p.added(web()), p.added(dbOf('db')));
  p.tell(slices, p.added(webSlice(['10.244.1.2'])));
  p.synced('services');
  p.synced(slices);
  p.synced('nodes');
  p.s.advance(1);
  return { ...p, first: p.applied() };
}

describe('kube-proxy', () => {
  test('writes nothing before the Services, their slices and the node have synced', () => {
    const { s, tell, synced, added } = proxy();
    tell('services', added(web()));
    synced('services');
    s.advance(60_000);
    expect(s.take('rules.apply')).toEqual([]);
    expect(s.state).toBe('syncing');
  });

  test('replaces the whole table first', () => {
    const { first } = startedProxy();
    expect(first).toMatchObject({ replace: true, remove: [], set: [{ key: 'shop/web:' }, { key: 'shop/db:' }] });
  });

  test('writes only changes afterwards, at most once a second', () => {
    const { s, tell, applied } = startedProxy();
    tell(slices, { type: 'MODIFIED', object: webSlice(['10.244.1.2', '10.244.2.2']) });
    s.advance(500);
    tell(slices, { type: 'MODIFIED', object: webSlice(['10.244.2.2']) });
    expect(s.take('rules.apply')).toEqual([]);
    s.advance(500);
    const write = applied();
    expect(write.replace).toBe(false);
    expect(write.set).toMatchObject([{ key: 'shop/web:', endpoints: [{ ip: '10.244.2.2', port: 8080 }] }]);
    s.advance(600_000);
    expect(s.sent).toEqual([]);
  });

  test('sends traffic to the endpoints of all slices', () => {
    const { s, tell, added, applied } = startedProxy();
    tell(slices, added(webSlice(['10.244.2.2'], 'web-y')));
    s.advance(1000);
    expect(applied().set[0].endpoints).toHaveLength(2);
    tell(slices, { type: 'DELETED', object: webSlice(['10.244.1.2']) });
    s.advance(1000);
    expect(applied().set[0].endpoints).toEqual([{ ip: '10.244.2.2', port: 8080 }]);
  });

  test('prefers the endpoints for its zone as soon as it knows the zone', () => {
    const { s, tell, added, applied } = startedProxy();
    tell(slices, added(webSlice(['10.244.2.2'], 'web-y')));
    tell('nodes', added(node('b')));
    s.advance(1000);
    expect(applied().set).toMatchObject([{ endpoints: [{ ip: '10.244.2.2' }] }]);
    tell('nodes', { type: 'MODIFIED', object: node('b') });
    s.advance(60_000);
    expect(s.sent).toEqual([]);
  });

  test('writes nothing for a change that leaves the rules as they are, and does not wait after it', () => {
    const { s, tell, applied } = startedProxy();
    s.advance(1000);
    tell(slices, { type: 'MODIFIED', object: webSlice(['10.244.1.2']) });
    s.advance(100);
    expect(s.sent).toEqual([]);
    tell(slices, { type: 'MODIFIED', object: webSlice(['10.244.2.2']) });
    s.advance(1);
    expect(applied().set).toHaveLength(1);
  });

  test('tells load balancers which Services have a ready pod on the node, and whether the node stays', () => {
    const { s, tell } = startedProxy();
    const check = () => {
      s.send<HostCheck>('host.check', { services: ['shop/web', 'shop/db'] });
      return s.take('host.checked')[0]?.body;
    };
    const endpoint = (nodeName: string, ready = true) =>
      tell(slices, {
        type: 'MODIFIED',
        object: {
          ...webSlice([]),
          endpoints: [
            { addresses: ['10.244.1.2'], nodeName, conditions: { ready, serving: true, terminating: !ready } },
          ],
        } as KubernetesObject,
      });
    endpoint('n2');
    expect(check()).toEqual({ isStaying: true, served: [] });
    endpoint('n1');
    expect(check()).toEqual({ isStaying: true, served: ['shop/web'] });
    endpoint('n1', false);
    expect(check()).toEqual({ isStaying: true, served: [] });
    const taints = [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }];
    tell('nodes', { type: 'MODIFIED', object: { ...node(''), spec: { taints } } as KubernetesObject });
    expect(check()).toEqual({ isStaying: false, served: [] });
  });

  test('removes the rules of a deleted Service', () => {
    const { s, tell, applied } = startedProxy();
    tell('services', { type: 'DELETED', object: dbOf('db') });
    s.advance(1000);
    expect(applied()).toEqual({ replace: false, set: [], remove: ['shop/db:'] });
  });

  test('replaces the whole table after a write without a reply', () => {
    const { s, tell, applied } = startedProxy();
    tell('services', { type: 'DELETED', object: dbOf('db') });
    s.advance(1000);
    s.take('rules.apply');
    s.advance(5000);
    expect(applied()).toMatchObject({ replace: true, set: [{ key: 'shop/web:' }] });
  });

  test("replaces the whole table after the node's network has restarted", () => {
    const { s, applied } = startedProxy();
    s.send<RulesFlushed>('rules.flushed', undefined);
    s.advance(1000);
    expect(applied()).toMatchObject({ replace: true, set: [{ key: 'shop/web:' }, { key: 'shop/db:' }] });
  });
});
