/** Tests how targets are read, which names a cluster has, and which values the fields of faults take. */

import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readAddonModule } from '../cluster/addons/load-addons.ts';
import type { ClusterPart } from '../cluster/cluster-part.ts';
import type { ClusterSpec } from '../cluster/cluster-spec.ts';
import { machinesOf, parseFaultTarget, readCloudPart } from './cluster-inventory.ts';
import { fieldsOfText, parameterFormats } from './fault-definition.ts';
import { addressesOf, type FaultTarget, isAppContainers, isMachine, isPlace, isPod } from './fault-target.ts';
import { checkFields, type FieldFormat, fieldFormats, makeRequired, readAssignments } from './field-formats.ts';
import { localInventory, makeInventory } from './make-inventory.ts';
import { inventory, refusalOf } from './testing/small-host.ts';

const parse = (text: string) => parseFaultTarget(inventory, text, 'whom');

test.each<[string, unknown]>([
  ['*', '*'],
  ['n1', { node: 'n1' }],
  ['node/n1', { node: 'n1' }],
  ['east', { zone: 'east' }],
  ['host/local', { host: 'local' }],
  ['pod/web.1', { pod: 'web.1', namespace: 'default' }],
  ['shop/pods/app=web', { pod: { matching: expect.anything() }, namespace: 'shop' }],
  ['kube-scheduler', { address: 'c.master.scheduler.*' }],
  ['cloud', { address: 'c.client.cloud' }],
  ['node.*.kubelet', { address: 'c.node.*.kubelet' }],
  ['c.node.>', { address: 'c.node.>' }],
  ['*.master.etcd.0', { address: '*.master.etcd.0' }],
  ['>', { address: '>' }],
])('the target %s is read', (text, target) => {
  expect(parse(text)).toEqual(target);
});

test.each([
  ['kubelet', "every node has a kubelet; fix: write node.NODE.kubelet, or 'node.*.kubelet' for all"],
  ['kube-scheduler2', 'there is no component "kube-scheduler2"; fix: did you mean "kube-scheduler"?'],
  ['etcdd', 'there is no component "etcdd"; fix: did you mean "etcd"?'],
  ['etcd2', 'there is no machine, zone or host "etcd2"'],
  ['zzzzzz', 'there is no machine, zone or host "zzzzzz"; fix: there are master-0, n1, n2, east, west, local'],
  ['host/east', 'there is no host "east"; fix: there are local'],
  ['node.n3.kubelet', 'there is no machine "n3"'],
  ['zzz/a.b', 'there is no machine, zone or host "zzz/a.b"'],
  ['c.mastr.etcd.0', 'did you mean "c.master.etcd.0"?'],
  ['zzzzzz.master', 'addresses begin with c. or with master, node, client, host, registry'],
  ['node.n 1', '"node.n 1" is not an address;'],
  ['pods/(', 'write a selector as for kubectl -l'],
])('the target %s is refused', (text, message) => {
  expect(refusalOf(() => parse(text))).toContain(message);
});

test.each([
  [0, 'none'],
  [8, '0, 1, 2, 3, 4, 5, 6, 7'],
  [9, '0, 1, 2, 3, 4, 5 and 3 more'],
])('of %i node groups, the refusal of another one lists: %s', (count, listed) => {
  const groups = new Map(Array.from({ length: count }, (_, i) => [String(i), []]));
  expect(refusalOf(() => readCloudPart({ ...inventory, groups }, { group: 'workers' }))).toBe(
    `fault.group: there is no node group "workers"; fix: there are ${listed}`,
  );
});

test('the cloud has the zones of the machines and of the node groups', () => {
  const refusals = ['east', 'north', 'nort', ''].map((zone) => refusalOf(() => readCloudPart(inventory, { zone })));
  expect(refusals).toEqual([
    undefined,
    undefined,
    'fault.zone: there is no zone "nort"; fix: did you mean "north"?',
    expect.stringContaining('there is no zone ""'),
  ]);
});

test.each<[FaultTarget, string, string[] | undefined]>([
  ['*', 'isPlace', undefined],
  [{ zone: 'east' }, 'isPlace', undefined],
  [{ host: 'local' }, 'isPlace', undefined],
  [{ node: 'n1' }, 'isMachine isPlace', undefined],
  [{ component: 'container-runtime', node: 'n1' }, '', ['c.node.n1.runtime']],
  [{ component: 'kube-apiserver', replica: 1 }, '', ['c.master.apiserver.1']],
  [{ address: 'c.registry' }, '', ['c.registry']],
  [{ pod: 'web', namespace: 'shop' }, 'isPod isAppContainers', undefined],
  [{ pod: 'web', namespace: 'shop', container: 'pause', addresses: ['a'] }, 'isPod', ['a']],
])('the target %j passes the tests "%s", and has its addresses', (target, passed, addresses) => {
  const tests = Object.entries({ isMachine, isPlace, isPod, isAppContainers });
  expect(tests.flatMap(([name, is]) => (is(target) ? name : [])).join(' ')).toBe(passed);
  expect(addressesOf('c', target)).toEqual(addresses);
});

test.each([
  ['registry', 'silent', { is: 'silent' }],
  ['client', 'kubectl', { client: 'kubectl' }],
  ['cloud', 'everywhere', {}],
  ['cloud', 'zone/a', { zone: 'a' }],
  ['zone', 'everywhere', { zone: 'everywhere' }],
  ['target', 'zone/a', { whom: 'zone/a' }],
] as const)('a fault of the form %s that is written as %s has its fields', (form, text, fields) => {
  expect(fieldsOfText(form, text)).toEqual(fields);
});

describe('the inventory', () => {
  const nodes = [{ name: 'n1', zone: 'east' }] as unknown as ClusterSpec['nodes'];

  test('of several hosts knows where each machine runs, and the outside belongs to none', () => {
    const parts: ClusterPart[] = [
      { host: 'a', masters: { etcd: [0, 1] }, nodes },
      { host: 'b', masters: { 'controller-manager': [0] }, nodes: [] },
    ];
    const made = makeInventory({ name: 'c', masterZones: ['east', 'west'] }, parts);
    expect([machinesOf(made, { host: 'a' }), machinesOf(made, { host: 'b' })]).toEqual([
      ['master-0', 'master-1', 'n1'],
      ['master-0'],
    ]);
    expect(machinesOf(made, { zone: 'east' })).toEqual(['master-0', 'n1']);
    expect(parseFaultTarget(made, 'cloud', 'whom')).toEqual({ address: 'c.host.b.cloud' });
  });

  test('has a replaced component under both names', () => {
    const addons = [readAddonModule(join(import.meta.dirname, '../cluster/testing/idle-addons.ts'))];
    const { components } = makeInventory({ name: 'c', addons }, []);
    for (const name of ['kube-scheduler', 'idle-scheduler'])
      expect(components.get(name)).toMatchObject({ name: 'idle-scheduler', token: 'scheduler', on: 'control-plane' });
  });

  test('of one process has a machine for each replica of the largest component', () => {
    const controlPlane = { etcd: 3, apiserver: 2, scheduler: 1, 'controller-manager': 1, dns: 1 };
    const { machines } = localInventory({ name: 'c', controlPlane } as ClusterSpec, nodes);
    expect([...machines.keys()]).toEqual(['master-0', 'master-1', 'master-2', 'n1', 'outside']);
  });
});

test.each<[string, FieldFormat, unknown[], unknown[]]>([
  ['text', fieldFormats.text, ['a'], ['', 1]],
  ['flag', fieldFormats.flag, [true, false], ['true']],
  ['ms', fieldFormats.ms, [0, 1.5], [-1, '1', Infinity]],
  ['lasting ms', fieldFormats.lastingMs, [1], [0, '1']],
  ['count', fieldFormats.count, [0, 2], [-1, 1.5]],
  ['span', fieldFormats.span, ['0s', '1m30s'], ['soon', 0]],
  ['share', fieldFormats.share, ['100%', '0.5%'], ['101%', 5, ['5%']]],
  ['rate', fieldFormats.byteRate, ['1Ki/s'], ['0/s', 'fast/s', '100', 1]],
  ['drift', fieldFormats.drift, ['-999999ppm', '100000000ppm'], ['-1000000ppm', '100000001ppm', '5']],
  ['places', fieldFormats.places, ['a', ['a', 'b']], [[], ['a', 1], 1]],
  ['assignments', fieldFormats.assignments, ['a=1', { a: 1 }], ['a', ['a=1'], 1]],
  ['found pods', fieldFormats.foundPods, [{}, { a: ['b'] }], [null, 1, { a: 1 }]],
  ['pair', fieldFormats.pair, [['a', ['b']]], [['a'], ['a', 1], 'ab']],
  ['yes', parameterFormats.yes, [true], [false]],
  ['error', parameterFormats.error, [429], [404, '429']],
  ['certificate', parameterFormats.certificate, ['ca'], ['toString', ['ca']]],
  ['positive count', parameterFormats.count, [1], [0, -1]],
  ['damage', parameterFormats.damage, ['flip'], ['burn']],
  ['write', parameterFormats.clientWrite, ['delete pods/a'], ['get pods/a', ['delete pods/a']]],
])('the format %s takes its values and no others', (_, { isValid }, valid, invalid) => {
  expect([...valid, ...invalid].filter(isValid)).toEqual(valid);
});

test.each([
  [{ name: 'a' }, undefined],
  [null, 'it: is not an object; fix: give one with name, size'],
  [[], 'it: is not an object; fix: give one with name, size'],
  ['a', 'it: is not an object; fix: give one with name, size'],
  [{ toString: 1 }, 'it.toString: there is no such field; fix: the fields are name, size'],
  [{ size: 1 }, 'it.name: is missing; fix: give a string'],
])('the record %j is checked', (record, message) => {
  const fields = { name: makeRequired(fieldFormats.text), size: fieldFormats.count };
  expect(refusalOf(() => checkFields('it', record, fields))).toBe(message);
});

test('the value of an assignment can have commas and equals signs', () => {
  expect([readAssignments('a=1,2,b=x=y'), readAssignments({ a: 1 })]).toEqual([{ a: '1,2', b: 'x=y' }, { a: 1 }]);
});
