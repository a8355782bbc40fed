/** Requests in protobuf: they work like JSON for all kinds that have messages. */

import { beforeAll, expect, test } from 'vitest';
import { captures } from '../protocol/rest/protobuf/testing/captures.ts';
import { RestMapper } from './kinds/served-kinds.ts';
import { VirtualGateway } from './testing/virtual-gateway.ts';

const headers = { 'content-type': 'application/vnd.kubernetes.protobuf' };
const bodyOf = (kind: string): Uint8Array => {
  const capture = captures.find(({ object }) => (object as { kind: string }).kind === kind);
  return Uint8Array.from(Buffer.from(capture?.body ?? '', 'base64'));
};

let gateway: VirtualGateway;
beforeAll(() => {
  gateway = new VirtualGateway({ parts: () => ({ kinds: servedKinds() }) });
});

function servedKinds(): RestMapper {
  const kinds = new RestMapper();
  const names = { resource: 'crontabs', kind: 'CronTab', singular: 'crontab', shortNames: [], categories: [] };
  kinds.setCustom([
    { ...names, group: 'stable.example.com', version: 'v1', namespaced: true, subresources: ['scale'], columns: [] },
  ]);
  return kinds;
}

test('an object of kubectl is created, with defaults and without warnings', async () => {
  const binding = await gateway.request(
    'POST',
    '/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings?fieldValidation=Strict',
    { body: bodyOf('RoleBinding'), headers },
  );
  expect([binding.status, binding.headers.warning]).toEqual([201, undefined]);
  expect(binding.json.subjects).toHaveLength(2);

  const deployment = await gateway.request('POST', '/apis/apps/v1/namespaces/default/deployments', {
    body: bodyOf('Deployment'),
    headers,
  });
  expect([deployment.status, deployment.headers.warning]).toEqual([201, undefined]);
  const { template, strategy } = deployment.json.spec;
  expect(strategy.type).toBe('RollingUpdate');
  expect(template.spec).toMatchObject({ restartPolicy: 'Always', terminationGracePeriodSeconds: 30 });
  expect(template.spec.containers).toEqual([
    {
      name: 'nginx',
      image: 'nginx:1.27',
      ports: [{ containerPort: 80, protocol: 'TCP' }],
      resources: {},
      imagePullPolicy: 'IfNotPresent',
      terminationMessagePath: '/dev/termination-log',
      terminationMessagePolicy: 'File',
    },
  ]);
});

test('an object of the wrong kind is refused as in JSON', async () => {
  const path = '/api/v1/namespaces/default/configmaps';
  const { status, json } = await gateway.request('POST', path, { body: bodyOf('RoleBinding'), headers });
  expect([status, json.message]).toEqual([
    400,
    'the API version in the data (rbac.authorization.k8s.io/v1) does not match the expected API version (v1)',
  ]);
});

test('a truncated message is refused with the kind that it names', async () => {
  const { status, json } = await gateway.request('POST', '/api/v1/namespaces/default/resourcequotas', {
    // The last four bytes of the envelope are missing, and its message ends in an incomplete varint.
    body: bodyOf('ResourceQuota').map((byte, at, all) => (at === all.length - 5 ? 0xff : byte)),
    headers,
  });
  expect([status, json.message]).toEqual([
    400,
    'ResourceQuota in version "v1" cannot be handled as a ResourceQuota: unexpected EOF',
  ]);
});

test('custom resources are refused in protobuf, their scale and DeleteOptions are accepted', async () => {
  const path = '/apis/stable.example.com/v1/namespaces/default/crontabs';
  const created = await gateway.request('POST', path, { body: bodyOf('RoleBinding'), headers });
  expect([created.status, created.json.message]).toEqual([
    415,
    'the body of the request was in an unknown format - accepted media types include: application/json, application/yaml, application/vnd.kubernetes.protobuf',
  ]);
  const scaled = await gateway.request('PUT', `${path}/a/scale`, { body: 'x', headers });
  expect([scaled.status, scaled.json.message]).toEqual([
    400,
    expect.stringContaining('(must be of type Scale): provided data does not appear to be a protobuf message'),
  ]);
  const deleted = await gateway.request('DELETE', `${path}/a`, { body: 'x', headers });
  expect([deleted.status, deleted.json.message]).toEqual([
    400,
    expect.stringContaining('(must be of type DeleteOptions): provided data does not appear to be a protobuf message'),
  ]);
});

test('a deletion uses its options in protobuf', async () => {
  const name = 'brief';
  const pod = { metadata: { name }, spec: { containers: [{ name: 'a', image: 'a' }] } };
  await gateway.request('POST', '/api/v1/namespaces/default/pods', { body: pod });
  // DeleteOptions with gracePeriodSeconds 7.
  const body = Uint8Array.from([
    ...[0x6b, 0x38, 0x73, 0x00, 0x0a, 0x13, 0x0a, 0x02, 0x76, 0x31, 0x12, 0x0d],
    ...Buffer.from('DeleteOptions'),
    ...[0x12, 0x02, 0x08, 0x07],
  ]);
  const { json } = await gateway.request('DELETE', `/api/v1/namespaces/default/pods/${name}?dryRun=All`, {
    body,
    headers,
  });
  expect(json.metadata?.deletionGracePeriodSeconds ?? json).toBe(7);
});
