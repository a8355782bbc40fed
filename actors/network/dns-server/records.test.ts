/** Tests of the records in the cluster's zone. */

import { describe, expect, test } from 'vitest';
import type { Endpoint, EndpointSlice, Service } from '../../../protocol/objects.ts';
import { namesToTry } from '../resolver/look-up.ts';
import { clusterFirstDns } from '../resolver/pod-dns.ts';
import { makeResolver } from '../resolver/resolv-conf.ts';
import { type DnsZone, resolveNames } from './records.ts';

const service = (name: string, spec: Partial<Service['spec']>): Service => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name, namespace: 'shop' },
  spec,
});

const services = [
  service('web', { clusterIP: '10.96.0.7', ports: [{ name: 'http', port: 80, protocol: 'TCP' }] }),
  service('db', { clusterIP: 'None', ports: [{ name: 'redis', port: 6379 }] }),
  service('empty', { clusterIP: 'None' }),
  service('outside', { type: 'ExternalName', externalName: 'web.shop.svc.cluster.local' }),
  service('loop', { type: 'ExternalName', externalName: 'loop.shop.svc.cluster.local' }),
];
const slice = (endpoints: Endpoint[]): EndpointSlice => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: { name: 'db-x', namespace: 'shop' },
  addressType: 'IPv4',
  endpoints,
  ports: [{ name: 'redis', port: 6379, protocol: 'TCP' }],
});
const db = [
  slice([
    { addresses: ['10.244.1.2'], conditions: { ready: true }, hostname: 'db-0' },
    { addresses: ['10.244.3.2'], conditions: { ready: false, serving: true, terminating: true }, hostname: 'db-1' },
  ]),
  slice([{ addresses: ['10.244.2.2'] }]),
];
const zone: DnsZone = {
  domain: 'cluster.local',
  outside: () => undefined,
  service: (namespace, name) => services.find((s) => s.metadata.namespace === namespace && s.metadata.name === name),
  slices: (_, name) => (name === 'db' ? db : []),
};

const names = (name: string, namespace: string) => namesToTry(makeResolver(clusterFirstDns(namespace)), name);
const a = (name: string, namespace = 'shop') => {
  const { answer } = resolveNames(zone, names(name, namespace), 'A');
  return typeof answer === 'string' ? answer : answer.addresses;
};
const srv = (name: string) => {
  const { answer } = resolveNames(zone, names(name, 'shop'), 'SRV');
  return typeof answer === 'string' ? answer : answer.services;
};

describe('a name', () => {
  test.each([
    ['web', ['10.96.0.7']],
    ['web.shop', ['10.96.0.7']],
    ['web.shop.svc', ['10.96.0.7']],
    ['web.shop.svc.cluster.local', ['10.96.0.7']],
    ['web.shop.svc.cluster.local.', ['10.96.0.7']],
    ['WEB', ['10.96.0.7']],
    ['web.', 'NXDOMAIN'],
    ['nobody', 'NXDOMAIN'],
    ['web.other', 'NXDOMAIN'],
    ['example.org', 'NXDOMAIN'],
  ])('%s resolves to %j from a pod of its namespace', (name, expected) => {
    expect(a(name)).toEqual(expected);
  });

  test('in another namespace must contain that namespace', () => {
    expect(a('web', 'default')).toBe('NXDOMAIN');
    expect(a('web.shop', 'default')).toEqual(['10.96.0.7']);
  });

  test('of a headless Service resolves to its ready endpoints', () => {
    expect(a('db')).toEqual(['10.244.1.2', '10.244.2.2']);
    expect(a('empty')).toBe('NXDOMAIN');
  });

  test('of an endpoint is its hostname, or its address with dashes', () => {
    expect(a('db-0.db')).toEqual(['10.244.1.2']);
    expect(a('10-244-2-2.db')).toEqual(['10.244.2.2']);
    expect(a('db-1.db')).toBe('NXDOMAIN');
  });

  test('of a pod resolves to its address', () => {
    expect(a('10-244-9-9.shop.pod')).toEqual(['10.244.9.9']);
    expect(a('999-1-1-1.shop.pod')).toBe('NXDOMAIN');
  });

  test('of an ExternalName resolves to its target, and a circle of them ends', () => {
    expect(a('outside')).toEqual(['10.96.0.7']);
    expect(a('loop')).toBe('NXDOMAIN');
  });
});

describe('a port', () => {
  test('is found by name and protocol', () => {
    expect(srv('_http._tcp.web')).toEqual([{ target: 'web.shop.svc.cluster.local', port: 80 }]);
    expect(srv('_http._udp.web')).toBe('NXDOMAIN');
  });

  test('of a headless Service has one record for each endpoint', () => {
    expect(srv('_redis._tcp.db')).toEqual([
      { target: 'db-0.db.shop.svc.cluster.local', port: 6379 },
      { target: '10-244-2-2.db.shop.svc.cluster.local', port: 6379 },
    ]);
  });
});
