/** The API handler, called as over HTTP: responses to valid and invalid requests. */

import { beforeAll, describe, expect, it } from 'vitest';
import { VirtualGateway } from './testing/virtual-gateway.ts';

let gateway: VirtualGateway;
beforeAll(() => {
  gateway = new VirtualGateway();
});

const configMap = (name: string, data: object = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name },
  data,
});
const collection = '/api/v1/namespaces/default/configmaps';

it.each([
  [1999, undefined],
  [7400, [expect.stringContaining('Troupe is 7 s behind the clock')]],
])('a cluster that is %i ms behind its clock warns with %j', async (lagMs, warning) => {
  const late = new VirtualGateway({ hasControllers: false, parts: () => ({ lagMs: () => lagMs }) });
  expect((await late.request('GET', collection)).headers.warning).toEqual(warning);
});

describe('an object', () => {
  it('is created, read, replaced, patched and deleted', async () => {
    const created = await gateway.request('POST', collection, { body: configMap('a', { k: '1' }) });
    expect(created.status).toBe(201);
    expect(created.json.metadata).toMatchObject({ name: 'a', namespace: 'default' });

    const replaced = await gateway.request('PUT', `${collection}/a`, { body: { ...created.json, data: { k: '2' } } });
    expect([replaced.status, replaced.json.data]).toEqual([200, { k: '2' }]);

    const patched = await gateway.request('PATCH', `${collection}/a`, { body: { data: { l: '3' } } });
    expect([patched.status, patched.json.data]).toEqual([200, { k: '2', l: '3' }]);

    const read = await gateway.request('GET', `${collection}/a`);
    expect(read.json).toEqual(patched.json);

    const deleted = await gateway.request('DELETE', `${collection}/a`);
    expect(deleted.json).toMatchObject({
      kind: 'Status',
      status: 'Success',
      details: { name: 'a', kind: 'configmaps' },
    });
    expect((await gateway.request('GET', `${collection}/a`)).status).toBe(404);
  });

  it('is returned as YAML on request, and accepted as YAML', async () => {
    const body = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: written}\ndata: {k: "on"}\n';
    const headers = { 'content-type': 'application/yaml', accept: 'application/yaml' };
    const created = await gateway.request('POST', collection, { body, headers });
    expect([created.status, created.headers['content-type']]).toEqual([201, 'application/yaml']);
    expect(created.text).toContain('data:\n  k: "on"\n');
  });

  it('needs not name its kind, in a subresource neither', async () => {
    const metadata = { name: 'kindless' };
    const spec = { containers: [{ name: 'c', image: 'nginx' }], schedulerName: 'mine' };
    const account = '/api/v1/namespaces/default/serviceaccounts/default';
    const pods = '/api/v1/namespaces/default/pods';
    const scale = '/api/v1/namespaces/default/replicationcontrollers/kindless/scale';
    const template = { metadata: { labels: { a: 'b' } }, spec: { containers: spec.containers } };
    const answers = [
      ['POST', pods, { metadata, spec }, 201],
      ['POST', `${pods}/kindless/binding`, { metadata, target: { name: 'node-1' } }, 201],
      ['POST', `${pods}/kindless/eviction`, { metadata }, 201],
      ['POST', scale.replace('/kindless/scale', ''), { metadata, spec: { selector: { a: 'b' }, template } }, 201],
      ['PUT', scale, { metadata, spec: { replicas: 0 } }, 200],
      ['POST', `${account}/token`, { spec: { audiences: ['a'] } }, 201],
    ] as const;
    for (const [method, url, body, code] of answers) {
      const { status, text } = await gateway.request(method, url, { body });
      expect([url, status, text]).toEqual([url, code, text]);
    }
  });
});

describe('an invalid request', () => {
  const refusals: [what: string, status: number, message: string, method: string, url: string, saying?: object][] = [
    ['for an unknown resource', 404, 'the server could not find the requested resource', 'GET', '/api/v1/foos'],
    [
      'for a version that is not served',
      404,
      'the server could not find the requested resource',
      'GET',
      '/apis/apps/v9/deployments',
    ],
    [
      'with a method that the path does not support',
      405,
      'the server does not allow this method on the requested resource',
      'PUT',
      collection,
    ],
    [
      'with invalid JSON',
      400,
      "the object provided is unrecognized (must be of type ConfigMap): couldn't get version/kind; json parse error: invalid character 'h' looking for beginning of value (68616c6c6f)",
      'POST',
      collection,
      { body: 'hallo' },
    ],
    [
      'with a body of an unsupported type',
      415,
      'the body of the request was in an unknown format - accepted media types include: application/json, application/yaml, application/vnd.kubernetes.protobuf',
      'POST',
      collection,
      { body: 'x', headers: { 'content-type': 'text/plain' } },
    ],
    [
      'with invalid protobuf',
      400,
      'the object provided is unrecognized (must be of type ConfigMap): provided data does not appear to be a protobuf message, expected prefix [107 56 115 0] (78)',
      'POST',
      collection,
      { body: 'x', headers: { 'content-type': 'application/vnd.kubernetes.protobuf' } },
    ],
    [
      'for a response of an unsupported type',
      406,
      'only the following media types are accepted: application/json, application/yaml, application/vnd.kubernetes.protobuf',
      'GET',
      collection,
      { headers: { accept: 'text/plain' } },
    ],
    ['with an invalid limit', 400, 'strconv.ParseInt: parsing "x": invalid syntax', 'GET', `${collection}?limit=x`],
    [
      'with an invalid selector',
      400,
      "unable to parse requirement: found '!', expected: identifier",
      'GET',
      `${collection}?labelSelector=!!`,
    ],
    [
      'for a list with an option of watches',
      422,
      'ListOptions.meta.k8s.io "" is invalid: sendInitialEvents: Forbidden: sendInitialEvents is forbidden for list',
      'GET',
      `${collection}?sendInitialEvents=true&resourceVersionMatch=NotOlderThan`,
    ],
    [
      'for a watch with initial events of any version',
      422,
      'ListOptions.meta.k8s.io "" is invalid: resourceVersionMatch: Forbidden: sendInitialEvents requires setting resourceVersionMatch to NotOlderThan',
      'GET',
      `${collection}?watch=1&sendInitialEvents=true`,
    ],
    [
      'for a watch with an invalid selector',
      400,
      "unable to parse requirement: found '!', expected: identifier",
      'GET',
      `${collection}?watch=1&labelSelector=!!`,
    ],
    [
      'with an invalid dryRun option',
      422,
      'CreateOptions.meta.k8s.io "" is invalid: dryRun: Unsupported value: ["x"]: supported values: "All"',
      'POST',
      `${collection}?dryRun=x`,
      { body: configMap('d') },
    ],
    [
      'with an unknown patch type',
      415,
      '415: Unsupported Media Type',
      'PATCH',
      `${collection}/x`,
      { headers: { 'content-type': 'application/json' } },
    ],
    [
      'with unknown and duplicate fields',
      400,
      'ConfigMap in version "v1" cannot be handled as a ConfigMap: strict decoding error: unknown field "foo", duplicate field "data.a"',
      'POST',
      `${collection}?fieldValidation=Strict`,
      { body: '{"metadata":{"name":"x"},"data":{"a":"1","a":"2"},"foo":1}' },
    ],
    [
      'with a patch that gives another name',
      400,
      'the name of the object (b) does not match the name on the URL (here)',
      'PATCH',
      `${collection}/here`,
      { body: { metadata: { name: 'b' } } },
    ],
    [
      'with a patch that gives another namespace',
      400,
      'the namespace of the provided object does not match the namespace sent on the request',
      'PATCH',
      `${collection}/here`,
      { body: { metadata: { namespace: 'b' } } },
    ],
    [
      'with a patch that gives another UID',
      422,
      'ConfigMap "here" is invalid: metadata.uid: Invalid value: "b": field is immutable',
      'PATCH',
      `${collection}/here`,
      { body: { metadata: { uid: 'b' } } },
    ],
    [
      'with a patch of a wrong type',
      400,
      'error decoding patch: json: cannot unmarshal number into Go value of type handlers.jsonPatchOp',
      'PATCH',
      `${collection}/here`,
      { body: [1], headers: { 'content-type': 'application/json-patch+json' } },
    ],
    [
      'with a JSON patch that does not fit',
      422,
      'the server rejected our request due to an error in our request',
      'PATCH',
      `${collection}/here`,
      { body: [{ op: 'remove', path: '/no' }], headers: { 'content-type': 'application/json-patch+json' } },
    ],
    [
      'to replace an object that was read in no version',
      500,
      'strconv.ParseUint: parsing "x": invalid syntax',
      'PUT',
      `${collection}/here`,
      { body: { ...configMap('here'), metadata: { name: 'here', resourceVersion: 'x' } } },
    ],
    [
      'for a list of no version',
      400,
      'invalid resource version: resourceVersion: Invalid value: "x": strconv.ParseUint: parsing "x": invalid syntax',
      'GET',
      `${collection}?resourceVersion=x`,
    ],
    [
      'for all namespaces to be deleted',
      405,
      'the server does not allow this method on the requested resource',
      'DELETE',
      '/api/v1/namespaces',
    ],
    ['for a path that cannot be decoded', 400, 'invalid path: "/api/v1/%E0%A4%A"', 'GET', '/api/v1/%E0%A4%A'],
  ];
  beforeAll(() => gateway.request('POST', collection, { body: configMap('here') }));
  it.each(refusals)('%s is refused with the status %i', async (_what, status, message, method, url, options) => {
    const response = await gateway.request(method, url, options);
    expect(response.json).toMatchObject({ kind: 'Status', apiVersion: 'v1', status: 'Failure', code: status, message });
    expect(response.status).toBe(status);
  });
});

it('gets no table of a review, which is never stored', async () => {
  const review = { spec: { nonResourceAttributes: { path: '/', verb: 'get' } } };
  const accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
  const ask = (types: string) =>
    gateway.request('POST', '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', {
      body: review,
      headers: { accept: types },
    });
  expect((await ask(accept)).status).toBe(406);
  expect((await ask(`${accept}, application/json`)).json).toMatchObject({ kind: 'SelfSubjectAccessReview' });
});

it('names the lines of duplicate fields in server-side apply, in YAML and in JSON', async () => {
  const headers = { 'content-type': 'application/apply-patch+yaml' };
  const messageFor = async (body: string) =>
    (await gateway.request('PATCH', `${collection}/a?fieldManager=me&fieldValidation=Strict`, { body, headers })).json
      .message;
  const head = 'error strict decoding YAML: error converting YAML to JSON: yaml: unmarshal errors:';
  const yaml =
    'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  a: "1"\n  b: "1"\n  a: "2"\nkind: ConfigMap\n';
  const problems = '  line 7: key "a" already set in map\n  line 8: key "kind" already set in map';
  expect(await messageFor(yaml)).toBe(`${head}\n${problems}`);
  const json = '{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "a"},\n"data": {"a": "1", "a": "2"}}';
  expect(await messageFor(json)).toBe(`${head}\n  line 2: key "a" already set in map`);
});

it('gets warnings for duplicate and unknown fields if validation is not strict', async () => {
  const body = '{"metadata":{"name":"warned"},"data":{"a":"1","a":"2"},"foo":1}';
  const response = await gateway.request('POST', collection, { body });
  expect(response.headers.warning).toEqual(['299 - "unknown field \\"foo\\""', '299 - "duplicate field \\"data.a\\""']);
  expect(response.json.data).toEqual({ a: '2' });
});

it('gets the warnings for a refused request too', async () => {
  const body = '{"metadata":{"name":"twice"},"foo":1}';
  await gateway.request('POST', collection, { body });
  const refused = await gateway.request('POST', collection, { body });
  expect(refused.status).toBe(409);
  expect(refused.headers.warning).toEqual(['299 - "unknown field \\"foo\\""']);
});

it('gets a warning if it deletes Jobs and keeps their pods', async () => {
  const jobs = '/apis/batch/v1/namespaces/default/jobs';
  const warning = /^299 - "child pods are preserved by default when jobs are deleted;/;
  expect((await gateway.request('DELETE', jobs)).headers.warning).toEqual([expect.stringMatching(warning)]);
  expect((await gateway.request('DELETE', `${jobs}?propagationPolicy=Orphan`)).headers.warning).toBeUndefined();
});

it('may change no creation time, and need not name the namespace', async () => {
  const created = await gateway.request('POST', collection, { body: configMap('kept') });
  const metadata = { creationTimestamp: '2020-01-01T00:00:00Z', namespace: null };
  const patched = await gateway.request('PATCH', `${collection}/kept`, { body: { metadata, data: { a: '1' } } });
  expect(patched.json.metadata).toMatchObject({
    creationTimestamp: created.json.metadata.creationTimestamp,
    namespace: 'default',
  });
});

it('gets a warning for a deprecated kind', async () => {
  const response = await gateway.request('GET', '/api/v1/namespaces/default/endpoints');
  const text = 'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice';
  expect(response.headers.warning).toEqual([`299 - "${text}"`]);
});
