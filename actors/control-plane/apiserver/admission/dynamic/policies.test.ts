/** Tests of admission policies: rules and changes in CEL. */

import { beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../../../engine/engine.ts';
import { etcd } from '../../../etcd/actor.ts';
import { apiserver } from '../../actor.ts';
import { TestApiServers } from '../../testing/test-api-servers.ts';

const group = 'admissionregistration.k8s.io';
const rule = { apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE', 'UPDATE'], resources: ['deployments'] };

let engine: Engine;
let world: TestApiServers;
beforeEach(() => {
  engine = new Engine({ seed: 1, definitions: [etcd, apiserver], freezeMessages: true });
  world = new TestApiServers(engine);
});

/** Creates a policy and its binding, and waits until the API server knows them. */
function configure(phase: 'Validating' | 'Mutating', spec: object, binding: object = {}): void {
  const head = (kind: string) => ({ apiVersion: `${group}/v1`, kind, metadata: { name: 'limits' } });
  const matchConstraints = { resourceRules: [rule] };
  const policies = `${phase.toLowerCase()}admissionpolicies.${group}`;
  const bindings = `${phase.toLowerCase()}admissionpolicybindings.${group}`;
  world.create(policies, { ...head(`${phase}AdmissionPolicy`), spec: { matchConstraints, ...spec } });
  const deny = phase === 'Validating' ? { validationActions: ['Deny'] } : {};
  world.create(bindings, {
    ...head(`${phase}AdmissionPolicyBinding`),
    spec: { policyName: 'limits', ...deny, ...binding },
  });
  engine.runFor(100);
}

const deployment = (replicas: number, labels: object = {}) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', namespace: 'default', labels },
  spec: {
    replicas,
    selector: { matchLabels: { app: 'web' } },
    template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'main', image: 'nginx' }] } },
  },
});
const create = (replicas: number, labels?: object) =>
  world.request('object.create', {
    resource: 'deployments.apps',
    namespace: 'default',
    object: deployment(replicas, labels),
  }) as { status?: { message: string; code: number; reason: string }; warnings?: readonly string[]; object?: object };

describe('a ValidatingAdmissionPolicy', () => {
  it('refuses what breaks its rule, with its message', () => {
    configure('Validating', { validations: [{ expression: 'object.spec.replicas <= 5' }] });
    expect(create(6).status).toMatchObject({
      code: 422,
      reason: 'Invalid',
      message:
        "deployments.apps \"web\" is forbidden: ValidatingAdmissionPolicy 'limits' with binding 'limits' denied request: failed expression: object.spec.replicas <= 5",
    });
    expect(create(5).status).toBeUndefined();
  });

  it('has variables, messages in CEL, reasons and match conditions', () => {
    configure('Validating', {
      matchConditions: [
        { name: 'not-free', expression: '!has(object.metadata.labels) || !("free" in object.metadata.labels)' },
      ],
      variables: [
        { name: 'most', expression: '2' },
        { name: 'excess', expression: 'object.spec.replicas - variables.most' },
      ],
      validations: [
        {
          expression: 'variables.excess <= 0',
          messageExpression: '"too many by " + string(variables.excess)',
          reason: 'Forbidden',
        },
      ],
    });
    const { status } = create(5);
    expect([status?.code, status?.reason]).toEqual([403, 'Forbidden']);
    expect(status?.message).toContain('denied request: too many by 3');
    expect(create(5, { free: 'yes' }).status).toBeUndefined();
  });

  it('reads its limits from a parameter object', () => {
    const paramRef = { name: 'most', namespace: 'default', parameterNotFoundAction: 'Deny' };
    const paramKind = { apiVersion: 'v1', kind: 'ConfigMap' };
    const expression = 'object.spec.replicas <= int(params.data.replicas)';
    configure('Validating', { paramKind, validations: [{ expression }] }, { paramRef });
    expect(create(1).status?.message).toContain(
      'failed to configure binding: no params found for policy binding with `Deny` parameterNotFoundAction',
    );
    const metadata = { name: 'most', namespace: 'default' };
    world.create('configmaps', { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { replicas: '3' } });
    engine.runFor(100);
    expect(create(4).status?.message).toContain('failed expression');
    expect(create(3).status).toBeUndefined();
  });

  it('only warns if its binding says so', () => {
    const validations = [{ expression: 'object.spec.replicas <= 5', message: 'that is a lot' }];
    configure('Validating', { validations }, { validationActions: ['Warn'] });
    expect(create(6).warnings).toEqual([
      "Validation failed for ValidatingAdmissionPolicy 'limits' with binding 'limits': that is a lot",
    ]);
  });

  it('refuses if an expression has no value or costs too much, unless failures are ignored', () => {
    const costly =
      'object.spec.template.spec.containers.all(c, [1,2,3,4,5,6,7,8,9,10].all(a, [1,2,3,4,5,6,7,8,9,10].all(b, [1,2,3,4,5,6,7,8,9,10].all(d, [1,2,3,4,5,6,7,8,9,10].all(e, [1,2,3,4,5,6,7,8,9,10].all(f, a + b + d + e + f > 0))))))';
    configure('Validating', { validations: [{ expression: 'object.spec.missing == 1' }, { expression: costly }] });
    expect(create(1).status?.message).toContain(
      "expression 'object.spec.missing == 1' resulted in error: no such key: missing",
    );
    const policies = `validatingadmissionpolicies.${group}`;
    const patch = (spec: object) => ({ resource: policies, name: 'limits', patchType: 'merge', patch: { spec } });
    world.expectSuccess('object.patch', patch({ validations: [{ expression: costly }] }));
    engine.runFor(100);
    expect(create(1).status?.message).toContain('operation cancelled: actual cost limit exceeded');
    world.expectSuccess('object.patch', patch({ failurePolicy: 'Ignore' }));
    engine.runFor(100);
    expect(create(1).status).toBeUndefined();
  });
});

describe('a MutatingAdmissionPolicy', () => {
  const applied = (expression: string) => ({ patchType: 'ApplyConfiguration', applyConfiguration: { expression } });
  const patched = (expression: string) => ({ patchType: 'JSONPatch', jsonPatch: { expression } });

  it('merges a configuration into an object', () => {
    const expression =
      'Object{metadata: Object.metadata{labels: {"team": "a"}}, spec: Object.spec{template: Object.spec.template{spec: Object.spec.template.spec{containers: [Object.spec.template.spec.containers{name: "proxy", image: "envoy"}]}}}}';
    configure('Mutating', { reinvocationPolicy: 'Never', mutations: [applied(expression)] });
    const { object } = create(1);
    expect(object).toMatchObject({ metadata: { labels: { team: 'a' } } });
    const { spec } = object as ReturnType<typeof deployment>;
    expect(spec.template.spec.containers.map(({ name }) => name).sort()).toEqual(['main', 'proxy']);
  });

  it('applies a JSON patch', () => {
    const expression =
      '[JSONPatch{op: "test", path: "/spec/replicas", value: 1}, JSONPatch{op: "add", path: "/metadata/labels/" + jsonpatch.escapeKey("a/b"), value: "c"}]';
    configure('Mutating', { reinvocationPolicy: 'Never', mutations: [patched(expression)] });
    const labels = { team: 'a' };
    expect(create(1, labels).object).toMatchObject({ metadata: { labels: { 'a/b': 'c' } } });
    world.expectSuccess('object.delete', { resource: 'deployments.apps', namespace: 'default', name: 'web' });
    // The test fails, so the patch changes nothing.
    expect(create(2, labels).object).not.toMatchObject({ metadata: { labels: { 'a/b': 'c' } } });
  });

  it('refuses to replace a part of a list that belongs together', () => {
    const expression = 'Object{spec: Object.spec{selector: Object.spec.selector{matchLabels: {"a": "b"}}}}';
    configure('Mutating', { reinvocationPolicy: 'Never', mutations: [applied(expression)] });
    expect(create(1).status?.message).toContain(
      "policy 'limits' with binding 'limits' denied request: error applying patch: invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: .spec.selector",
    );
  });
});
