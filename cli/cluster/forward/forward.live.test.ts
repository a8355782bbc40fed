/**
 * Tests of real servers behind a live cluster: a webhook and an aggregated API on loopback, and a rerun without them.
 */

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { nodesOf, singleControlPlane } from '../../../cluster/cluster-spec.ts';
import { startHttpsServer, type TestHttpsServer } from '../../../gateway/egress/testing/https-server.ts';
import { RestClient } from '../../../gateway/live/rest-client.ts';
import { EphemeralCluster } from '../../../lab/controller/cluster/ephemeral-cluster.ts';
import { rerunAndCompare } from '../../../replay/rerun/compared-rerun.ts';
import { readRecordedRun } from '../../../replay/rerun/recorded-run.ts';
import { endForward, startForward } from './forward-service.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-forward-'));
const path = join(folder, 'run.troupe');
const configMaps = '/api/v1/namespaces/default/configmaps';
const target = { namespace: 'default', name: 'hook', port: undefined };
const never = new AbortController().signal;

/** The watches of things that are open at the server. */
const watches: ServerResponse[] = [];

let server: TestHttpsServer;
let cluster: EphemeralCluster;
let client: RestClient;

beforeAll(async () => {
  server = await startHttpsServer(['hook.default.svc'], answer);
  const spec = {
    name: 'c',
    nodes: nodesOf([{ count: 1 }]),
    controlPlane: singleControlPlane,
    settings: {},
    images: [],
  };
  cluster = await EphemeralCluster.start({
    spec,
    seed: 1,
    speed: 1,
    record: { path, level: 'inputs' },
    warn: () => {},
  });
  client = new RestClient(cluster.access);
}, 60_000);
afterAll(async () => {
  await server.close();
  rmSync(folder, { recursive: true });
});

/** Answers reviews of ConfigMaps, and serves one resource. */
function answer(body: string, response: ServerResponse, { url = '', headers }: IncomingMessage): void {
  const send = (object: object) => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(object));
  };
  if (url.startsWith('/apis/test.dev/v1/things?watch=true')) {
    response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders();
    watches.push(response);
  } else if (url.startsWith('/apis/test.dev/v1/things/bytes')) {
    response.setHeader('content-type', 'application/vnd.kubernetes.protobuf');
    response.end(Buffer.from([0x6b, 0x38, 0x73, 0x00, 0xff, 0xc3]));
  } else if (url.startsWith('/apis/test.dev/v1/things')) {
    send({ kind: 'ThingList', apiVersion: 'test.dev/v1', metadata: {}, items: [], user: headers['x-remote-user'] });
  } else if (url.startsWith('/apis/test.dev/v1')) {
    const thing = { name: 'things', singularName: 'thing', namespaced: false, kind: 'Thing', verbs: ['list'] };
    send({ kind: 'APIResourceList', apiVersion: 'v1', groupVersion: 'test.dev/v1', resources: [thing] });
  } else if (url === '/openapi/v3') {
    send({ paths: { 'apis/test.dev/v1': { serverRelativeURL: '/openapi/v3/apis/test.dev/v1?hash=1' } } });
  } else if (url.startsWith('/openapi/v3/apis/test.dev/v1')) {
    const kinds = [{ group: 'test.dev', version: 'v1', kind: 'Thing' }];
    const properties = { color: { type: 'string', description: 'what it looks like' } };
    const thing = { type: 'object', properties, 'x-kubernetes-group-version-kind': kinds };
    send({ components: { schemas: { 'dev.test.v1.Thing': thing } } });
  } else {
    const { request, ...review } = JSON.parse(body);
    const allowed = request.object.data?.color !== 'blue';
    send({ ...review, response: { uid: request.uid, allowed, status: { message: 'no blue here' } } });
  }
}

const map = (name: string, color: string) =>
  client.create(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: { color } });

test('a Service leads to a process on this machine, and back to its own pods', async () => {
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'hook' } };
  const spec = { selector: { app: 'hook' }, ports: [{ port: 443, targetPort: 'webhook' }] };
  await client.create('/api/v1/namespaces/default/services', { ...service, spec });
  const lines: string[] = [];
  await startForward(client, target, { address: `127.0.0.1:${server.port}` }, never, (line) => lines.push(line));
  expect(lines).toEqual([`requests to hook:443 in default go to 127.0.0.1:${server.port}; Ctrl-C ends it`]);
}, 30_000);

test('a webhook behind it decides, and its certificate is checked', async () => {
  const configurations = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
  const clientConfig = { service: { namespace: 'default', name: 'hook', path: '/check' } };
  const webhook = {
    name: 'hook.example.com',
    clientConfig: { ...clientConfig, caBundle: Buffer.from(server.authority).toString('base64') },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  await client.create(configurations, { metadata: { name: 'hook' }, webhooks: [webhook] });
  await expect
    .poll(() => map('a', 'blue').catch(({ message }) => message), { timeout: 10_000 })
    .toContain('admission webhook "hook.example.com" denied the request: no blue here');
  await map('b', 'red');
  await client.patch(`${configurations}/hook`, { webhooks: [{ ...webhook, clientConfig }] });
  await expect
    .poll(() => map('c', 'red').catch(({ message }) => message), { timeout: 10_000 })
    .toContain('tls: failed to verify certificate: x509: certificate signed by unknown authority');
  await client.delete(`${configurations}/hook`);
}, 30_000);

test('an aggregated API behind it is discovered and served', async () => {
  const apiServices = '/apis/apiregistration.k8s.io/v1/apiservices';
  const spec = {
    group: 'test.dev',
    version: 'v1',
    groupPriorityMinimum: 100,
    versionPriority: 10,
    service: { namespace: 'default', name: 'hook' },
    insecureSkipTLSVerify: true,
  };
  await client.create(apiServices, { metadata: { name: 'v1.test.dev' }, spec });
  const conditions = async () =>
    (await client.get<{ status?: { conditions?: object[] } }>(`${apiServices}/v1.test.dev`)).status?.conditions;
  await expect
    .poll(conditions, { timeout: 15_000 })
    .toMatchObject([{ type: 'Available', status: 'True', reason: 'Passed', message: 'all checks passed' }]);
  await expect
    .poll(() => client.get('/apis/test.dev/v1').catch(() => undefined))
    .toMatchObject({ groupVersion: 'test.dev/v1' });
  expect(await client.get('/apis/test.dev/v1/things')).toMatchObject({ kind: 'ThingList', user: 'kubernetes-admin' });
  expect(await client.get('/openapi/v3/apis/test.dev/v1')).toMatchObject({
    components: { schemas: { 'dev.test.v1.Thing': { properties: { color: { description: 'what it looks like' } } } } },
  });
}, 30_000);

/** Sends a request for things. Returns the response without waiting for its body. */
async function openThings(rest: string): Promise<IncomingMessage> {
  const { url, ...tls } = cluster.access;
  const sent = request(`${url}/apis/test.dev/v1/things${rest}`, { ...tls, agent: false }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return response;
}

test('its watches bring each event at once, and end with either side', async () => {
  const watch = await openThings('?watch=true');
  expect(watch.statusCode).toBe(200);
  const [source] = watches as [ServerResponse];
  for (const event of ['{"type":"ADDED"}\n', '{"type":"MODIFIED","name":"ä"}\n']) {
    source.write(event);
    expect(String((await once(watch, 'data'))[0])).toBe(event);
  }
  // An idle watch holds up nobody.
  await client.get('/apis/test.dev/v1/things');
  source.end();
  await once(watch, 'end');

  const left = await openThings('?watch=true');
  const [, abandoned] = watches as [ServerResponse, ServerResponse];
  left.destroy();
  await once(abandoned, 'close');
  expect(abandoned.writableFinished).toBe(false);

  const broken = await openThings('?watch=true');
  watches[2]?.destroy();
  await expect(once(broken.resume(), 'end')).rejects.toThrow('aborted');
}, 30_000);

test('its answers may be other bytes than text', async () => {
  const [bytes] = await once(await openThings('/bytes'), 'data');
  expect([...(bytes as Buffer)]).toEqual([0x6b, 0x38, 0x73, 0x00, 0xff, 0xc3]);
  await client.delete('/apis/apiregistration.k8s.io/v1/apiservices/v1.test.dev');
}, 30_000);

test('a rerun has the same fingerprint without the servers', async () => {
  expect(await endForward(client, target)).toBe(true);
  const { spec } = await client.get<{ spec: { selector: object } }>('/api/v1/namespaces/default/services/hook');
  expect(spec.selector).toEqual({ app: 'hook' });
  client.close();
  await cluster.stop();
  const { rerun } = rerunAndCompare(readRecordedRun(path));
  expect(rerun.checkpoints).toBeGreaterThan(0);
}, 60_000);
