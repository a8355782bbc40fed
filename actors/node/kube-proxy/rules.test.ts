/** Tests of the forwarding rules of a Service on a node. */

import { describe, expect, test } from 'vitest';
import type { Endpoint, EndpointSlice, Service } from '../../../protocol/objects.ts';
import type { NodePlace } from './backends.ts';
import { rulesOf } from './rules.ts';

const view = { node: 'n1', zone: 'a', balancing: 'random' } as const;

const service = (spec: Partial<Service['spec']>): Service => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'web', namespace: 'shop' },
  spec: { clusterIP: '10.96.0.7', ports: [{ port: 80, targetPort: 8080, protocol: 'TCP' }], ...spec },
});

const ready = { ready: true, serving: true, terminating: false };
const unready = { ready: false, serving: false, terminating: false };
const stopping = { ready: false, serving: true, terminating: true };

/** Makes the endpoint `10.244.N.2` on node `nN`. */
const endpoint = (n: number, conditions: Endpoint['conditions'] = ready, rest: Partial<Endpoint> = {}): Endpoint => ({
  addresses: [`10.244.${n}.2`],
  conditions,
  nodeName: `n${n}`,
  ...rest,
});

const slice = (endpoints: Endpoint[], ports: EndpointSlice['ports'] = [{ name: '', port: 8080, protocol: 'TCP' }]) => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: { name: 'web-x', namespace: 'shop' },
  addressType: 'IPv4',
  endpoints,
  ports,
});

const slices = [slice([endpoint(1), endpoint(2), endpoint(3, unready), endpoint(4, stopping)])];

/** Returns the numbers of the endpoints to which the node sends traffic, and of its own ones. */
function targetsOf(endpoints: Endpoint[], spec: Partial<Service['spec']> = {}, place: NodePlace = view) {
  const [rule] = rulesOf(service(spec), [slice(endpoints)], { ...view, ...place });
  const numbers = (sockets: readonly { ip: string }[] = []) => sockets.map(({ ip }) => Number(ip.split('.')[2]));
  return { all: numbers(rule?.endpoints), local: numbers(rule?.localEndpoints), localTraffic: rule?.localTraffic };
}

describe('the rules of a Service', () => {
  test('send its port only to ready addresses', () => {
    expect(rulesOf(service({}), slices, view)).toEqual([
      {
        key: 'shop/web:',
        protocol: 'TCP',
        clusterIP: '10.96.0.7',
        port: 80,
        nodePort: 0,
        externalIPs: [],
        balancing: 'random',
        affinitySeconds: 0,
        endpoints: [
          { ip: '10.244.1.2', port: 8080 },
          { ip: '10.244.2.2', port: 8080 },
        ],
      },
    ]);
  });

  test('exist without any endpoints, so that connections are refused', () => {
    expect(rulesOf(service({}), [], view)).toMatchObject([{ endpoints: [] }]);
  });

  test('match ports by name', () => {
    const ports = [
      { name: 'http', port: 80 },
      { name: 'admin', port: 81 },
    ];
    const named = [slice([endpoint(1)], [{ name: 'admin', port: 9000, protocol: 'TCP' }])];
    expect(rulesOf(service({ ports }), named, view)).toMatchObject([
      { key: 'shop/web:http', endpoints: [] },
      { key: 'shop/web:admin', endpoints: [{ ip: '10.244.1.2', port: 9000 }] },
    ]);
  });

  test.each([
    ['headless', { clusterIP: 'None' }],
    ['an ExternalName', { type: 'ExternalName', externalName: 'example.org' }],
    ['without address yet', { clusterIP: '' }],
  ])('do not exist if it is %s', (_, spec) => {
    expect(rulesOf(service(spec), slices, view)).toEqual([]);
  });

  test('join all slices, and an endpoint that is in two of them counts once', () => {
    const [rule] = rulesOf(service({}), [slice([endpoint(1), endpoint(2)]), slice([endpoint(2), endpoint(3)])], view);
    expect(rule?.endpoints.map(({ ip }) => ip)).toEqual(['10.244.1.2', '10.244.2.2', '10.244.3.2']);
  });

  test('keep a client at its endpoint for three hours by default', () => {
    const first = (spec: Partial<Service['spec']>) => rulesOf(service(spec), slices, view)[0];
    expect(first({ sessionAffinity: 'ClientIP' })?.affinitySeconds).toBe(10_800);
    expect(
      first({ sessionAffinity: 'ClientIP', sessionAffinityConfig: { clientIP: { timeoutSeconds: 60 } } })
        ?.affinitySeconds,
    ).toBe(60);
  });
});

describe('endpoints that terminate', () => {
  test('get traffic as long as they serve, if no endpoint is ready', () => {
    expect(targetsOf([endpoint(1, stopping), endpoint(2, unready)]).all).toEqual([1]);
    expect(targetsOf([endpoint(1, stopping), endpoint(2)]).all).toEqual([2]);
    expect(targetsOf([endpoint(1, { ...stopping, serving: false })]).all).toEqual([]);
  });

  test('of the node get its local traffic, even if other nodes have ready ones', () => {
    const endpoints = [endpoint(1, stopping), endpoint(2)];
    expect(targetsOf(endpoints, { internalTrafficPolicy: 'Local' })).toMatchObject({ all: [2], local: [1] });
  });
});

describe('a traffic policy Local', () => {
  test.each([
    [{ externalTrafficPolicy: 'Local' }, 'external'],
    [{ internalTrafficPolicy: 'Local' }, 'internal'],
    [{ internalTrafficPolicy: 'Local', externalTrafficPolicy: 'Local' }, 'all'],
  ])('%o keeps %s traffic on the node', (spec, localTraffic) => {
    expect(targetsOf([endpoint(1), endpoint(2)], spec)).toEqual({ all: [1, 2], local: [1], localTraffic });
  });

  test('is absent by default', () => {
    expect(targetsOf([endpoint(1)], { externalTrafficPolicy: 'Cluster' }).localTraffic).toBeUndefined();
  });
});

describe('hints', () => {
  const near = (n: number, zone: string, forNodes?: string[]) =>
    endpoint(n, ready, {
      hints: { forZones: [{ name: zone }], ...(forNodes && { forNodes: forNodes.map((name) => ({ name })) }) },
    });

  test('for the zone of the node are preferred', () => {
    expect(targetsOf([near(1, 'a'), near(2, 'b'), near(3, 'a')]).all).toEqual([1, 3]);
  });

  test('for the node are preferred to those for its zone', () => {
    const endpoints = [near(1, 'a', ['n1']), near(2, 'b', ['n2']), near(3, 'a', ['n3'])];
    expect(targetsOf(endpoints).all).toEqual([1]);
    expect(targetsOf(endpoints, {}, { ...view, node: 'n9' }).all).toEqual([1, 3]);
    expect(targetsOf(endpoints, {}, { ...view, node: 'n9', zone: 'z' }).all).toEqual([1, 2, 3]);
  });

  test('are ignored if a ready endpoint has none', () => {
    expect(targetsOf([near(1, 'a'), endpoint(2)]).all).toEqual([1, 2]);
    expect(targetsOf([near(1, 'a'), near(2, 'b'), endpoint(3, unready)]).all).toEqual([1]);
  });
});

test('nodes that see the same objects share a rule, unless it depends on their zone, their name or their mode', () => {
  const hinted = [slice(['a', 'b'].map((name, i) => endpoint(i + 1, ready, { hints: { forZones: [{ name }] } })))];
  const isShared = (web: Service, seen: EndpointSlice[], other: object) =>
    rulesOf(web, seen, view)[0] === rulesOf(web, seen, { ...view, node: 'n2', ...other })[0];
  expect(isShared(service({}), slices, { zone: 'b' })).toBe(true);
  expect(isShared(service({}), hinted, {})).toBe(true);
  expect(isShared(service({}), hinted, { zone: 'b' })).toBe(false);
  expect(isShared(service({}), slices, { balancing: 'rr' })).toBe(false);
  expect(isShared(service({ internalTrafficPolicy: 'Local' }), slices, {})).toBe(false);
});
