/** The address range of Services and the used addresses can be read, and are always there. */

import { beforeEach, describe, expect, it } from 'vitest';
import { Engine } from '../../../../engine/engine.ts';
import { formatFieldError } from '../../../../protocol/kubernetes/field-errors.ts';
import { ipAddressKind } from '../../../../protocol/kubernetes/kinds/networking/ip-address.ts';
import { serviceCidrKind } from '../../../../protocol/kubernetes/kinds/networking/service-cidr.ts';
import { etcd } from '../../etcd/actor.ts';
import { apiserver } from '../actor.ts';
import { TestApiServers } from '../testing/test-api-servers.ts';

const ranges = 'servicecidrs.networking.k8s.io';
const addresses = 'ipaddresses.networking.k8s.io';

let world: TestApiServers;
beforeEach(() => {
  const engine = new Engine({ seed: 1, definitions: [etcd, apiserver], freezeMessages: true });
  world = new TestApiServers(engine);
});

describe('the default objects', () => {
  it('show the range of the cluster, which comes back after its deletion', () => {
    const range = () => world.expectSuccess('object.get', { resource: ranges, name: 'kubernetes' }).object;
    expect(range()).toMatchObject({
      spec: { cidrs: ['10.96.0.0/12'] },
      status: { conditions: [{ type: 'Ready', status: 'True' }] },
    });
    world.expectSuccess('object.delete', { resource: ranges, name: 'kubernetes' });
    expect(range().metadata.name).toBe('kubernetes');
  });

  it('show the address of each Service, until it is deleted', () => {
    const spec = { ports: [{ port: 80 }] };
    const { clusterIP } = world.create('services', { metadata: { name: 'web', namespace: 'default' }, spec }).spec;
    const listed = () =>
      world
        .expectSuccess('object.list', { resource: addresses })
        .object.items.map((one: { metadata: { name: string } }) => one.metadata.name);
    expect(listed()).toContain(clusterIP);
    expect(world.expectSuccess('object.get', { resource: addresses, name: clusterIP }).object.spec).toEqual({
      parentRef: { group: '', resource: 'services', namespace: 'default', name: 'web' },
    });
    world.expectSuccess('object.delete', { resource: 'services', namespace: 'default', name: 'web' });
    expect(listed()).not.toContain(clusterIP);
  });
});

it('a new range has no status that its creator has written', () => {
  const spec = { cidrs: ['10.0.0.0/24'] };
  const status = { conditions: [{ type: 'Ready', status: 'True' }] };
  const created = world.create(ranges, { metadata: { name: 'more' }, spec, status });
  expect(created.status).toEqual({});
});

describe('an invalid object is refused', () => {
  const metadata = { name: 'a', resourceVersion: '1' };
  const range = (...cidrs: string[]) => ({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'ServiceCIDR',
    metadata,
    spec: { cidrs },
  });
  const errorsOf = (...cidrs: string[]) =>
    serviceCidrKind.strategy.validateCreate(range(...cidrs)).map(formatFieldError);

  it('if it has no range, or two of one family', () => {
    expect(errorsOf()).toEqual(['spec.cidrs: Required value: at least one CIDR required']);
    expect(errorsOf('10.0.0.0/24', 'fd00::/64')).toEqual([]);
    expect(errorsOf('10.0.0.0/24', '10.0.1.0/24')).toEqual([
      'spec.cidrs: Invalid value: ["10.0.0.0/24","10.0.1.0/24"]: may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/64',
    ]);
  });

  it('if an update does more than add the other family', () => {
    const update = (now: string[], old: string[]) =>
      serviceCidrKind.strategy.validateUpdate(range(...now), range(...old)).map(({ field }) => field);
    expect(update(['10.0.0.0/24', 'fd00::/64'], ['10.0.0.0/24'])).toEqual([]);
    expect(update(['10.0.1.0/24'], ['10.0.0.0/24'])).toEqual(['spec.cidrs[0]']);
    expect(update(['10.0.0.0/24'], ['10.0.0.0/24', 'fd00::/64'])).toEqual(['spec.cidrs']);
  });

  it('if an IPAddress belongs to nothing', () => {
    const address = { apiVersion: 'networking.k8s.io/v1', kind: 'IPAddress', metadata, spec: {} };
    const fieldsOf = (errors: readonly { field: string }[]) => errors.map(({ field }) => field);
    expect(fieldsOf(ipAddressKind.strategy.validateCreate(address as never))).toEqual([
      'metadata.name',
      'spec.parentRef',
    ]);
    expect(fieldsOf(ipAddressKind.strategy.validateUpdate(address as never, address as never))).toEqual([
      'spec.parentRef',
    ]);
  });
});
