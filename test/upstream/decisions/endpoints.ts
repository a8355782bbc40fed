/** Decisions of the controllers of EndpointSlices and Endpoints. */

import * as fc from 'fast-check';
import { endpointsReconciler } from '../../../actors/control-plane/controller-manager/endpoint/controller.ts';
import { endpointSliceReconciler } from '../../../actors/control-plane/controller-manager/endpointslice/controller.ts';
import { endpointSliceMirroringReconciler } from '../../../actors/control-plane/controller-manager/endpointslicemirroring/controller.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { controlledBy, rarely, timeBefore } from '../cluster-inputs.ts';
import { type ControllerWrites, writesOf } from '../controller-run.ts';
import { decision } from '../decision.ts';

const ports = fc.constantFrom(
  [{ name: 'http', port: 80, targetPort: 8080, protocol: 'TCP' }],
  [{ port: 80, targetPort: 'web', protocol: 'TCP' }],
  [
    { name: 'http', port: 80, targetPort: 'web', protocol: 'TCP' },
    { name: 'dns', port: 53, targetPort: 53, protocol: 'UDP', appProtocol: 'example.com/dns' },
  ],
  [],
);

const pods = fc.uniqueArray(
  fc.record({
    number: fc.integer({ min: 2, max: 60 }),
    phase: fc.constantFrom('Running', 'Running', 'Running', 'Running', 'Pending', 'Succeeded', 'Failed'),
    isReady: rarely(true, false),
    isDeleting: rarely(false, true),
    hasAddress: rarely(true, false),
    hasPort: rarely(true, false),
    isV6: fc.boolean(),
    node: fc.constantFrom('a', 'b', 'c', 'd'),
    hostname: rarely('', 'one'),
    isSelected: rarely(true, false),
  }),
  { maxLength: 12, selector: ({ number }) => number },
);

/** An existing slice with some of the pods, or with others. */
const slices = fc.array(
  fc.record({
    numbers: fc.uniqueArray(fc.integer({ min: 2, max: 70 }), { maxLength: 5 }),
    isSamePort: rarely(true, false),
    isOurs: rarely(true, false),
    type: rarely('IPv4', 'IPv6'),
  }),
  { maxLength: 3 },
);

const services = fc.record({
  ports,
  pods,
  slices,
  families: fc.constantFrom(['IPv4'], ['IPv4'], ['IPv6'], ['IPv4', 'IPv6'], ['IPv6', 'IPv4']),
  isHeadless: rarely(false, true),
  publishes: rarely(false, true),
  labels: fc.constantFrom({}, { team: 'a' }),
  distribution: fc.constantFrom(undefined, undefined, 'PreferClose', 'PreferSameZone', 'PreferSameNode'),
  topology: fc.constantFrom(undefined, undefined, 'Auto', 'Disabled'),
  zones: fc.constantFrom(['x', 'y', 'z', 'x'], ['x', 'x', 'y', 'y'], ['x', 'x', 'x', 'x'], ['x', 'y', 'z', '']),
  cpus: fc.constantFrom([4, 4, 4, 4], [1, 2, 4, 8]),
  unready: rarely('', 'b'),
  isDeleting: rarely(false, true),
});
type ServiceInput = typeof services extends fc.Arbitrary<infer Value> ? Value : never;

const address = (type: string, number: number) => (type === 'IPv6' ? `fd00::${number}` : `10.0.0.${number}`);

function makeService(input: ServiceInput): object {
  const { topology, families, isHeadless, distribution, labels } = input;
  const clusterIP = isHeadless ? 'None' : families[0] === 'IPv6' ? 'fd01::1' : '10.96.0.1';
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name: 'web',
      namespace: 'default',
      uid: 'Service-web',
      creationTimestamp: timeBefore(500),
      labels,
      ...(topology && { annotations: { 'service.kubernetes.io/topology-mode': topology } }),
      // Of a deleted Service, Kubernetes changes any of the old slices.
      ...(input.isDeleting &&
        input.slices.length === 0 && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
    },
    spec: {
      type: 'ClusterIP',
      ports: input.ports,
      selector: { app: 'web' },
      ipFamilies: families,
      clusterIP,
      publishNotReadyAddresses: input.publishes,
      trafficDistribution: distribution,
    },
  };
}

function makePod(pod: ServiceInput['pods'][number]): object {
  const { number, phase, isReady, isDeleting, isV6, node, hostname } = pod;
  const ips = isV6 ? [address('IPv6', number), address('IPv4', number)] : [address('IPv4', number)];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: `pod-${number}`,
      namespace: 'default',
      uid: `pod-${number}`,
      creationTimestamp: timeBefore(number * 10),
      labels: { app: pod.isSelected ? 'web' : 'other' },
      ...(isDeleting && { deletionTimestamp: timeBefore(5), finalizers: ['example.com/wait'] }),
    },
    spec: {
      nodeName: node,
      ...(hostname !== '' && { hostname, subdomain: 'web' }),
      containers: [
        {
          name: 'web',
          image: 'web:1',
          ...(pod.hasPort && { ports: [{ name: 'web', containerPort: 8080, protocol: 'TCP' }] }),
        },
      ],
    },
    status: {
      phase,
      ...(pod.hasAddress && { podIP: ips[0], podIPs: ips.map((ip) => ({ ip })) }),
      conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: timeBefore(number * 5) }],
    },
  };
}

function makeSlice(slice: ServiceInput['slices'][number], i: number, labels: object, owner: object): object {
  const manager = slice.isOurs ? 'endpointslice-controller.k8s.io' : 'example.com/other';
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    addressType: slice.type,
    metadata: {
      name: `web-old${i}`,
      namespace: 'default',
      uid: `slice-${i}`,
      resourceVersion: '1',
      generation: 1,
      labels: { ...labels, 'kubernetes.io/service-name': 'web', 'endpointslice.kubernetes.io/managed-by': manager },
      ownerReferences: [owner],
    },
    endpoints: slice.numbers.map((number) => ({
      addresses: [address(slice.type, number)],
      conditions: { ready: true, serving: true, terminating: false },
      nodeName: 'a',
      zone: 'x',
      targetRef: { kind: 'Pod', namespace: 'default', name: `pod-${number}`, uid: `pod-${number}` },
    })),
    ports: [{ name: 'http', port: slice.isSamePort ? 8080 : 9090, protocol: 'TCP' }],
  };
}

function makeNodes({ zones, cpus, unready }: ServiceInput): object[] {
  return ['a', 'b', 'c', 'd'].map((name, i) => ({
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, uid: name, labels: zones[i] === '' ? {} : { 'topology.kubernetes.io/zone': zones[i] } },
    status: {
      allocatable: { cpu: `${cpus[i]}` },
      conditions: [{ type: 'Ready', status: name === unready ? 'False' : 'True' }],
    },
  }));
}

/** Sorts all lists, since they come from maps in Kubernetes, and makes all old slices alike. */
function inOrder(writes: ControllerWrites): unknown {
  const text = JSON.stringify(writes).replace(/web-old\d/g, 'web-old');
  const sorted = JSON.parse(text, (_, value) => {
    if (typeof value !== 'object' || value === null) return value;
    if (!Array.isArray(value)) return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
    return value.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
  });
  return sorted;
}

const subset = fc.record({
  ready: fc.uniqueArray(fc.integer({ min: 2, max: 9 }), { maxLength: 4 }),
  notReady: fc.uniqueArray(fc.integer({ min: 10, max: 15 }), { maxLength: 2 }),
  port: fc.constantFrom(80, 81),
  type: rarely('IPv4', 'IPv6'),
});

const manual = fc
  .record({
    subsets: fc.array(subset, { maxLength: 3 }),
    // With several subsets, Kubernetes can confuse the new slices, and mends them a second later.
    slices,
    hasSelector: rarely(false, true),
    labels: fc.constantFrom({}, { team: 'a' }, { 'endpointslice.kubernetes.io/skip-mirror': 'true' }),
    annotations: fc.constantFrom({}, { note: 'x' }, { 'control-plane.alpha.kubernetes.io/leader': 'x' }),
  })
  .map(({ subsets, slices, hasSelector, labels, annotations }) => [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'web', namespace: 'default', uid: 'Service-web' },
      spec: { ...(hasSelector && { selector: { app: 'web' } }) },
    },
    {
      apiVersion: 'v1',
      kind: 'Endpoints',
      metadata: { name: 'web', namespace: 'default', uid: 'Endpoints-web', labels, annotations },
      subsets: subsets.map(({ ready, notReady, port, type }) => ({
        addresses: ready.map((number) => ({ ip: address(type, number) })),
        notReadyAddresses: notReady.map((number) => ({ ip: address(type, number), nodeName: 'a' })),
        ports: [{ name: 'http', port, protocol: 'TCP' }],
      })),
    },
    ...(subsets.length > 1 ? [] : slices).map((slice, i) =>
      JSON.parse(
        JSON.stringify(makeSlice(slice, i, labels, controlledBy('v1', 'Endpoints'))).replace(
          'endpointslice-controller.k8s.io',
          'endpointslicemirroring-controller.k8s.io',
        ),
      ),
    ),
  ]);

/** Returns all values in the endpoints of the written slices, in one order. */
function valuesOf(answer: unknown): string {
  const { created, changed } = answer as ControllerWrites;
  const endpoints = [...created, ...changed].map((slice) => (slice as { endpoints?: unknown }).endpoints ?? []);
  return (JSON.stringify(endpoints).match(/"(?:[^"\\]|\\.)*"|[\w.]+/g) ?? []).sort().join();
}

const explained = {
  'Where a Kubernetes result depends on the order of a Go map, Troupe always returns the same one': (
    _: unknown,
    ours: unknown,
    theirs: unknown,
  ) => valuesOf(ours) === valuesOf(theirs),
};

export const decisions = [
  decision({
    name: 'a sync of the EndpointSlices of a Service',
    upstream: 'endpointslice.syncService',
    kept: 40,
    explained,
    input: services.map((input) => [
      makeService(input),
      ...input.pods.map(makePod),
      ...input.slices.map((slice, i) => makeSlice(slice, i, input.labels, controlledBy('v1', 'Service'))),
      ...makeNodes(input),
    ]),
    decide: (objects) => inOrder(writesOf(endpointSliceReconciler, objects as KubernetesObject[])),
  }),
  decision({
    name: 'a mirror of Endpoints',
    upstream: 'endpointslicemirroring.syncEndpoints',
    input: manual,
    decide: (objects) => inOrder(writesOf(endpointSliceMirroringReconciler, objects as KubernetesObject[])),
  }),
  decision({
    name: 'a sync of the Endpoints of a Service',
    upstream: 'endpoint.syncService',
    kept: 40,
    input: services.map((input) => [makeService(input), ...input.pods.map(makePod)]),
    decide: (objects) => inOrder(writesOf(endpointsReconciler, objects as KubernetesObject[])),
  }),
];
