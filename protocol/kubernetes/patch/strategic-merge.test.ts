import { describe, expect, it } from 'vitest';
import { deepFreeze } from '../../freeze.ts';
import { schemaOf } from '../schema/schema.ts';
import { PatchError, strategicMerge } from './strategic-merge.ts';

const shape = schemaOf('v1', 'Pod');

const pod = deepFreeze({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'web', labels: { app: 'web' }, finalizers: ['a.io/one', 'a.io/two'] },
  spec: {
    containers: [
      { name: 'web', image: 'nginx', ports: [{ containerPort: 80 }, { containerPort: 443 }] },
      { name: 'log', image: 'fluentd', args: ['-v'] },
    ],
    volumes: [{ name: 'data', emptyDir: {} }],
  },
  status: { phase: 'Pending', conditions: [{ type: 'PodScheduled', status: 'True' }] },
});

// biome-ignore lint/suspicious/noExplicitAny: the tests read parts of the result.
const merge = (patch: object, original: object = pod): any =>
  strategicMerge(original as Record<string, unknown>, patch as Record<string, unknown>, shape);

describe('a strategic merge patch', () => {
  it('merges containers by name and shares the unchanged ones', () => {
    const merged = merge({ spec: { containers: [{ name: 'log', image: 'fluentd:2' }] } });
    expect(merged.spec.containers[1]).toEqual({ name: 'log', image: 'fluentd:2', args: ['-v'] });
    expect(merged.spec.containers[0]).toBe(pod.spec.containers[0]);
    expect(merged.metadata).toBe(pod.metadata);
  });

  it('returns the same object if nothing changes', () => {
    expect(
      merge({ spec: { containers: [{ name: 'web', image: 'nginx' }] }, status: { phase: 'Pending' } }).metadata,
    ).toBe(pod.metadata);
    expect(merge({ status: { phase: 'Pending' } })).toBe(pod);
  });

  it('puts a new item of a list before the items that only the server has', () => {
    const merged = merge({ status: { conditions: [{ type: 'Ready', status: 'False' }] } });
    expect(merged.status.conditions.map((one: { type: string }) => one.type)).toEqual(['Ready', 'PodScheduled']);
  });

  it('deletes an item by its key', () => {
    const merged = merge({ spec: { containers: [{ name: 'web', $patch: 'delete' }] } });
    expect(merged.spec.containers).toEqual([pod.spec.containers[1]]);
  });

  it('deletes an item and adds another one at the same time', () => {
    const merged = merge({
      spec: {
        containers: [
          { name: 'web', $patch: 'delete' },
          { name: 'new', image: 'x' },
        ],
      },
    });
    expect(merged.spec.containers.map((one: { name: string }) => one.name)).toEqual(['new', 'log']);
  });

  it('replaces a list with the directive replace', () => {
    const merged = merge({ spec: { containers: [{ name: 'only', image: 'x' }, { $patch: 'replace' }] } });
    expect(merged.spec.containers).toEqual([{ name: 'only', image: 'x' }]);
  });

  it('replaces a map with the directive replace', () => {
    expect(merge({ metadata: { labels: { $patch: 'replace', tier: 'front' } } }).metadata.labels).toEqual({
      tier: 'front',
    });
  });

  it('empties a map with the directive delete', () => {
    expect(merge({ metadata: { labels: { $patch: 'delete' } } }).metadata.labels).toEqual({});
  });

  it('removes a field whose value is null, and adds no nulls', () => {
    const merged = merge({ metadata: { labels: null, annotations: { a: 'b', c: null } } });
    expect('labels' in merged.metadata).toBe(false);
    expect(merged.metadata.annotations).toEqual({ a: 'b' });
  });

  it('replaces a list without a merge key', () => {
    expect(merge({ spec: { containers: [{ name: 'log', args: ['-q'] }] } }).spec.containers[1].args).toEqual(['-q']);
  });

  it('merges lists of scalars as sets', () => {
    expect(merge({ metadata: { finalizers: ['a.io/three', 'a.io/one'] } }).metadata.finalizers).toEqual([
      'a.io/three',
      'a.io/one',
      'a.io/two',
    ]);
  });

  it('keeps items that have the same merge key', () => {
    const ports = [
      { containerPort: 53, protocol: 'TCP' },
      { containerPort: 9153, protocol: 'TCP' },
      { containerPort: 53, protocol: 'UDP' },
    ];
    const twins = { ...pod, spec: { ...pod.spec, containers: [{ name: 'web', ports }] } };
    const patch = { spec: { containers: [{ name: 'web', ports: [{ containerPort: 9153, name: 'metrics' }] }] } };
    expect(merge(patch, twins).spec.containers[0].ports).toEqual([
      { ...ports[1], name: 'metrics' },
      ports[0],
      ports[2],
    ]);
  });

  it('removes values from a list of scalars', () => {
    expect(merge({ metadata: { '$deleteFromPrimitiveList/finalizers': ['a.io/one'] } }).metadata.finalizers).toEqual([
      'a.io/two',
    ]);
  });

  it('orders a list with $setElementOrder', () => {
    const order = [{ name: 'log' }, { name: 'web' }];
    const merged = merge({
      spec: { '$setElementOrder/containers': order, containers: [{ name: 'web', image: 'nginx:2' }] },
    });
    expect(merged.spec.containers.map((one: { name: string }) => one.name)).toEqual(['log', 'web']);
  });

  it('keeps only the fields in $retainKeys', () => {
    const merged = merge({
      spec: { volumes: [{ name: 'data', $retainKeys: ['name', 'hostPath'], hostPath: { path: '/x' } }] },
    });
    expect(merged.spec.volumes).toEqual([{ name: 'data', hostPath: { path: '/x' } }]);
  });

  it('is refused if an item lacks the merge key', () => {
    expect(() => merge({ spec: { containers: [{ image: 'x' }] } })).toThrow(PatchError);
    expect(() => merge({ spec: { containers: [{ image: 'x' }] } })).toThrow(
      'does not contain declared merge key: name',
    );
  });

  it('is refused if it has an unknown directive', () => {
    expect(() => merge({ spec: { $patch: 'tickle' } })).toThrow('unknown patch type: tickle');
  });

  it('merges ports by their number', () => {
    const merged = merge({ spec: { containers: [{ name: 'web', ports: [{ containerPort: 443, name: 'https' }] }] } });
    expect(merged.spec.containers[0].ports).toEqual([{ containerPort: 80 }, { containerPort: 443, name: 'https' }]);
  });

  it('takes no longer for each level of its lists', () => {
    let nested: unknown = { leaf: null };
    for (let depth = 0; depth < 300; depth++) nested = { inner: [nested] };
    expect(JSON.stringify(merge({ added: nested }).added)).toBe(`${'{"inner":['.repeat(300)}{}${']}'.repeat(300)}`);
  });
});
