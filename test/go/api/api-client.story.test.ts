/** Goal: a program's HTTP requests to the API server fare as they would in a real cluster. */

import { X509Certificate } from 'node:crypto';
import { beforeAll, describe, expect, test } from 'vitest';
import { ClientFaults } from '../../../faults/client-faults.ts';
import { withAuthority } from '../../../kernel/files/authority.ts';
import { accountFolder } from '../../../protocol/messages/tokens.ts';
import type { Pod } from '../../../protocol/objects.ts';
import { protobufType } from '../../../protocol/rest/http.ts';
import { readEnvelope, writeEnvelope } from '../../../protocol/rest/protobuf/envelope.ts';
import { startTestCluster } from '../../test-cluster.ts';
import { ClientPod } from './client-pod.ts';

const maps = '/api/v1/namespaces/default/configmaps';
const mapOf = (name: string) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { a: '1' } });

describe('in a healthy cluster', () => {
  let pod: ClientPod;
  beforeAll(() => {
    pod = new ClientPod();
  });

  test('a watch sees the initial objects, a bookmark and each write, until its timeout', () => {
    const created = pod.request('POST', maps, { body: mapOf('a') });
    const options = 'sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan';
    const watch = pod.request('GET', `${maps}?watch=1&fieldSelector=metadata.name=a&timeoutSeconds=5&${options}`);
    const headers = { 'content-type': 'application/merge-patch+json' };
    const later = [
      pod.request('PATCH', `${maps}/a`, { body: { data: { a: '2' } }, headers }),
      pod.request('PUT', `${maps}/a`, { body: created.json }),
      pod.request('DELETE', `${maps}/a`),
      pod.request('GET', `${maps}/a`),
    ];
    expect([created, ...later].map(({ status }) => status)).toEqual([201, 200, 409, 200, 404]);
    expect(watch.events.map(({ type }) => type).slice(0, 4)).toEqual(['ADDED', 'BOOKMARK', 'MODIFIED', 'DELETED']);
    expect(watch.ending).toBeUndefined();
    pod.world.runFor('3s');
    expect(watch.ending).toBe('complete');
  });

  test('a cancelled watch gets nothing more', () => {
    const watch = pod.request('GET', `${maps}?watch=1&fieldSelector=metadata.name=b`);
    pod.do((client) => client.cancel(watch.id));
    pod.request('POST', maps, { body: mapOf('b') });
    expect([watch.status, watch.text, watch.ending]).toEqual([200, '', undefined]);
  });

  test('bodies can be protobuf, and responses can be tables or carry warnings', () => {
    const headers = { 'content-type': protobufType, accept: protobufType };
    const { bytes } = pod.request('POST', maps, { body: writeEnvelope(mapOf('c')) as Uint8Array, headers });
    expect(readEnvelope(bytes, mapOf(''))).toMatchObject({ object: mapOf('c') });
    const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
    expect(pod.request('GET', `${maps}/c`, { headers: { accept } }).json.rows[0].cells[0]).toBe('c');
    const warned = pod.request('POST', maps, { body: { ...mapOf('d'), colour: 'red' } });
    expect(warned.headers.warning).toEqual(['299 - "unknown field \\"colour\\""']);
  });

  test('the token decides the user', () => {
    const asked = (headers: Record<string, string | undefined>) =>
      pod.request('GET', '/api/v1/nodes', { headers }).json;
    expect(asked({}).message).toContain('User "system:serviceaccount:default:default" cannot list');
    expect(asked({ authorization: undefined }).message).toContain('User "system:anonymous" cannot list');
    expect(asked({ authorization: 'Bearer wrong' }).code).toBe(401);
    expect(asked({ 'impersonate-user': 'ada' }).message).toContain('cannot impersonate');
    expect(pod.request('GET', '/api/v1/nodes?watch=1').status).toBe(403);
  });

  test('a requested token is valid until 10 s after its object is deleted', () => {
    pod.request('POST', '/api/v1/namespaces/default/secrets', { body: { metadata: { name: 's' } } });
    const body = { spec: { boundObjectRef: { apiVersion: 'v1', kind: 'Secret', name: 's' } } };
    const { token } = pod.request('POST', '/api/v1/namespaces/default/serviceaccounts/default/token', { body }).json
      .status;
    const status = () => pod.request('GET', maps, { headers: { authorization: `Bearer ${token}` } }).status;
    const before = status();
    pod.request('DELETE', '/api/v1/namespaces/default/secrets/s');
    const cached = status();
    pod.world.runFor('10s');
    expect([before, cached, status()]).toEqual([200, 200, 401]);
  });

  test('a custom resource is served and discovered once it is defined', () => {
    const boxes = '/apis/example.com/v1/namespaces/default/boxes';
    expect(pod.request('GET', boxes).status).toBe(404);
    const schema = { openAPIV3Schema: { type: 'object' } };
    pod.world.apply({
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: 'boxes.example.com' },
      spec: {
        group: 'example.com',
        scope: 'Namespaced',
        names: { plural: 'boxes', kind: 'Box' },
        versions: [{ name: 'v1', served: true, storage: true, schema }],
      },
    });
    const headers = { accept: `${protobufType}, application/json` };
    expect(pod.request('GET', boxes, { headers }).json.kind).toBe('BoxList');
    const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
    const discovery = pod.request('GET', '/apis', { headers: { accept } });
    expect(discovery.headers['content-type']).toBe(accept);
    expect(discovery.text).toContain('"resource":"boxes"');
  });

  test('what is not simulated fails with 501, and the run says so', () => {
    expect(pod.request('GET', '/healthz').text).toBe('ok');
    expect(pod.request('POST', '/api/v1/namespaces/default/pods/client/portforward').status).toBe(501);
    expect(pod.request('GET', '/apis/metrics.k8s.io/v1beta1').status).toBe(501);
    expect(JSON.stringify(pod.world.assumptions)).toContain('pods/portforward is not simulated');
  });

  test('a name that does not resolve fails the request', () => {
    expect(pod.request('GET', maps, { host: 'kubernetes.nowhere.svc' }).ending).toBe('unknown-name');
  });
});

test('a NetworkPolicy keeps a pod from the API server', () => {
  const pod = new ClientPod();
  const spec = { podSelector: {}, policyTypes: ['Egress'] };
  pod.world.apply({ apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'closed' }, spec });
  pod.world.runFor('2s');
  const list = pod.request('GET', maps, { host: '10.96.0.1' });
  pod.world.runFor('29s');
  expect(list.ending).toBeUndefined();
  pod.world.runFor('1s');
  expect([list.status, list.ending]).toEqual([0, 'timeout']);
});

test('a crash of the API server ends its watches, and requests are refused until it is back', () => {
  const pod = new ClientPod();
  const watch = pod.request('GET', `${maps}?watch=1`);
  pod.world.do({ crash: 'master.apiserver.0', for: '10s' });
  expect([pod.request('GET', maps).status, pod.request('GET', maps).ending]).toEqual([0, 'refused']);
  expect(watch.ending).toBe('complete');
  pod.world.runFor('20s');
  expect(pod.request('GET', maps).status).toBe(200);
});

test('a short partition only delays a request, and a long one loses the connection 45 s after the last read', () => {
  const pod = new ClientPod();
  const watch = pod.request('GET', `${maps}?watch=1`);
  pod.world.do({ cut: { node: 'node-1' }, for: '5s' });
  const delayed = pod.request('POST', maps, { body: mapOf('a') });
  pod.world.runFor('8s');
  expect([delayed.status, watch.ending]).toEqual([201, undefined]);
  pod.request('GET', maps);
  pod.world.do({ cut: { node: 'node-1' }, for: '1m' });
  const lost = pod.request('GET', maps);
  pod.world.runFor('43s');
  expect(lost.ending).toBeUndefined();
  pod.world.runFor('2s');
  expect(lost.ending).toBe('lost');
  expect(watch.ending).toBeDefined();
});

test('an empty ca.crt becomes a certificate, and that of a gateway stays', () => {
  const path = `${accountFolder}/ca.crt`;
  expect(new X509Certificate(withAuthority(path, '', false) ?? '').ca).toBe(true);
  expect([withAuthority(path, 'real', false), withAuthority('/ca.crt', '', false)]).toEqual(['real', '']);
});

test('a fault of a single client is refused if it names a Go program, by its user or its command', () => {
  const images = [{ image: 'operator', workload: { go: 'operator', program: 'operator', ports: [] } }];
  const cluster = startTestCluster({ nodes: 1, images, programs: [{ name: 'operator', isLoaded: true }] });
  const containers = [{ name: 'main', image: 'operator', command: ['/bin/manager'] }];
  cluster.create<Pod>({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec: { containers } });
  cluster.advance(10_000);
  const check = (client: string) => () => new ClientFaults(() => 0).checkIsOutside(client, cluster.engine);
  expect(check('manager')).toThrow('matches the program in the pod a');
  expect(check('system:serviceaccount:default:*')).toThrow('matches the program in the pod a');
  expect(check('kubectl')).not.toThrow();
});
