/** A cluster that runs on says each assumption once, and leaves to a real controller what that one watches. */

import { expect, test } from 'vitest';
import { actorDefinitions } from '../../cluster/components.ts';
import { Kubectl } from '../../cluster/kubectl/kubectl.ts';
import { setUpCluster } from '../../cluster/set-up.ts';
import { Engine } from '../../engine/engine.ts';
import type { Message } from '../../protocol/message.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import { clusterSpecOf } from '../story-cluster.ts';
import { LiveAssumptions } from './live-assumptions.ts';
import { ReportedOmissions } from './reported-omissions.ts';
import { definition } from './testing/small-app.ts';

function start() {
  const engine = new Engine({ seed: 1, definitions: actorDefinitions });
  const cluster = setUpCluster(engine, {
    cluster: clusterSpecOf({ name: 'a', cluster: { nodes: 1 } }),
    isSupervised: false,
  });
  const assumptions = new LiveAssumptions(engine, cluster.spec);
  engine.runFor(5000);
  const kubectl = new Kubectl(cluster);
  const client = engine.addExternalActor(cluster.hostActorAddress('gateway'), () => {});
  const look = () => {
    engine.runFor(3000);
    return assumptions.takeNew().map(({ text }) => text);
  };
  const apply = (object: object) => kubectl.apply(object as KubernetesObject);
  return { cluster, client, look, apply, user: { name: 'admin', groups: ['system:masters'] } };
}

test('custom objects are named once, except those that a client watches', () => {
  const { cluster, client, look, apply, user } = start();
  for (const kind of ['Widget', 'Gadget']) {
    apply(definition('example.com', kind));
    apply({ apiVersion: 'example.com/v1', kind, metadata: { name: 'a', namespace: 'default' } });
  }
  expect(look()).toEqual([]);
  client.open(cluster.apiserver, 'object.watch', { resource: 'gadgets.example.com', user });
  expect(look()).toEqual(['nothing acts on Widget/a']);
  expect(look()).toEqual([]);
});

test('a Go program is taken to act on the custom kinds that it watches, but not on built-in ones', () => {
  const reported = new ReportedOmissions(clusterSpecOf({ name: 'a' }), {
    isPaused: () => false,
    inputOf: () => undefined,
  });
  const watch = (from: string, resource: string) =>
    reported.delivered({ type: 'object.watch', from, body: { resource, user: { name: 'a' } } } as Message, 'a');
  const container = 'c.node.node-1.pod.1234.container.manager';
  watch(container, 'gadgets.example.com');
  watch(container, 'ingresses.networking.k8s.io');
  watch(`${container}.informer.routes`, 'httproutes.gateway.networking.k8s.io');
  watch('c.master.controller-manager.0.garbage-collector', 'widgets.example.com');
  expect([...reported.watched]).toEqual(['gadgets.example.com']);
});

test('the annotations in the domain of a watched custom kind are left to its controller', () => {
  const { cluster, client, look, apply, user } = start();
  const annotations = { 'gadgets.dev/size': 'large', 'ca.gadgets.dev/inject': 'true', 'my-gadgets.dev/size': 'large' };
  apply(definition('gadgets.dev', 'Gadget'));
  client.open(cluster.apiserver, 'object.watch', { resource: 'gadgets.gadgets.dev', user });
  apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'a', namespace: 'default', annotations } });
  expect([...look(), ...look()]).toEqual(['the annotation my-gadgets.dev/size of ConfigMap/a has no effect']);
});
