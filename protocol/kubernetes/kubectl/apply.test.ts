import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { KubernetesObject } from '../../objects.ts';
import { lastAppliedAnnotation } from '../apply/last-applied.ts';
import { strategicMerge } from '../patch/strategic-merge.ts';
import { schemaOf } from '../schema/schema.ts';
import { planApply, withLastApplied } from './apply.ts';

type Fields = Record<string, unknown>;

const metadata = { name: 'web', namespace: 'default' };
const object = (kind: string, spec: Fields, apiVersion = 'v1', meta: Fields = {}) =>
  ({ apiVersion, kind, metadata: { ...metadata, ...meta }, spec }) as unknown as KubernetesObject;

/** Returns the patch for a manifest, without the annotation that every patch contains. */
function patchOf(manifest: KubernetesObject, live: KubernetesObject): unknown {
  const plan = planApply(manifest, live);
  if (plan.do !== 'patch') return plan.do;
  const { metadata, ...patch } = plan.patch as { metadata?: { annotations?: Fields } };
  const { [lastAppliedAnnotation]: _, ...annotations } = metadata?.annotations ?? {};
  const { annotations: __, ...others } = metadata ?? {};
  const meta = { ...others, ...(Object.keys(annotations).length > 0 && { annotations }) };
  return Object.keys(meta).length > 0 ? { ...patch, metadata: meta } : patch;
}

/** Returns an applied object in its present state. */
function stored(applied: KubernetesObject, now: KubernetesObject): KubernetesObject {
  return { ...now, metadata: withLastApplied(applied).metadata };
}

/** Returns the object after the API server has applied the patch. */
function patched(live: KubernetesObject, manifest: KubernetesObject): KubernetesObject {
  const plan = planApply(manifest, live);
  if (plan.do !== 'patch') return live;
  const shape = schemaOf(live.apiVersion, live.kind);
  return strategicMerge(live as unknown as Fields, plan.patch, shape) as unknown as KubernetesObject;
}

describe('the last-applied annotation', () => {
  test("holds the manifest in Go's JSON: sorted keys, without the annotation itself, angle brackets escaped", () => {
    const manifest = object('Service', { selector: { b: '1', a: '<&>' } }, 'v1', { annotations: { note: 'x' } });
    const text =
      '{"apiVersion":"v1","kind":"Service","metadata":{"annotations":{"note":"x"},"name":"web","namespace":"default"},"spec":{"selector":{"a":"\\u003c\\u0026\\u003e","b":"1"}}}\n';
    const once = withLastApplied(manifest);
    expect(once.metadata.annotations).toEqual({ note: 'x', [lastAppliedAnnotation]: text });
    expect(withLastApplied(once)).toEqual(once);
  });

  test('contains `annotations` even where the manifest has none, as kubectl writes it', () => {
    const text = withLastApplied(object('Service', {})).metadata.annotations?.[lastAppliedAnnotation];
    expect(text).toContain('"metadata":{"annotations":{},"name":"web"');
  });
});

describe('an object that does not exist', () => {
  test('is created with the annotation', () => {
    const manifest = object('Service', {});
    expect(planApply(manifest, undefined)).toEqual({ do: 'create', object: withLastApplied(manifest) });
  });
});

describe('an object that exists', () => {
  const containers = [
    { name: 'a', image: 'one', env: [{ name: 'X', value: '1' }] },
    { name: 'b', image: 'two' },
  ];
  const controller = (spec: Fields, more: Fields = {}) =>
    object('ReplicationController', { replicas: 2, template: { spec: { containers, ...spec } }, ...more });
  const filledIn = { terminationGracePeriodSeconds: 30, restartPolicy: 'Always' };

  test('is left alone when it was applied unchanged, whatever the server has filled in', () => {
    const live = stored(controller({}), controller(filledIn, { selector: { app: 'web' } }));
    expect(planApply(controller({}), live)).toEqual({ do: 'nothing' });
  });

  test('gets only the fields that differ', () => {
    const live = stored(controller({}), controller(filledIn));
    expect(patchOf(controller({}, { replicas: 5 }), live)).toEqual({ spec: { replicas: 5 } });
  });

  test('gets back a value that another client has changed', () => {
    const live = stored(controller({}), controller({}, { replicas: 7 }));
    expect(patchOf(controller({}), live)).toEqual({ spec: { replicas: 2 } });
  });

  test('keeps fields that nobody applied, and loses a field that was applied before and is gone from the manifest', () => {
    const given = { type: 'NodePort', sessionAffinity: 'ClientIP' };
    const live = stored(object('Service', given), object('Service', { ...given, clusterIP: '10.96.0.9' }));
    const after = object('Service', { type: 'NodePort' });
    expect(patchOf(after, live)).toEqual({ spec: { sessionAffinity: null } });
    expect(patched(live, after)).toMatchObject({ spec: { type: 'NodePort', clusterIP: '10.96.0.9' } });
  });

  test('has its lists merged by key: changed, added and removed items, and their order', () => {
    const live = withLastApplied(controller({}));
    const newContainers = [
      { name: 'c', image: 'new' },
      { name: 'a', image: 'two' },
    ];
    expect(patchOf(controller({ containers: newContainers }), live)).toEqual({
      spec: {
        template: {
          spec: {
            '$setElementOrder/containers': [{ name: 'c' }, { name: 'a' }],
            containers: [
              { name: 'c', image: 'new' },
              { name: 'a', image: 'two', env: null },
              { name: 'b', $patch: 'delete' },
            ],
          },
        },
      },
    });
    expect(patched(live, controller({ containers: newContainers }))).toMatchObject({
      spec: { template: { spec: { containers: newContainers } } },
    });
  });

  test('keeps items that others have added to a list', () => {
    const injected = { name: 'sidecar', image: 'mesh' };
    const live = stored(controller({}), controller({ containers: [...containers, injected] }));
    expect(patched(live, controller({}))).toMatchObject({
      spec: { template: { spec: { containers: [...containers, injected] } } },
    });
  });

  test('has lists of strings merged too', () => {
    const before = withLastApplied(object('Service', {}, 'v1', { finalizers: ['a/x', 'a/y'] }));
    const live = { ...before, metadata: { ...before.metadata, finalizers: ['a/x', 'a/y', 'other/z'] } };
    const after = object('Service', {}, 'v1', { finalizers: ['a/x', 'a/w'] });
    expect(patchOf(after, live)).toEqual({
      metadata: {
        finalizers: ['a/w'],
        '$deleteFromPrimitiveList/finalizers': ['a/y'],
        '$setElementOrder/finalizers': ['a/x', 'a/w'],
      },
    });
    expect(new Set(patched(live, after).metadata.finalizers)).toEqual(new Set(['a/x', 'a/w', 'other/z']));
  });

  test('has lists without a merge strategy replaced', () => {
    const pod = (args: string[]) => object('Pod', { containers: [{ name: 'a', args }] });
    expect(patchOf(pod(['x', 'y']), withLastApplied(pod(['x'])))).toMatchObject({
      spec: { containers: [{ name: 'a', args: ['x', 'y'] }] },
    });
  });

  test('keeps only the wanted members of a union', () => {
    const deployment = (strategy: Fields) => object('Deployment', { strategy }, 'apps/v1');
    const rolling = deployment({ type: 'RollingUpdate' });
    const live = stored(rolling, deployment({ type: 'RollingUpdate', rollingUpdate: { maxSurge: '25%' } }));
    const after = deployment({ type: 'Recreate' });
    expect(patchOf(after, live)).toEqual({ spec: { strategy: { type: 'Recreate', $retainKeys: ['type'] } } });
    expect(patched(live, after)).toMatchObject({ spec: { strategy: { type: 'Recreate' } } });
    expect(patched(live, after)).not.toHaveProperty('spec.strategy.rollingUpdate');
  });

  test('loses union members that the server filled in, even where nothing else differs, as with kubectl', () => {
    const rolling = object('Deployment', { strategy: { type: 'RollingUpdate' } }, 'apps/v1');
    const filled = object('Deployment', { strategy: { type: 'RollingUpdate', rollingUpdate: {} } }, 'apps/v1');
    expect(patchOf(rolling, stored(rolling, filled))).toEqual({ spec: { strategy: { $retainKeys: ['type'] } } });
  });

  test('keeps all its fields and gets the annotation when it was never applied before', () => {
    const live = object('Service', { type: 'ClusterIP', sessionAffinity: 'None' });
    const manifest = object('Service', { type: 'ClusterIP' });
    expect(patchOf(manifest, live)).toEqual({});
    expect(patched(live, manifest)).toMatchObject({
      spec: { sessionAffinity: 'None' },
      metadata: { annotations: { [lastAppliedAnnotation]: expect.any(String) } },
    });
  });
});

describe('any two manifests that are applied one after the other', () => {
  const word = fc.constantFrom('a', 'b', 'c');
  const container = fc.record(
    {
      name: word,
      image: fc.constantFrom('one', 'two'),
      workingDir: fc.constantFrom('/x', '/y'),
      args: fc.array(word, { maxLength: 2 }),
    },
    { requiredKeys: ['name', 'image'] },
  );
  const containers = fc.uniqueArray(container, { selector: ({ name }) => name, maxLength: 3 });
  const spec = fc.record(
    { containers, nodeSelector: fc.dictionary(word, word, { maxKeys: 2 }), hostname: word },
    { requiredKeys: ['containers'] },
  );

  test('leave the server with the second one', async () => {
    await fc.assert(
      fc.property(spec, spec, (first, second) => {
        const live = withLastApplied(object('Pod', first));
        const after = object('Pod', second);
        const result = patched(live, after);
        expect(result).toEqual(withLastApplied(after));
        expect(planApply(after, result)).toEqual({ do: 'nothing' });
      }),
    );
  });
});

test('ports that differ only in their protocol are unchanged when they are applied again', () => {
  const ports = [
    { name: 'dns', port: 53, protocol: 'UDP' },
    { name: 'dns-tcp', port: 53, protocol: 'TCP' },
  ];
  const manifest = object('Service', { ports });
  expect(patchOf(manifest, stored(manifest, manifest))).toBe('nothing');
});
