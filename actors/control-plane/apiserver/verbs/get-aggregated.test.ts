/** Tests of reads from the server of an aggregated API. The test acts as the server, behind the egress. */

import { beforeEach, expect, it } from 'vitest';
import { Engine } from '../../../../engine/engine.ts';
import type { ServerCall } from '../../../../protocol/messages/egress.ts';
import { etcd } from '../../etcd/actor.ts';
import { apiserver } from '../actor.ts';
import { TestApiServers } from '../testing/test-api-servers.ts';

const group = 'external.metrics.k8s.io';
const labelSelector = 'queue=a b';
const read = {
  resource: `orders.new.${group}`,
  group,
  versions: ['v1beta2', 'v1beta1'],
  namespace: 'default',
  query: { labelSelector },
};

let world: TestApiServers;
let calls: ServerCall['body'][];
let response: { status: number; content: string };
beforeEach(() => {
  const engine = new Engine({ seed: 1, definitions: [etcd, apiserver], freezeMessages: true });
  world = new TestApiServers(engine);
  calls = [];
  engine.addExternalActor('c.client.egress', (message, actor) => {
    calls.push(message.body as ServerCall['body']);
    actor.reply(message, 'server.responded', { headers: { 'content-type': 'application/json' }, ...response });
  });
});

function register(): void {
  const spec = { type: 'ExternalName', externalName: 'metrics.test' };
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'adapter' }, spec };
  world.create('services', service, { namespace: 'default' });
  world.create('apiservices.apiregistration.k8s.io', {
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name: `v1beta1.${group}` },
    spec: {
      group,
      version: 'v1beta1',
      groupPriorityMinimum: 100,
      versionPriority: 100,
      service: { namespace: 'default', name: 'adapter' },
      insecureSkipTLSVerify: true,
    },
  });
}

it('returns what the server returns, which knows the user and the API server', () => {
  register();
  const list = { kind: 'ExternalMetricValueList', apiVersion: `${group}/v1beta1`, metadata: {}, items: [] };
  response = { status: 200, content: JSON.stringify(list) };
  expect(world.expectSuccess('aggregated.get', read).object).toEqual(list);
  expect(calls).toMatchObject([
    {
      method: 'GET',
      address: 'metrics.test:443',
      path: `/apis/${group}/v1beta1/namespaces/default/orders.new?labelSelector=queue%3Da%20b`,
      headers: { 'x-remote-user': 'kubernetes-admin', 'x-remote-group': 'system:masters\nsystem:authenticated' },
      tls: { serverName: 'adapter.default.svc', isAggregator: true, isUnchecked: true },
    },
  ]);
});

it('refuses with the Status of the server, or with the error of a client that gets none', () => {
  const refusal = () => world.expectRefusal('aggregated.get', read);
  const missing = 'the server could not find the requested resource';
  expect(refusal()).toMatchObject({ code: 404, message: `${missing} (get orders.new.${group})` });
  register();
  response = { status: 404, content: '{"kind":"Status","apiVersion":"v1","message":"no such metric","code":404}' };
  expect(refusal()).toMatchObject({ code: 404, message: 'no such metric' });
  response = { status: 503, content: 'service unavailable' };
  const unable = 'the server is currently unable to handle the request';
  expect(refusal()).toMatchObject({ code: 503, message: `${unable} (get orders.new.${group})` });
});
