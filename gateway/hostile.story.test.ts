/** Fuzz tests of the API with hostile requests: each one gets a valid response, and none does harm. */

import * as fc from 'fast-check';
import { beforeAll, describe, expect, it } from 'vitest';
import { apiVersionOf, resourceKinds } from '../protocol/kubernetes/resources.ts';
import { urlSegment } from '../protocol/testing/any-character.ts';
import { objectsOf } from './testing/arbitrary-objects.ts';
import { VirtualGateway } from './testing/virtual-gateway.ts';

let gateway: VirtualGateway;
beforeAll(() => {
  gateway = new VirtualGateway();
});

const names = [
  ...resourceKinds.map(({ resource }) => resource),
  ...['namespaces', 'default', 'kube-system', 'status', 'scale', 'binding', 'eviction', 'finalize', 'watch', 'proxy'],
  ...['..', '%2e%2e', '%2F', '%00', 'é', '__proto__', 'constructor', 'toString', '*', '>', 'a'.repeat(300)],
];
const segment = fc.oneof({ weight: 8, arbitrary: fc.constantFrom(...names) }, urlSegment, fc.string({ maxLength: 8 }));
const versions = [
  '/api/v1',
  '/apis/apps/v1',
  '/apis/batch/v1',
  '/apis/policy/v1',
  '/apis/x/v1',
  '/api/v2',
  '/apis',
  '/api',
];
const path = fc
  .tuple(fc.constantFrom(...versions, ''), fc.array(segment, { maxLength: 6 }))
  .map(([version, segments]) => [version, ...segments].join('/'));

const options = [
  'limit',
  'continue',
  'resourceVersion',
  'resourceVersionMatch',
  'labelSelector',
  'fieldSelector',
  'timeout',
];
const moreOptions = [
  'dryRun',
  'fieldValidation',
  'fieldManager',
  'force',
  'gracePeriodSeconds',
  'propagationPolicy',
  'pretty',
];
const values = [
  '',
  '0',
  '-1',
  '1',
  'x',
  'true',
  'All',
  'Exact',
  'NotOlderThan',
  'Strict',
  '99999999999999999999',
  'a=b',
  'a in (b,c)',
  'a==',
  '!a',
  '((',
  'metadata.name=a',
  'spec.x=1',
  '1s',
  '1h1',
  '%00',
  'e30',
  'eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6MSwic3RhcnQiOiIuLi8ifQ',
];
const query = fc
  .array(
    fc.tuple(
      fc.constantFrom(...options, ...moreOptions),
      fc.oneof(fc.constantFrom(...values), fc.string({ maxLength: 12 })),
    ),
    { maxLength: 4 },
  )
  .map((pairs) => new URLSearchParams(pairs).toString());

const body = fc.oneof(
  fc.constant(''),
  fc.json(),
  fc.string(),
  fc.record({
    apiVersion: fc.constantFrom('v1', 'apps/v1', '', 'v2', 3 as never, null as never),
    kind: fc.constantFrom(...resourceKinds.map(({ kind }) => kind), '', 'X', [] as never),
    metadata: fc.oneof(
      fc.jsonValue(),
      fc.record({ name: fc.constantFrom('a', 'A', '', '../x', 7 as never), labels: fc.jsonValue() }),
    ),
    spec: fc.jsonValue(),
    status: fc.jsonValue(),
    data: fc.jsonValue(),
  }),
  fc.array(
    fc.record({
      op: fc.constantFrom('add', 'remove', 'replace', 'move', 'test', 'x'),
      path: fc.constantFrom('/a', '/metadata', '', '/-', 'a', '/__proto__/x', '/metadata/labels/a'),
      value: fc.jsonValue(),
    }),
  ),
);
const types = [
  'application/json',
  'application/yaml',
  'application/json-patch+json',
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
  'application/apply-patch+yaml',
  'text/plain',
  ';',
  '',
];
const accepts = [
  '',
  '*/*',
  'application/json',
  'application/json;as=Table;v=v1;g=meta.k8s.io',
  ';;;',
  'application/yaml;q=0',
  'a/b;q=x,*/*',
];
const headers = fc.record({
  'content-type': fc.constantFrom(...types),
  accept: fc.constantFrom(...accepts),
  'user-agent': fc.string(),
});
const methods = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE', 'HEAD', 'OPTIONS', 'TRACE', 'BREW'];

const patchType = fc.constantFrom(
  'application/merge-patch+json',
  'application/strategic-merge-patch+json',
  'application/apply-patch+yaml',
);
/** The number of runs. More runs find more errors. */
const runs = Number(process.env.TROUPE_FUZZ_RUNS ?? 600);

describe('a hostile request', () => {
  it('gets a valid response, and the cluster goes on', async () => {
    await fc.assert(
      fc.property(
        fc.constantFrom(...methods),
        path,
        query,
        body,
        headers,
        async (method, path, query, body, headers) => {
          const { status, json, text } = await gateway.request(method, `${path}?${query}`, { body, headers });
          expect(status, text).toBeGreaterThanOrEqual(200);
          // A 5xx would mean an error of the server. The one exception is an unknown component, for which Kubernetes
          // answers 500.
          if (!/Component not found/.test(text)) expect(status, text).toBeLessThan(500);
          if (status >= 400 && json !== undefined)
            expect(json).toMatchObject({ kind: 'Status', status: 'Failure', code: status });
        },
      ),
      { numRuns: runs },
    );
    expect(gateway.engine.failures).toEqual([]);
    expect((await gateway.request('GET', '/api/v1/namespaces/default')).status).toBe(200);
  });

  const kinds = fc.constantFrom(...resourceKinds);
  const attempt = kinds.chain((kind) =>
    fc.tuple(
      fc.constant(kind),
      objectsOf(kind),
      fc.constantFrom('POST', 'PUT', 'PATCH'),
      fc.constantFrom('', 'status'),
      patchType,
    ),
  );

  it('may have an object with invalid fields', async () => {
    await fc.assert(
      fc.property(attempt, async ([kind, object, method, subresource, type]) => {
        const namespacePath = kind.namespaced ? 'namespaces/default/' : '';
        const collection = `/${kind.group === '' ? 'api' : `apis/${kind.group}`}/${kind.version}/${namespacePath}${kind.resource}`;
        const url = method === 'POST' ? collection : `${collection}/a${subresource === '' ? '' : '/status'}`;
        const headers = { 'content-type': method === 'PATCH' ? type : 'application/json' };
        const { status, text } = await gateway.request(method, url, { body: object, headers });
        // Kubernetes answers so, too: its storage refuses such an object without a reason.
        const isRefusedByStorage = text.includes('resourceVersion should not be set on objects to be created');
        if (!isRefusedByStorage) expect(status, text).toBeLessThan(500);
      }),
      { numRuns: runs },
    );
    expect(gateway.engine.failures).toEqual([]);
  });

  it('may have an object without its required fields', async () => {
    for (const kind of resourceKinds) {
      const url = `/${kind.group === '' ? 'api' : `apis/${kind.group}`}/${kind.version}/${kind.namespaced ? 'namespaces/default/' : ''}${kind.resource}`;
      for (const rest of [
        {},
        { spec: {} },
        { spec: null },
        { spec: { template: {} } },
        { metadata: {} },
        { metadata: { name: 'x' }, spec: {} },
      ]) {
        const { status, text } = await gateway.request('POST', url, {
          body: { apiVersion: apiVersionOf(kind), kind: kind.kind, metadata: { name: 'bare' }, ...rest },
        });
        expect(status, `${url}: ${text}`).toBeLessThan(500);
      }
    }
    expect(gateway.engine.failures).toEqual([]);
  });
});
