/** Tests of the service controller. The test acts as its informers and the API server. */

import { describe, expect, test } from 'vitest';
import { cleanupFinalizer } from '../../../../protocol/kubernetes/kinds/core/balanced-services.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { type BalancerSettings, balancerKinds } from '../../../../protocol/load-balancing.ts';
import type { Service } from '../../../../protocol/objects.ts';
import type { ControllerManagerConfig } from '../../../control-plane/controller-manager/flags.ts';
import { node, service } from '../../../control-plane/controller-manager/testing/objects.ts';
import {
  type ControllerTest,
  describeCalls,
  testController,
} from '../../../control-plane/controller-manager/testing/stage.ts';
import { serviceBalancerReconciler } from './controller.ts';

/** The controller with a cloud that agrees at once. `test/scenarios/refused-balancers.story.test.ts` has one that does not. */
const rule: typeof serviceBalancerReconciler = {
  ...serviceBalancerReconciler,
  stages: Object.fromEntries(
    Object.entries(serviceBalancerReconciler.stages).map(([name, stage]) => {
      if (!['ensuring', 'deleting', 'updating'].includes(name)) return [name, stage];
      const after: typeof stage.after = (self, data, _answers, key) =>
        stage.after(self, data, [{ object: service() }], key);
      return [name, { next: stage.next, after }];
    }),
  ),
};

const balanced = (name = 'web', spec: object = {}) =>
  service({ meta: { name, uid: name }, spec: { type: 'LoadBalancer', ...spec } });

const nodes = [node('n1'), node('n2')];

/** Answers all requests as the API server would, and returns the Service as it is then. */
function settle<T>(p: ControllerTest<T>, start: Service): Service {
  let current = start;
  for (let calls = p.takeRequests(); calls.length > 0; calls = p.takeRequests())
    for (const call of calls) {
      const { metadata, status } = call.body.patch;
      if (metadata?.finalizers) current = withMeta(current, metadata);
      else if (metadata) current = withMeta(current, { finalizers: undefined });
      if (status) current = { ...current, status };
      p.ok(call, current);
      p.change(current);
    }
  return current;
}

const addressIn = ({ status }: Service) => status?.loadBalancer?.ingress?.[0]?.ip;

describe('a Service of type LoadBalancer', () => {
  test('gets a finalizer, then an address', () => {
    const web = balanced();
    const p = testController(rule, [...nodes, web]);
    const first = p.takeOnlyRequest();
    expect(describeCalls([first])).toEqual(['patch services/web status']);
    expect(first.body.patch).toEqual({ metadata: { finalizers: [cleanupFinalizer] } });
    p.ok(first);
    expect(p.takeOnlyRequest().body.patch).toEqual({
      status: { loadBalancer: { ingress: [{ ip: '203.0.113.1', ipMode: 'VIP' }] } },
    });
    expect(p.events()).toEqual([
      'EnsuringLoadBalancer: Ensuring load balancer',
      'EnsuredLoadBalancer: Ensured load balancer',
    ]);
  });

  test('has an address of its own, or the one that it asks for', () => {
    const p = testController(rule, nodes);
    const wanted = balanced('wanted', { loadBalancerIP: '203.0.113.1' });
    const addresses = [wanted, balanced('a'), balanced('b')].map((one) => addressIn(settle(p, p.add(one))));
    expect(addresses).toEqual(['203.0.113.1', '203.0.113.2', '203.0.113.3']);
    settle(p, p.add(balanced('late', { loadBalancerIP: '203.0.113.2' })));
    expect(p.events().at(-1)).toBe(
      'SyncLoadBalancerFailed: Error syncing load balancer: failed to ensure load balancer: requested ip "203.0.113.2" is in use by another load balancer',
    );
  });

  test('keeps its address when another leader takes over', () => {
    const p = testController(rule, nodes);
    const first = settle(p, p.add(balanced('first')));
    const second = settle(p, p.add(balanced('second')));
    expect(testController(rule, [...nodes, second, first, balanced('new')]).takeRequests()).toHaveLength(1);
  });

  test('loses its load balancer before it is deleted', () => {
    const p = testController(rule, nodes);
    const web = settle(p, p.add(balanced()));
    p.change(withMeta(web, { deletionTimestamp: '2026-01-01T00:01:00Z' }));
    const call = p.takeOnlyRequest();
    expect(call.body.patch).toEqual({ metadata: { '$deleteFromPrimitiveList/finalizers': [cleanupFinalizer] } });
    p.ok(call);
    p.remove(web);
    expect(p.events().slice(2)).toEqual([
      'DeletingLoadBalancer: Deleting load balancer',
      'DeletedLoadBalancer: Deleted load balancer',
    ]);
  });

  test('loses it with its type, and the address is free again', () => {
    const p = testController(rule, nodes);
    const web = settle(p, p.add(balanced()));
    const plain = settle(p, p.change({ ...web, spec: { ...web.spec, type: 'ClusterIP' } }));
    expect(plain.metadata.finalizers).toBeUndefined();
    expect(addressIn(plain)).toBeUndefined();
    expect(addressIn(settle(p, p.add(balanced('next'))))).toBe('203.0.113.1');
  });

  test('is left alone if another controller has its class, and so are other types', () => {
    const p = testController(rule, [...nodes, balanced('other', { loadBalancerClass: 'example.com/lb' }), service()]);
    expect(p.takeRequests()).toEqual([]);
    expect(p.events()).toEqual([]);
  });
});

describe('the cloud of a load balancer', () => {
  const told = (annotations: Record<string, string>, settings: BalancerSettings = {}) => {
    const p = testController(rule, nodes, { 'load-balancers': settings });
    settle(p, p.add(service({ meta: { name: 'web', uid: 'web', annotations }, spec: { type: 'LoadBalancer' } })));
    const failed = p.events().find((event) => event.startsWith('SyncLoadBalancerFailed'));
    return failed ?? p.toldCloud.find(({ type }) => type === 'balancer.set')?.body;
  };
  const aws = 'service.beta.kubernetes.io/aws-load-balancer';

  test('is told by the annotations of the Service, unless the cluster says it', () => {
    expect(told({}).behaviour).toEqual(balancerKinds['google-nlb']);
    expect(told({ [`${aws}-scheme`]: 'internet-facing' }).behaviour).toEqual(balancerKinds['aws-nlb']);
    expect(told({ [`${aws}-scheme`]: 'internet-facing' }, { like: 'azure' }).behaviour).toEqual(balancerKinds.azure);
  });

  test('can have values of its own, for all Services or for one', () => {
    const settings = { like: 'aws-nlb', drainMs: 5000 } as const;
    expect(told({}, settings).behaviour).toEqual({ ...balancerKinds['aws-nlb'], drainMs: 5000 });
    const own = told({ 'troupe/load-balancer': '{"delayMs": 0}' }, settings).behaviour;
    expect(own).toEqual({ ...balancerKinds['aws-nlb'], drainMs: 5000, delayMs: 0 });
    expect(told({ 'troupe/load-balancer': 'azure' }, settings).behaviour).toEqual(balancerKinds.azure);
    expect(told({ 'troupe/load-balancer': '{"drain": 5}' })).toContain(
      'annotation troupe/load-balancer has an unknown field "drain"; fields: like, ',
    );
  });

  test.each([
    ['aws-nlb', { [`${aws}-nlb-target-type`]: 'ip' }],
    ['aws-alb', { 'alb.ingress.kubernetes.io/target-type': 'ip' }],
    ['google-alb', { 'cloud.google.com/neg': '{"ingress": true}' }],
  ] as const)('%s has pods as targets if its own controller would', (like, annotations) => {
    expect(told(annotations, { like }).usesPods).toBe(true);
    expect(told({}, { like }).usesPods).toBeUndefined();
    expect(told(annotations, { like: 'azure' }).usesPods).toBeUndefined();
  });
});

test('its load balancer loses cordoned nodes only with the rules before v1.19', () => {
  const hostsWith = (behaviours: ControllerManagerConfig['old-behaviours']) => {
    const p = testController(rule, nodes, { 'old-behaviours': behaviours });
    settle(p, p.add(balanced()));
    p.change(node('n1', 'True', { spec: { unschedulable: true } }));
    p.advance(1000);
    p.takeRequests();
    return p.toldCloud.at(-1)?.body.hosts;
  };
  expect(hostsWith([])).toEqual(['n1', 'n2']);
  expect(hostsWith(['kubernetes#65013'])).toEqual(['n2']);
});

test('its load balancer follows the nodes, without excluded ones and those that the autoscaler deletes', () => {
  const p = testController(rule, nodes);
  settle(p, p.add(balanced()));
  const told = () => p.events().slice(2);
  const hosts = () => {
    p.advance(1000);
    p.takeRequests();
    return p.toldCloud.at(-1)?.body.hosts;
  };
  const excluded = { labels: { 'node.kubernetes.io/exclude-from-external-load-balancers': '' } };
  p.change(node('n1', 'False'));
  p.change(node('n1', 'True', { spec: { unschedulable: true } }));
  expect(hosts()).toEqual(['n1', 'n2']);
  expect(told()).toEqual([]);
  p.change(node('n1', 'True', { meta: excluded }));
  expect(hosts()).toEqual(['n2']);
  expect(told()).toEqual(['UpdatedLoadBalancer: Updated load balancer with new hosts']);
  p.remove(node('n2'));
  expect(hosts()).toEqual([]);
  expect(told().slice(1)).toEqual(['UnAvailableLoadBalancer: There are no available nodes for LoadBalancer']);
  p.add(node('n3', 'True', { taints: [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }] }));
  expect(hosts()).toEqual([]);
  expect(told()).toHaveLength(2);
});
