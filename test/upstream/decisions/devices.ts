/** Which devices claims get. */

import * as fc from 'fast-check';
import { makeStore, putObject } from '../../../actors/client-go/store.ts';
import {
  countAllocation,
  makeAllocatedDevices,
} from '../../../actors/control-plane/scheduler/devices/allocated-devices.ts';
import { AllocationError } from '../../../actors/control-plane/scheduler/devices/allocation-error.ts';
import { makeAllocator } from '../../../actors/control-plane/scheduler/devices/allocator.ts';
import { extendedClaimOf } from '../../../actors/control-plane/scheduler/devices/extended-claim.ts';
import { sliceIndexers } from '../../../actors/control-plane/scheduler/devices/pools.ts';
import type { DeviceClass, ResourceClaim } from '../../../actors/control-plane/scheduler/devices/requested-devices.ts';
import type * as resourcev1 from '../../../protocol/api-types/resource-v1.ts';
import type { ResourceSlice } from '../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import type { Node, Pod } from '../../../protocol/objects.ts';
import { decision } from '../decision.ts';

interface Devices {
  nodes: Node[];
  slices: ResourceSlice[];
  classes: DeviceClass[];
  allocated: ResourceClaim[];
  claims: ResourceClaim[];
}

const apiVersion = 'resource.k8s.io/v1';
const drivers = ['gpu.example.com', 'net.example.com'];
const nodeNames = ['n0', 'n1'];
const zone = (values: string[]) => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', operator: 'In', values }] }],
});

/** Usually the first value. */
const rarely = <T>(usual: T, ...others: T[]) =>
  fc.nat(4 * others.length + 3).map((n) => (n < others.length ? (others[n] as T) : usual));
const maybe = <T extends object>(value: fc.Arbitrary<T>) => fc.oneof(fc.constant<Partial<T>>({}), value);
const few = <T>(item: fc.Arbitrary<T>, maxLength: number, minLength = 0) => fc.array(item, { minLength, maxLength });

type Attributes = NonNullable<resourcev1.Device['attributes']>;
const attributes: fc.Arbitrary<Attributes> = fc
  .record(
    {
      model: fc.constantFrom({ string: 'a100' }, { string: 'h100' }),
      numa: fc.constantFrom({ int: 0 }, { int: 1 }, { int: 2 }),
      healthy: fc.constantFrom({ bool: true }, { bool: false }),
      version: fc.constantFrom({ version: '1.2.3' }, { version: '2.0.0-rc.1' }),
      'example.com/rack': fc.constantFrom({ string: 'r1' }, { string: 'r2' }),
    },
    { requiredKeys: ['model', 'numa'] },
  )
  .map((all) => all as Attributes);

const policies: fc.Arbitrary<Partial<resourcev1.DeviceCapacity>> = fc.constantFrom(
  {},
  { requestPolicy: { default: '1Gi' } },
  { requestPolicy: { default: '2Gi', validRange: { min: '1Gi', step: '1Gi' } } },
  { requestPolicy: { default: '2Gi', validRange: { min: '1Gi', max: '4Gi' } } },
  { requestPolicy: { default: '4Gi', validValues: ['1Gi', '4Gi', '8Gi'] } },
);

type Unnamed<T> = Omit<T, 'name'>;
const device: fc.Arbitrary<Unnamed<resourcev1.Device>> = fc
  .record({
    attributes,
    memory: fc.constantFrom('8Gi', '16Gi'),
    policy: policies,
    isShared: rarely(false, true),
    counters: fc.nat(3),
    taints: rarely<resourcev1.DeviceTaint[]>(
      [],
      [{ key: 'broken', effect: 'NoSchedule' }],
      [{ key: 'hot', effect: 'NoExecute' }],
      [{ key: 'hot', effect: 'None' }],
    ),
    conditions: rarely<Partial<resourcev1.Device>>(
      {},
      { bindingConditions: ['ready'], bindingFailureConditions: ['failed'] },
      { bindsToNode: true },
    ),
  })
  .map(({ memory, policy, isShared, counters, taints, conditions, ...rest }) => ({
    ...rest,
    ...conditions,
    capacity: { memory: { value: memory, ...(isShared && policy) } },
    ...(isShared && { allowMultipleAllocations: true }),
    ...(counters > 0 && { consumesCounters: [{ counterSet: 'chip', counters: { slices: { value: `${counters}` } } }] }),
    ...(taints.length > 0 && { taints }),
  }));

type Place = Partial<resourcev1.ResourceSliceSpec>;
const place: fc.Arbitrary<Place> = rarely<Place>(
  { nodeName: 'n0' },
  { nodeName: 'n1' },
  { allNodes: true },
  { nodeSelector: zone(['a']) },
  { nodeSelector: zone(['a', 'b']) },
  { perDeviceNodeSelection: true },
);

interface PoolSample {
  driver: string;
  name: string;
  place: Place;
  slices: Omit<resourcev1.Device, 'name'>[][];
  places: Place[];
  hasCounters: boolean;
  missing: number;
  age: number;
  hasDuplicate: boolean;
}

const pool: fc.Arbitrary<PoolSample> = fc.record({
  driver: fc.constantFrom(...drivers),
  name: fc.constantFrom('n0', 'n1', 'rack'),
  place,
  slices: few(few(device, 4), 2, 1),
  places: few(
    fc.constantFrom<Place>({ nodeName: 'n0' }, { nodeName: 'n1' }, { allNodes: true }, { nodeSelector: zone(['b']) }),
    2,
    2,
  ),
  hasCounters: fc.boolean(),
  missing: rarely(0, 1),
  age: rarely(0, 1),
  hasDuplicate: rarely(false, false, false, true),
});

/** Without counters in the pool, devices consume none, as otherwise the whole pool is invalid. */
function slicesOf(sample: PoolSample, at: number): ResourceSlice[] {
  const { driver, name, slices, hasCounters, missing, age, hasDuplicate } = sample;
  const count = slices.length + (hasCounters ? 1 : 0);
  const slice = (id: string, spec: Partial<resourcev1.ResourceSliceSpec>, generation = 1): ResourceSlice => ({
    apiVersion,
    kind: 'ResourceSlice',
    metadata: { name: `s${at}-${id}` },
    spec: { driver, pool: { name, generation, resourceSliceCount: count + missing }, ...spec },
  });
  const devices = slices.map((some, i) =>
    some.map((one, k): resourcev1.Device => {
      const { consumesCounters, ...plain } = one;
      const own = sample.place.perDeviceNodeSelection ? sample.places[(i + k) % 2] : {};
      const key = hasDuplicate ? 'd0' : `d${i}${k}`;
      return { ...plain, ...own, ...(hasCounters && consumesCounters && { consumesCounters }), name: key };
    }),
  );
  const chip = { name: 'chip', counters: { slices: { value: '4' } } };
  return [
    ...devices.map((some, i) =>
      slice(`${slices.length - i}`, { ...sample.place, devices: some }, i === 0 ? 1 + age : 1),
    ),
    ...(hasCounters ? [slice('counters', { ...sample.place, sharedCounters: [chip] })] : []),
  ];
}

const selectors = fc.constantFrom(
  'device.driver == "gpu.example.com"',
  'device.attributes["gpu.example.com"].model == "h100"',
  'device.attributes[device.driver].numa > 0',
  'device.capacity["gpu.example.com"].memory.compareTo(quantity("10Gi")) >= 0',
  '"example.com" in device.attributes && device.attributes["example.com"].rack == "r1"',
  'has(device.attributes["gpu.example.com"].version) && device.attributes["gpu.example.com"].version.isGreaterThan(semver("1.5.0"))',
  'cel.bind(own, device.attributes[device.driver], "healthy" in own && own.healthy)',
  '!device.allowMultipleAllocations',
  'device.attributes["gpu.example.com"].?numa.orValue(1) == 1',
  'device.attributes["net.example.com"].model == "a100"',
);
const selecting = few(
  selectors.map((expression) => ({ cel: { expression } })),
  1,
).map((some) => (some.length > 0 ? { selectors: some } : {}));

const toleration = fc.constantFrom(
  { operator: 'Exists' },
  { key: 'broken', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'hot', operator: 'Equal' },
);
const wanted = fc
  .record({
    deviceClassName: fc.constantFrom('any', 'gpu'),
    mode: rarely<Partial<resourcev1.ExactDeviceRequest>>(
      { allocationMode: 'ExactCount', count: 1 },
      { allocationMode: 'ExactCount', count: 2 },
      { allocationMode: 'ExactCount', count: 3 },
      { allocationMode: 'All' },
    ),
    selecting,
    capacity: maybe(
      fc.constantFrom(
        { capacity: { requests: { memory: '3Gi' } } },
        { capacity: { requests: { memory: '9Gi' } } },
        { capacity: { requests: { memory: '1536Mi' } } },
      ),
    ),
    tolerating: maybe(few(toleration, 2, 1).map((tolerations) => ({ tolerations }))),
  })
  .map(({ deviceClassName, mode, selecting, capacity, tolerating }) => ({
    deviceClassName,
    ...mode,
    ...selecting,
    ...capacity,
    ...tolerating,
  }));

const request: fc.Arbitrary<Unnamed<resourcev1.DeviceRequest>> = fc
  .record({ some: few(wanted, 3, 1), isPrioritized: rarely(false, true), admin: rarely({}, { adminAccess: true }) })
  .map(({ some, isPrioritized, admin }) =>
    isPrioritized
      ? { firstAvailable: some.map((one, i) => ({ name: `o${i}`, ...one })) }
      : { exactly: { ...(some[0] as resourcev1.ExactDeviceRequest), ...admin } },
  );

const constraint = fc.constantFrom<resourcev1.DeviceConstraint>(
  { matchAttribute: 'gpu.example.com/numa' },
  { matchAttribute: 'example.com/rack' },
  { matchAttribute: 'gpu.example.com/model', requests: ['r0', 'r1'] },
  { distinctAttribute: 'gpu.example.com/numa' },
  { distinctAttribute: 'gpu.example.com/model', requests: ['r0', 'r1/o0'] },
);
const opaque: resourcev1.DeviceClassConfiguration = {
  opaque: { driver: 'gpu.example.com', parameters: { mode: 'fast' } },
};
const claim: fc.Arbitrary<resourcev1.DeviceClaim> = fc
  .record({
    requests: few(request, 3, 1),
    constraints: fc.oneof(few(constraint, 0), few(constraint, 2)),
    config: rarely<resourcev1.DeviceClaimConfiguration[]>(
      [],
      [opaque],
      [{ ...opaque, requests: ['r0'] }],
      [{ ...opaque, requests: ['r0/o1', 'r1'] }],
    ),
  })
  .map(({ requests, constraints, config }) => ({
    requests: requests.map((one, k) => ({ name: `r${k}`, ...one })),
    ...(constraints.length > 0 && { constraints }),
    ...(config.length > 0 && { config }),
  }));

const claimOf = (
  name: string,
  devices: resourcev1.DeviceClaim,
  status?: resourcev1.ResourceClaimStatus,
): ResourceClaim => ({
  apiVersion,
  kind: 'ResourceClaim',
  metadata: { name, namespace: 'default', uid: name },
  spec: { devices },
  ...(status && { status }),
});

/** A claim that has some of the devices. */
function allocatedClaim(slices: readonly ResourceSlice[], picks: readonly number[]): ResourceClaim[] {
  const all = slices.flatMap(({ spec }) => (spec.devices ?? []).map((device) => ({ spec, device })));
  if (all.length === 0) return [];
  const results = [...new Set(picks.map((pick) => pick % all.length))].map((at, i) => {
    const { spec, device } = all[at] as (typeof all)[number];
    const shared = device.allowMultipleAllocations
      ? { shareID: `${i}`, consumedCapacity: { memory: `${i + 2}Gi` } }
      : {};
    return { request: 'r', driver: spec.driver, pool: spec.pool.name, device: device.name, ...shared };
  });
  return [claimOf('old', {}, { allocation: { devices: { results } } })];
}

const devices: fc.Arbitrary<Devices> = fc
  .record({
    pools: few(pool, 3, 1),
    picks: few(fc.nat(20), 3),
    claims: few(claim, 2, 1),
    gpuClass: maybe(selecting),
    config: maybe(fc.constant<Partial<resourcev1.DeviceClassSpec>>({ config: [opaque] })),
  })
  .map(({ pools, picks, claims, gpuClass, config }) => {
    const slices = pools.flatMap(slicesOf);
    const classOf = (name: string, spec: resourcev1.DeviceClassSpec) => ({
      apiVersion,
      kind: 'DeviceClass',
      metadata: { name },
      spec,
    });
    return {
      nodes: nodeNames.map((name, i) => ({
        apiVersion: 'v1',
        kind: 'Node',
        metadata: { name, labels: { zone: 'ab'[i] as string } },
      })),
      slices,
      classes: [classOf('any', {}), classOf('gpu', { ...gpuClass, ...config })],
      allocated: allocatedClaim(slices, picks),
      claims: claims.map((one, i) => claimOf(`c${i}`, one)),
    };
  });

function allocate({ nodes, slices, classes, allocated, claims }: Devices): Record<string, unknown> {
  const store = makeStore<ResourceSlice>();
  for (const slice of slices) putObject(store, slice, sliceIndexers);
  const classOf = (name: string) => classes.find(({ metadata }) => metadata.name === name);
  const taken = makeAllocatedDevices();
  for (const { status } of allocated) countAllocation(taken, status?.allocation, 1n);
  const allocator = makeAllocator({ slices: store, classOf, allocated: taken });
  const answers = nodes.map((node) => [node.metadata.name, answerFor(() => allocator(node, claims))]);
  return Object.fromEntries(answers);
}

function answerFor(run: () => ReturnType<ReturnType<typeof makeAllocator>>): unknown {
  try {
    const result = run();
    return 'refusal' in result ? result.refusal : result;
  } catch (error) {
    if (error instanceof AllocationError) return `error: ${error.message}`;
    throw error;
  }
}

const amount = fc.nat(4).map(String);
const requests = fc.record({ cpu: amount, 'a.example/gpu': amount, 'z.example/nic': amount }, { requiredKeys: [] });
const containersOf = (prefix: string, more: fc.Arbitrary<object>, minLength: number) =>
  few(fc.tuple(requests, more), 4, minLength).map((all) =>
    all.map(([requests, fields], i) => ({ name: `${prefix}-${i}`, resources: { requests }, ...fields })),
  );

/** Pods with extended resources, and the classes that stand for them. */
const extendedResources = fc.record({
  pod: fc
    .record({
      initContainers: containersOf('init', maybe(fc.constant({ restartPolicy: 'Always' })), 0),
      containers: containersOf('main', fc.constant({}), 1),
    })
    .map((spec): Pod => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'train' }, spec })),
  classes: fc.constantFrom<Record<string, string>>(
    { 'a.example/gpu': 'gpu' },
    { 'z.example/nic': 'nic', 'a.example/gpu': 'gpu' },
  ),
});

export const decisions = [
  decision({
    name: 'devices: claim for extended resources',
    upstream: 'createRequestsAndMappings',
    input: extendedResources,
    decide({ pod, classes }) {
      const { claim, mappings } = extendedClaimOf(pod, new Map(Object.entries(classes)));
      return { requests: claim.spec?.devices?.requests, mappings };
    },
    kept: 30,
  }),
  decision({
    name: 'devices: allocation',
    upstream: 'structured.Allocator',
    input: devices,
    decide: allocate,
    explained: {
      'kube-scheduler 1.36 panics on a claim for all devices if some of them share counters.': (
        _input,
        _ours,
        theirs,
      ) =>
        typeof theirs === 'object' &&
        theirs !== null &&
        String((theirs as { panic?: string }).panic).includes('checkAvailableCounters'),
    },
    kept: 150,
  }),
];
