/** Random clusters for the decisions of the scheduler: a pod, and the nodes and pods that are there. */

import * as fc from 'fast-check';
import type { KubernetesObject, Node, Pod, PodSpec, Service } from '../../protocol/objects.ts';

export interface RandomCluster {
  pod: Pod;
  nodes: Node[];
  pods: Pod[];
  services: Service[];
  namespaces: KubernetesObject[];
}

const some = <T extends object>(fields: { [K in keyof T]: fc.Arbitrary<T[K]> }) =>
  fc.record(fields, { requiredKeys: [] }) as fc.Arbitrary<Partial<T>>;
/** Most pods have few of all the settings, so that some nodes are left. */
const rarely = <T>(value: fc.Arbitrary<T>, weight = 4) =>
  fc.oneof({ weight, arbitrary: fc.constant(undefined) }, { weight: 1, arbitrary: value });

const name = fc.constantFrom('a', 'b', 'c');
const labels = some({ app: name, tier: name });
const zone = 'topology.kubernetes.io/zone';
const hostname = 'kubernetes.io/hostname';

const selector = fc.oneof(
  { weight: 4, arbitrary: labels.map((matchLabels) => ({ matchLabels })) },
  fc
    .record({
      key: fc.constantFrom('app', 'tier'),
      operator: fc.constantFrom('In', 'NotIn', 'Exists', 'DoesNotExist'),
      values: fc.uniqueArray(name, { minLength: 1, maxLength: 2 }),
    })
    .map(({ values, ...rest }) => ({
      matchExpressions: [rest.operator.endsWith('In') ? { ...rest, values } : { ...rest }],
    })),
);

const taint = fc.record({
  key: name,
  value: fc.constantFrom('', 'x', 'y'),
  effect: fc.constantFrom('NoSchedule', 'PreferNoSchedule', 'NoExecute'),
});
const toleration = some({
  key: name,
  operator: fc.constantFrom('Equal', 'Exists'),
  value: fc.constantFrom('x', 'y'),
  effect: fc.constantFrom('NoSchedule', 'PreferNoSchedule', 'NoExecute'),
}).map((one) => (one.key === undefined ? { ...one, operator: 'Exists', value: undefined } : one));

const amounts = fc.record({
  cpu: fc.constantFrom('0', '100m', '250m', '1', '1500m', '2'),
  memory: fc.constantFrom('0', '64Mi', '200M', '1Gi', '3Gi'),
});
const image = fc.constantFrom('small:1', 'large:1', 'other');
const container = fc
  .record({
    image,
    resources: fc.oneof(
      fc.constant({}),
      amounts.map((requests) => ({ requests })),
      amounts.map((requests) => ({ requests })),
      amounts.map((requests) => ({ requests })),
      amounts.map((requests) => ({
        requests: { ...requests, 'example.com/gpu': '1' },
        limits: { 'example.com/gpu': '1' },
      })),
    ),
    ports: rarely(
      fc.uniqueArray(
        fc.record({
          containerPort: fc.constant(80),
          hostPort: fc.constantFrom(80, 81),
          protocol: fc.constantFrom('TCP', 'UDP'),
          hostIP: fc.constantFrom('', '0.0.0.0', '127.0.0.1'),
        }),
        { maxLength: 2, selector: ({ hostPort, protocol }) => `${hostPort}${protocol}` },
      ),
      9,
    ),
  })
  .map((one) => ({ name: 'main', ...one }));

const nodeTerm = fc
  .record({
    key: fc.constantFrom(zone, 'disk', 'size'),
    operator: fc.constantFrom('In', 'NotIn', 'Exists', 'DoesNotExist', 'Gt', 'Lt'),
    value: fc.constantFrom('a', 'b', 'ssd', '5'),
  })
  .map(({ key, operator, value }) => {
    const isNumber = operator === 'Gt' || operator === 'Lt';
    const hasValue = operator === 'In' || operator === 'NotIn' || isNumber;
    return { key, operator, ...(hasValue && { values: [isNumber ? '5' : value] }) };
  });
const nodeSelectorTerm = fc.oneof(
  { weight: 6, arbitrary: fc.array(nodeTerm, { maxLength: 2 }).map((matchExpressions) => ({ matchExpressions })) },
  fc
    .record({ operator: fc.constantFrom('In', 'NotIn'), value: fc.constantFrom('n0', 'n1', 'n9') })
    .map(({ operator, value }) => ({ matchFields: [{ key: 'metadata.name', operator, values: [value] }] })),
);
const nodeAffinity = some({
  requiredDuringSchedulingIgnoredDuringExecution: rarely(
    fc.array(nodeSelectorTerm, { minLength: 1, maxLength: 2 }).map((nodeSelectorTerms) => ({ nodeSelectorTerms })),
  ),
  preferredDuringSchedulingIgnoredDuringExecution: fc.array(
    fc.record({ weight: fc.integer({ min: 1, max: 100 }), preference: nodeSelectorTerm }),
    { maxLength: 2 },
  ),
});

const podTerm = fc
  .record({
    topologyKey: fc.constantFrom(zone, hostname),
    labelSelector: fc.option(selector, { nil: undefined }),
    namespaces: rarely(fc.uniqueArray(fc.constantFrom('default', 'other'), { minLength: 1, maxLength: 2 })),
    namespaceSelector: rarely(fc.constantFrom({}, { matchLabels: { team: 'a' } })),
  })
  .map((term) => ({ ...term }));
const podAffinity = some({
  requiredDuringSchedulingIgnoredDuringExecution: rarely(fc.array(podTerm, { maxLength: 2 })),
  preferredDuringSchedulingIgnoredDuringExecution: fc.array(
    fc.record({ weight: fc.integer({ min: 1, max: 100 }), podAffinityTerm: podTerm }),
    { maxLength: 2 },
  ),
});

const spreadConstraint = fc.record({
  maxSkew: fc.integer({ min: 1, max: 3 }),
  topologyKey: fc.constantFrom(zone, hostname, 'disk'),
  whenUnsatisfiable: fc.constantFrom('DoNotSchedule', 'ScheduleAnyway'),
  labelSelector: fc.option(selector, { nil: undefined }),
  nodeAffinityPolicy: rarely(fc.constantFrom('Honor', 'Ignore')),
  nodeTaintsPolicy: rarely(fc.constantFrom('Honor', 'Ignore')),
  minDomains: rarely(fc.integer({ min: 1, max: 3 })),
  matchLabelKeys: rarely(fc.constant(['tier'])),
});

const spec = fc.record({
  containers: fc
    .array(container, { minLength: 1, maxLength: 2 })
    .map((all) => all.map((one, i) => ({ ...one, name: `c${i}` }))),
  initContainers: rarely(
    fc
      .tuple(container, fc.constantFrom(undefined, 'Always'))
      .map(([one, restartPolicy]) => [{ ...one, name: 'init', ports: undefined, restartPolicy }]),
    7,
  ),
  overhead: rarely(fc.constant({ cpu: '50m', memory: '10Mi' }), 9),
  tolerations: rarely(fc.array(toleration, { minLength: 1, maxLength: 3 }), 1),
  nodeSelector: rarely(fc.constantFrom({ disk: 'ssd' }, { [zone]: 'a' }), 9),
  affinity: rarely(some({ nodeAffinity, podAffinity, podAntiAffinity: podAffinity }), 1),
  topologySpreadConstraints: rarely(
    fc.uniqueArray(spreadConstraint, {
      minLength: 1,
      maxLength: 2,
      selector: ({ topologyKey, whenUnsatisfiable }) => `${topologyKey}${whenUnsatisfiable}`,
    }),
    2,
  ),
}) as unknown as fc.Arbitrary<PodSpec>;

const podOf = (at: string, nodeName?: string) =>
  fc
    .record({
      labels,
      spec,
      namespace: fc.constantFrom('default', 'default', 'other'),
      isDeleting: rarely(fc.constant(true), 9),
    })
    .map(
      ({ labels, spec, namespace, isDeleting }): Pod => ({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: {
          name: at,
          namespace,
          uid: at,
          labels: labels as Record<string, string>,
          ...(isDeleting && nodeName && { deletionTimestamp: '2026-01-01T00:00:00Z' }),
        },
        spec: nodeName === undefined ? spec : { ...spec, nodeName },
      }),
    );

const node = (at: string) =>
  fc
    .record({
      labels: some({
        [zone]: fc.constantFrom('a', 'b'),
        disk: fc.constantFrom('ssd', 'hdd'),
        size: fc.constantFrom('3', '7'),
      }),
      taints: rarely(fc.array(taint, { minLength: 1, maxLength: 2 }), 3),
      unschedulable: rarely(fc.constant(true), 12),
      cpu: fc.constantFrom('2', '4', '3500m'),
      memory: fc.constantFrom('4Gi', '8Gi', '5G'),
      pods: fc.constantFrom('110', '110', '2'),
      gpus: fc.constantFrom(undefined, '2'),
      images: fc.uniqueArray(
        fc.constantFrom<{ names: string[]; sizeBytes: number }>(
          { names: ['small:1'], sizeBytes: 5_000_000 },
          { names: ['large:1', 'large@sha256:1'], sizeBytes: 900_000_000 },
          { names: ['other:latest'], sizeBytes: 200_000_000 },
        ),
        { maxLength: 3 },
      ),
    })
    .map(({ labels, taints, unschedulable, cpu, memory, pods, gpus, images }): Node => {
      const allocatable = { cpu, memory, pods, 'ephemeral-storage': '10Gi', ...(gpus && { 'example.com/gpu': gpus }) };
      return {
        apiVersion: 'v1',
        kind: 'Node',
        metadata: { name: at, labels: { [hostname]: at, ...labels } as Record<string, string> },
        spec: { ...(taints && { taints }), ...(unschedulable && { unschedulable }) },
        status: { allocatable, capacity: allocatable, images },
      };
    });

/** A pod to schedule, one to five nodes, and up to eight pods on them. */
export const cluster: fc.Arbitrary<RandomCluster> = fc.integer({ min: 1, max: 5 }).chain((count) =>
  fc.record({
    pod: podOf('new'),
    nodes: fc.tuple(...Array.from({ length: count }, (_, i) => node(`n${i}`))) as fc.Arbitrary<Node[]>,
    pods: fc
      .array(fc.nat(count - 1), { maxLength: 8 })
      .chain((places) => fc.tuple(...places.map((place, i) => podOf(`p${i}`, `n${place}`)))) as fc.Arbitrary<Pod[]>,
    services: rarely(
      labels.map((own): Service[] => [
        {
          apiVersion: 'v1',
          kind: 'Service',
          metadata: { name: 's', namespace: 'default' },
          spec: { selector: own as Record<string, string> },
        },
      ]),
      1,
    ).map((services) => services ?? []),
    namespaces: fc.constant([
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default', labels: { team: 'a' } } },
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'other', labels: { team: 'b' } } },
    ]),
  }),
);
