/** Tests of admission webhooks, in virtual time. */

import { beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../../../engine/engine.ts';
import { etcd } from '../../../etcd/actor.ts';
import { apiserver } from '../../actor.ts';
import { apiservers, pod, TestApiServers } from '../../testing/test-api-servers.ts';
import { patchWith, WebhookServers } from './testing/webhook-servers.ts';

const group = 'admissionregistration.k8s.io';
const rule = {
  apiGroups: ['*'],
  apiVersions: ['*'],
  operations: ['*'],
  resources: ['configmaps', 'pods', 'pods/eviction'],
};

let engine: Engine;
let world: TestApiServers;
let servers: WebhookServers;
beforeEach(() => {
  engine = new Engine({ seed: 1, definitions: [etcd, apiserver], freezeMessages: true });
  world = new TestApiServers(engine);
  servers = new WebhookServers(engine);
});

/** Creates a configuration with one webhook, and waits until the API server knows it. */
function configure(phase: 'Mutating' | 'Validating', name: string, more: object = {}): void {
  const webhook = {
    name: `${name}.example.com`,
    clientConfig: { url: `https://hooks.test/${name}` },
    rules: [rule],
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
    ...more,
  };
  const resource = `${phase.toLowerCase()}webhookconfigurations.${group}`;
  const head = { apiVersion: `${group}/v1`, kind: `${phase}WebhookConfiguration`, metadata: { name } };
  world.create(resource, { ...head, webhooks: [webhook] });
  engine.runFor(100);
}

const map = (data: Record<string, string> = {}, metadata: object = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'a', namespace: 'default', ...metadata },
  data,
});
const create = (more: object = {}) => ({ resource: 'configmaps', namespace: 'default', object: map(), ...more });
const set = (key: string, value: string) => ({ op: 'add', path: `/data/${key}`, value });

// Regression: envtest writes URLs with two slashes, and Go's servers redirect those.
it.each([
  ['https://hooks.test//paint', '/paint'],
  ['https://hooks.test/a/./b/../paint/', '/a/paint'],
  ['https://hooks.test', '/'],
])('the URL %s is called at %s, as client-go joins it', (url, path) => {
  configure('Mutating', 'paint', { clientConfig: { url } });
  servers.byPath.set(path, () => patchWith(set('color', 'red')));
  expect(world.create('configmaps', map({ size: '1' })).data).toEqual({ size: '1', color: 'red' });
});

describe('a mutating webhook', () => {
  it('changes an object before it is stored', () => {
    configure('Mutating', 'paint');
    servers.byPath.set('/paint', () => patchWith(set('color', 'red')));
    expect(world.create('configmaps', map({ size: '1' })).data).toEqual({ size: '1', color: 'red' });
    expect(world.get('configmaps', 'a', 'default').data).toEqual({ size: '1', color: 'red' });
    const [request] = servers.requests;
    expect(request).toMatchObject({
      kind: { group: '', version: 'v1', kind: 'ConfigMap' },
      resource: { group: '', version: 'v1', resource: 'configmaps' },
      name: 'a',
      namespace: 'default',
      operation: 'CREATE',
      userInfo: { username: 'kubernetes-admin' },
      object: { data: { size: '1' } },
      oldObject: null,
      dryRun: false,
      options: { kind: 'CreateOptions', apiVersion: 'meta.k8s.io/v1' },
    });
    expect(servers.calls[0]).toMatchObject({ address: 'hooks.test:443', path: '/paint?timeout=10s', method: 'POST' });
  });

  it('is what the request waits for, as everybody who looks at the server sees', () => {
    configure('Mutating', 'paint');
    const seen: string[] = [];
    servers.byPath.set('/paint', () => {
      const { activities = [] } = engine.summarizeActor(`${apiservers}.0`) ?? {};
      seen.push(...activities.map(({ table, stage }) => `${table}: ${stage}`));
      return { allowed: true };
    });
    world.create('configmaps', map());
    expect(seen).toEqual(['create: webhooks']);
  });

  it('sees what the one before it has changed, and is called again if a later one changes the object', () => {
    configure('Mutating', 'a', { reinvocationPolicy: 'IfNeeded' });
    configure('Mutating', 'b');
    servers.byPath.set('/a', ({ object }) => patchWith(set('seen', Object.keys(object.data).join(' '))));
    servers.byPath.set('/b', ({ object }) => patchWith(set('b', object.data.seen)));
    expect(world.create('configmaps', map({ x: '1' })).data).toEqual({ x: '1', seen: 'x seen b', b: 'x' });
    expect(servers.requests).toHaveLength(3);
  });

  it('changes a pod, whose built-in admission runs again without harm', () => {
    configure('Mutating', 'sidecar');
    const sidecar = { op: 'add', path: '/spec/containers/-', value: { name: 'proxy', image: 'envoy' } };
    servers.byPath.set('/sidecar', () => patchWith(sidecar));
    const made = world.create('pods', pod('web'));
    expect(made.spec.containers.map(({ name }: { name: string }) => name)).toEqual(['main', 'proxy']);
    expect(made.spec.containers[1].imagePullPolicy).toBe('Always');
  });

  it('is called again about the new version after a conflict', () => {
    configure('Mutating', 'count', { rules: [{ ...rule, operations: ['UPDATE'] }] });
    servers.byPath.set('/count', ({ oldObject }) => patchWith(set('before', oldObject.data.n)));
    world.create('configmaps', map({ n: '1' }));
    const patch = (data: object) =>
      world.client.request('c.master.apiserver', 'object.patch', {
        resource: 'configmaps',
        namespace: 'default',
        name: 'a',
        patchType: 'merge',
        patch: { data },
      });
    const first = patch({ n: '2' });
    const second = patch({ m: '3' });
    world.waitForReply(first);
    world.waitForReply(second);
    expect(world.get('configmaps', 'a', 'default').data).toEqual({ n: '2', m: '3', before: '2' });
  });
});

describe('a validating webhook', () => {
  it('refuses with its own message, and warns', () => {
    configure('Validating', 'check');
    const refusal = { allowed: false, status: { message: 'too blue', code: 403 }, warnings: ['red is allowed'] };
    servers.byPath.set('/check', () => refusal);
    expect(world.request('object.create', create())).toMatchObject({
      status: { message: 'admission webhook "check.example.com" denied the request: too blue', code: 403 },
      warnings: ['red is allowed'],
    });
    servers.byPath.set('/check', () => ({ allowed: true, warnings: ['a bit blue'] }));
    expect(world.expectSuccess('object.create', create()).warnings).toEqual(['a bit blue']);
  });

  it('sees the finished object, with its uid', () => {
    configure('Validating', 'check');
    servers.byPath.set('/check', () => ({ allowed: true }));
    const made = world.create('configmaps', map({}, { name: undefined, generateName: 'made-' }));
    expect(servers.requests[0]).toMatchObject({
      name: made.metadata.name,
      object: { metadata: { uid: made.metadata.uid } },
    });
  });

  it('may have the name of a mutating one', () => {
    configure('Mutating', 'same');
    servers.byPath.set('/same', () => patchWith(set('color', 'red')));
    configure('Validating', 'same', { clientConfig: { url: 'https://hooks.test/check' } });
    servers.byPath.set('/check', ({ object }) => ({ allowed: object.data.color === 'red' }));
    expect(world.create('configmaps', map({ size: '1' })).data).toEqual({ size: '1', color: 'red' });
  });

  it('is asked about deletions and evictions', () => {
    world.create('pods', pod('web'));
    configure('Validating', 'check');
    servers.byPath.set('/check', ({ operation, kind }) => ({
      allowed: operation !== 'DELETE' && kind.kind !== 'Eviction',
    }));
    const target = { resource: 'pods', namespace: 'default', name: 'web' };
    const message = 'admission webhook "check.example.com" denied the request without explanation';
    expect(world.expectRefusal('object.delete', target).message).toBe(message);
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'web', namespace: 'default' } };
    const evict = { ...target, subresource: 'eviction', object: eviction };
    expect(world.expectRefusal('object.create', evict).message).toBe(message);
    expect(servers.requests[0]).toMatchObject({ operation: 'DELETE', object: null, oldObject: { kind: 'Pod' } });
  });
});

describe('a webhook that fails', () => {
  const post = 'Post "https://hooks.test/check?timeout=2s":';
  const failed = `Internal error occurred: failed calling webhook "check.example.com":`;
  const cases: [string, () => object | undefined, string][] = [
    ['does not answer', () => undefined, `failed to call webhook: ${post} context deadline exceeded`],
    [
      'answers with an error',
      () => ({ status: 500, headers: { 'content-type': 'text/plain' }, content: 'oh' }),
      'failed to call webhook: an error on the server ("oh") has prevented the request from succeeding',
    ],
    [
      'answers with an error of no type',
      () => ({ status: 500, headers: {}, content: 'oh' }),
      'failed to call webhook: an error on the server ("oh") has prevented the request from succeeding',
    ],
    [
      'answers something else',
      () => ({ status: 200, headers: { 'content-type': 'application/json' }, content: '{}' }),
      'received invalid webhook response: webhook response was absent',
    ],
    [
      'answers another question',
      () => ({ uid: 'x', allowed: true }),
      'received invalid webhook response: expected response.uid=',
    ],
    [
      'changes the object although it may not',
      () => patchWith(set('a', 'b')),
      'received invalid webhook response: validating webhook may not return response.patch',
    ],
  ];

  it.each(cases)('because it %s refuses the request, unless it is optional', (_how, webhook, message) => {
    configure('Validating', 'check', { timeoutSeconds: 2 });
    servers.byPath.set('/check', webhook);
    const refusal = world.expectRefusal('object.create', create());
    expect([refusal.code, refusal.message]).toEqual([500, expect.stringContaining(`${failed} ${message}`)]);
    world.expectSuccess('object.delete', { resource: `validatingwebhookconfigurations.${group}`, name: 'check' });
    configure('Validating', 'check', { timeoutSeconds: 2, failurePolicy: 'Ignore' });
    world.expectSuccess('object.create', create());
  });

  it('refuses the request if nobody is at its address', () => {
    configure('Validating', 'check', {
      clientConfig: { service: { namespace: 'default', name: 'nobody', path: '/x' } },
    });
    expect(world.expectRefusal('object.create', create()).message).toBe(
      `${failed} failed to call webhook: Post "https://nobody.default.svc:443/x?timeout=10s": service "nobody" not found`,
    );
  });
});

describe('a webhook is called only if', () => {
  beforeEach(() => {
    servers.byPath.set('/check', () => ({ allowed: false }));
  });
  const isCalled = (more: object, request: object = {}) => {
    configure('Validating', 'check', more);
    return 'status' in world.request('object.create', create(request));
  };

  it.each<[string, object, boolean]>([
    ['its rule has the operation', { rules: [{ ...rule, operations: ['UPDATE'] }] }, false],
    ['its rule has the scope', { rules: [{ ...rule, scope: 'Cluster' }] }, false],
    ['its rule has the resource', { rules: [{ ...rule, resources: ['*'] }] }, true],
    ['it selects the object', { objectSelector: { matchLabels: { a: 'b' } } }, false],
    ['it selects the namespace', { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'x' } } }, false],
    [
      'all its conditions are met',
      { matchConditions: [{ name: 'c', expression: 'object.metadata.namespace == "default" && request.dryRun' }] },
      false,
    ],
    [
      'its user may do something',
      {
        matchConditions: [
          { name: 'c', expression: 'authorizer.group("").resource("pods").namespace("x").check("get").allowed()' },
        ],
      },
      true,
    ],
  ])('%s', (_what, more, expected) => {
    expect(isCalled(more)).toBe(expected);
  });

  it('it has no side effects, for a dry run', () => {
    configure('Validating', 'check', { sideEffects: 'None' });
    servers.byPath.set('/check', ({ dryRun }) => ({ allowed: dryRun }));
    world.expectSuccess('object.create', create({ dryRun: true }));
  });
});

it('changes nothing in a cluster without webhooks', () => {
  world.create('configmaps', map());
  expect(servers.requests).toEqual([]);
});
