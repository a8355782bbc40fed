/** Goal: `freeze`, `withhold` and `failWrite` do to a program in a pod what they do to a client outside the cluster. */

import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { Action } from '../../../cli/testing/world/world.ts';
import { ClientPod } from './client-pod.ts';

const maps = '/api/v1/namespaces/default/configmaps';
const mapOf = (name: string, value = '1') => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, labels: { test: name.split('-')[0] } },
  data: { value },
});

let pod: ClientPod;
const create = (name: string) => pod.request('POST', maps, { body: mapOf(name) });
const update = (name: string, value: string) => pod.request('PUT', `${maps}/${name}`, { body: mapOf(name, value) });
const storedValue = (name: string) => pod.request('GET', `${maps}/${name}`).json.data?.value;
const inject = (action: Action) => pod.world.do(action);
const heal = () => {
  pod.world.do({ heal: 'all' });
  pod.world.runFor('100ms');
};

beforeAll(() => {
  pod = new ClientPod();
});

describe('freeze', () => {
  const freeze = { pod: 'client', resource: 'cm' };
  const list = (label: string, version = '') =>
    pod.request('GET', `${maps}?labelSelector=test=${label}&resourceVersion=${version}`);
  const watch = (label: string, version = '') =>
    pod.request('GET', `${maps}?watch=1&labelSelector=test=${label}&resourceVersion=${version}`);
  const typesOf = ({ events }: ReturnType<typeof watch>) => events.map(({ type, object }) => object.code ?? type);

  test('watches and cached lists show the past, and consistent reads the present', () => {
    const { resourceVersion } = create('a').json.metadata;
    const early = watch('a');
    inject({ freeze });
    const later = update('a', '2').json.metadata.resourceVersion;
    const resumed = watch('a', resourceVersion);
    const fresh = watch('a');
    const waiting = list('a', later);
    expect([list('a', '0'), list('a')].map(({ json }) => json.items[0].data.value)).toEqual(['1', '2']);
    pod.request('DELETE', `${maps}/a`);
    pod.world.runFor('50s');
    expect([[early, resumed, fresh].map(typesOf), waiting.status]).toEqual([[['ADDED'], [], ['ADDED']], 0]);
    heal();
    expect([early, resumed, fresh].map(typesOf)).toEqual([
      ['ADDED', 'MODIFIED', 'DELETED'],
      ['MODIFIED', 'DELETED'],
      ['ADDED', 'DELETED'],
    ]);
    expect([waiting.json.items, early.ending]).toEqual([[], undefined]);
  });

  test('with skip, what came and went is never seen', () => {
    const { resourceVersion } = list('b').json.metadata;
    const open = watch('b', resourceVersion);
    inject({ freeze: { ...freeze, skip: true } });
    create('b');
    pod.request('DELETE', `${maps}/b`);
    heal();
    expect([open, watch('b', resourceVersion)].map(typesOf)).toEqual([[410], [410]]);
    expect(typesOf(watch('b', list('b').json.metadata.resourceVersion))).toEqual([]);
  });

  test('an earlier revision is what the container lists after a restart', () => {
    const revision = create('c').json.metadata.resourceVersion;
    update('c', '2');
    inject({ freeze: { ...freeze, revision } });
    inject({ crash: { pod: 'client' } });
    pod.world.runFor('15s');
    expect(list('c', '0').json.items[0].data.value).toBe('1');
    heal();
  });
});

test('withhold applies the n-th write that changes something, and holds its response', () => {
  create('d');
  inject({ withhold: { pod: 'client', write: 'update configmaps/d #2' } });
  const writes = ['2', '2', '3', '4'].map((value) => update('d', value));
  pod.world.runFor('5s');
  expect([writes.map(({ status }) => status), storedValue('d')]).toEqual([[200, 200, 0, 200], '4']);
  heal();
  expect([writes[2]?.json.data.value, storedValue('d')]).toEqual(['3', '4']);
});

describe('failWrite', () => {
  beforeEach(() => heal);

  test.each([
    [{}, undefined],
    [{ done: true }, '1'],
  ] as const)('with %j fails one write, and counts none that fails by itself', (options, value) => {
    const name = `e-${value}`;
    create(`${name}-taken`);
    inject({ failWrite: { pod: 'client', write: 'create configmaps/e-*', error: 500, ...options } });
    pod.world.apply(mapOf(`${name}-of-kubectl`));
    const writes = [`${name}-taken`, name, `${name}-next`].map(create);
    expect([writes.map(({ status }) => status), storedValue(name)]).toEqual([[409, 500, 201], value]);
  });

  test('the deletion of a collection is one write', () => {
    for (const name of ['f-1', 'f-2']) create(name);
    inject({ failWrite: { pod: 'client', write: 'deletecollection configmaps/', error: 409 } });
    const { status } = pod.request('DELETE', `${maps}?labelSelector=test=f`);
    expect([status, storedValue('f-1'), storedValue('f-2')]).toEqual([409, '1', '1']);
  });
});
