import { beforeEach, describe, expect, test } from 'vitest';
import { Engine } from '../../../engine/engine.ts';
import type { ExternalActor } from '../../../engine/external-actor.ts';
import { defaultsOf } from '../../../protocol/flags.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ContainerStats } from '../../../protocol/messages/streaming.ts';
import { informer } from '../../client-go/informer/actor.ts';
import { metricsServer } from './actor.ts';
import { flags } from './flags.ts';

const address = 'c.master.metrics-server.0';
const apiserver = 'c.master.apiserver';
let engine: Engine;
let user: ExternalActor;
let used: { web: ContainerStats };

const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n1', labels: { zone: 'a' }, resourceVersion: '5' } };
const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', namespace: 'default', labels: { app: 'web' }, resourceVersion: '5' },
  spec: { nodeName: 'n1', containers: [{ name: 'main' }] },
};

beforeEach(() => {
  engine = new Engine({ seed: 1, definitions: [metricsServer, informer], freezeMessages: true });
  used = { web: { name: 'main', startedAt: 1, usedCpuMs: 0, memoryBytes: 20 * 1024 * 1024 } };
  engine.addExternalActor(apiserver, (event, externalActor) => {
    if (event.type === 'object.create') {
      const { object } = event.body as { object: { spec: { user: string } } };
      const status = { allowed: object.spec.user === 'jane', reason: '' };
      externalActor.reply<Message>(event, 'request.succeeded', { code: 201, object: { ...object, status } });
    }
    if (event.type !== 'object.list') return;
    const { resource } = event.body as { resource: string };
    const object = {
      apiVersion: 'v1',
      kind: 'List',
      metadata: { resourceVersion: '5' },
      items: [resource === 'nodes' ? node : pod],
    };
    externalActor.reply<Message>(event, 'request.succeeded', { code: 200, object });
  });
  engine.addExternalActor('c.node.n1.kubelet', (event, externalActor) => {
    if (event.type !== 'node.stats') return;
    // A constant use of a quarter of a core.
    const web = { ...used.web, usedCpuMs: engine.now() / 4 };
    const pods = [{ namespace: 'default', name: 'web', containers: [web] }];
    externalActor.reply<Message>(event, 'node.stats-given', { at: engine.now(), pods });
  });
  engine.spawn(address, 'metrics-server', { apiserver, isAwake: true, config: defaultsOf(flags) });
  user = engine.addExternalActor('c.client.user');
  engine.runFor(1000);
});

function ask(type: string, body: object) {
  user.takeReceived();
  user.request<Message>(address, type, body);
  engine.runFor(100);
  // biome-ignore lint/suspicious/noExplicitAny: the test reads any field of the reply.
  return user.takeReceived()[0]?.body as any;
}

describe('metrics-server', () => {
  test('returns no metrics of a pod before its second sample', () => {
    expect(
      ask('object.get', { resource: 'pods.metrics.k8s.io', namespace: 'default', name: 'web' }).status,
    ).toMatchObject({
      code: 404,
      message: 'podmetrics.metrics.k8s.io "default/web" not found',
    });
    engine.runFor(16_000);
    expect(
      ask('object.get', { resource: 'pods.metrics.k8s.io', namespace: 'default', name: 'web' }).object,
    ).toMatchObject({
      kind: 'PodMetrics',
      metadata: { name: 'web', namespace: 'default', labels: { app: 'web' } },
      window: '15s',
      containers: [{ name: 'main', usage: { cpu: '250000000n', memory: '20480Ki' } }],
    });
  });

  test('returns the sum for a node, and lists by labels and namespace', () => {
    engine.runFor(16_000);
    expect(ask('object.list', { resource: 'nodes.metrics.k8s.io' }).object).toMatchObject({
      kind: 'NodeMetricsList',
      items: [{ metadata: { name: 'n1' }, usage: { cpu: '250000000n', memory: '20480Ki' } }],
    });
    const count = (body: object) =>
      ask('object.list', { resource: 'pods.metrics.k8s.io', ...body }).object.items.length;
    expect(count({ labelSelector: 'app=web' })).toBe(1);
    expect(count({ labelSelector: 'app!=web' })).toBe(0);
    expect(count({ namespace: 'other' })).toBe(0);
    expect(ask('object.list', { resource: 'pods.metrics.k8s.io', labelSelector: 'a in b' }).status.code).toBe(400);
  });

  test('asks the API server whether a user may read', () => {
    engine.runFor(16_000);
    const request = { resource: 'nodes.metrics.k8s.io' };
    expect(ask('object.list', { ...request, user: { name: 'jane' } }).object.items).toHaveLength(1);
    expect(ask('object.list', { ...request, user: { name: 'jack' } }).status).toMatchObject({
      code: 403,
      message:
        'nodes.metrics.k8s.io is forbidden: User "jack" cannot list resource "nodes" in API group "metrics.k8s.io" at the cluster scope',
    });
    const acting = { ...request, user: { name: 'jack' }, impersonated: { name: 'jane' } };
    expect(ask('object.list', acting).status.message).toContain('User "jack" cannot impersonate resource "users"');
  });

  test('leaves out a container that was restarted since the last sample', () => {
    engine.runFor(16_000);
    used.web = { ...used.web, startedAt: 2 };
    engine.runFor(15_000);
    expect(ask('object.list', { resource: 'pods.metrics.k8s.io' }).object.items).toEqual([]);
    engine.runFor(15_000);
    expect(ask('object.list', { resource: 'pods.metrics.k8s.io' }).object.items).toHaveLength(1);
  });
});
