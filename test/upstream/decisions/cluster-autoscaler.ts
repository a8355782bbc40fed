/** The cluster autoscaler: which groups grow for pods that find no node, and which nodes are not needed. */

import * as fc from 'fast-check';
import type { Effect } from '../../../actors/addons/cluster-autoscaler/effects.ts';
import { flags } from '../../../actors/addons/cluster-autoscaler/flags.ts';
import { scan } from '../../../actors/addons/cluster-autoscaler/scan.ts';
import { initialState } from '../../../actors/addons/cluster-autoscaler/state.ts';
import { applyChanges } from '../../../actors/client-go/store.ts';
import { flags as kubeletFlags } from '../../../actors/node/kubelet/flags.ts';
import { nodeLabels } from '../../../actors/node/kubelet/node-status.ts';
import { defaultsOf } from '../../../protocol/flags.ts';
import type { CloudNodeGroupStatus } from '../../../protocol/messages/cloud.ts';
import { groupLabel } from '../../../protocol/node-config.ts';
import type {
  DaemonSet,
  KubernetesObject,
  Node,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
} from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { decision } from '../decision.ts';

interface AutoscaledCluster {
  now: string;
  expander: string;
  balance: boolean;
  groups: { name: string; min: number; max: number; price: number; template: Node }[];
  nodes: Node[];
  pods: Pod[];
  pending: Pod[];
  budgets: PodDisruptionBudget[];
  replicaSets: ReplicaSet[];
  daemonSets: DaemonSet[];
}

const zoneLabel = 'topology.kubernetes.io/zone';
const hostLabel = 'kubernetes.io/hostname';
const secondsAgo = (seconds: number) => toRfc3339(Date.now() - seconds * 1000);
/** All nodes and pods have been there for a while, and not so long that other rules hold. */
const created = secondsAgo(600);

/** A type of machine with a few of its labels, as all nodes of a group have them. */
const machine = fc.record({
  cpu: fc.constantFrom(1000, 2000, 4000, 8000),
  memory: fc.constantFrom(2, 4, 8, 16),
  pods: fc.constantFrom(4, 110, 110, 110),
  gpus: fc.constantFrom(0, 0, 0, 0, 1),
  zone: fc.constantFrom('a', 'b'),
  isTainted: fc.constantFrom(false, false, false, true),
});

function nodeOf(
  name: string,
  group: string,
  { cpu, memory, pods, gpus, zone, isTainted }: typeof machine extends fc.Arbitrary<infer T> ? T : never,
): Node {
  const amounts = {
    cpu: `${cpu}m`,
    memory: `${memory}Gi`,
    pods: `${pods}`,
    ...(gpus > 0 && { 'nvidia.com/gpu': `${gpus}` }),
  };
  const labels = nodeLabels({
    name,
    zone,
    labels: { ...(group !== '' && { [groupLabel]: group }), size: `${cpu}` },
  } as never);
  const taints = isTainted ? [{ key: 'dedicated', value: 'x', effect: 'NoSchedule' }] : [];
  const ready = { type: 'Ready', status: 'True', lastTransitionTime: created, reason: 'KubeletReady', message: '' };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, uid: name, labels, creationTimestamp: created },
    spec: { providerID: name, taints },
    status: { capacity: amounts, allocatable: amounts, conditions: [ready] },
  } as unknown as Node;
}

const often = <T>(value: T, others: fc.Arbitrary<T>, weight = 6) =>
  fc.oneof({ weight, arbitrary: fc.constant(value) }, { weight: 1, arbitrary: others });

/** What the pods of a ReplicaSet are like. */
const workload = fc.record({
  cpu: fc.constantFrom(100, 250, 500, 700, 1000, 1500, 3000),
  memory: fc.constantFrom(64, 256, 512, 1024, 3000),
  gpus: often(0, fc.constant(1), 12),
  selector: often({}, fc.constantFrom({ [zoneLabel]: 'a' }, { size: '4000' }) as fc.Arbitrary<object>),
  tolerates: fc.boolean(),
  apart: often('', fc.constantFrom(hostLabel, zoneLabel), 5),
  spread: often('', fc.constantFrom(hostLabel, zoneLabel), 5),
  annotation: often('', fc.constantFrom('true', 'false'), 5),
  hasLocalStorage: often(false, fc.constant(true)),
  namespace: often('default', fc.constant('kube-system')),
  priority: often(0, fc.constantFrom(-100, 1000)),
  kind: often('ReplicaSet', fc.constantFrom('', 'Custom')),
});
type Workload = typeof workload extends fc.Arbitrary<infer T> ? T : never;

function podOf(name: string, app: string, one: Workload, node?: string): Pod {
  const {
    cpu,
    memory,
    gpus,
    selector,
    tolerates,
    apart,
    spread,
    annotation,
    hasLocalStorage,
    namespace,
    priority,
    kind,
  } = one;
  const labelSelector = { matchLabels: { app } };
  const requests = { cpu: `${cpu}m`, memory: `${memory}Mi`, ...(gpus > 0 && { 'nvidia.com/gpu': `${gpus}` }) };
  const owner = { apiVersion: 'apps/v1', kind, name: app, uid: app, controller: true, blockOwnerDeletion: true };
  const unschedulable = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable' };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace,
      uid: name,
      labels: { app },
      creationTimestamp: created,
      ...(annotation !== '' && { annotations: { 'cluster-autoscaler.kubernetes.io/safe-to-evict': annotation } }),
      ...(kind !== '' && { ownerReferences: [owner] }),
    },
    spec: {
      schedulerName: 'default-scheduler',
      restartPolicy: 'Always',
      terminationGracePeriodSeconds: 30,
      priority,
      ...(node !== undefined && { nodeName: node }),
      containers: [{ name: 'main', image: 'main', resources: { requests } }],
      nodeSelector: selector,
      tolerations: tolerates ? [{ key: 'dedicated', operator: 'Exists' }] : [],
      ...(apart !== '' && {
        affinity: {
          podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector, topologyKey: apart }] },
        },
      }),
      ...(spread !== '' && {
        topologySpreadConstraints: [
          { maxSkew: 1, topologyKey: spread, whenUnsatisfiable: 'DoNotSchedule', labelSelector },
        ],
      }),
      ...(hasLocalStorage && { volumes: [{ name: 'cache', emptyDir: {} }] }),
    },
    status: node === undefined ? { phase: 'Pending', conditions: [unschedulable] } : { phase: 'Running' },
  } as unknown as Pod;
}

const cluster = fc
  .record({
    expander: fc.constantFrom('least-waste', 'least-waste', 'most-pods', 'least-nodes', 'price'),
    balance: fc.boolean(),
    groups: fc.array(
      fc.record({ machine, min: fc.nat(2), more: fc.nat(8), size: fc.nat(4), price: fc.integer({ min: 1, max: 40 }) }),
      { minLength: 1, maxLength: 4 },
    ),
    others: fc.array(machine, { maxLength: 2 }),
    workloads: fc.array(
      fc.record({ of: workload, pending: fc.nat(12), running: fc.array(fc.nat(40), { maxLength: 5 }) }),
      {
        minLength: 1,
        maxLength: 5,
      },
    ),
    budgets: fc.array(fc.record({ app: fc.nat(4), allowed: fc.nat(2) }), { maxLength: 2 }),
  })
  .map(({ expander, balance, groups, others, workloads, budgets }): AutoscaledCluster => {
    const nodes = groups.flatMap((group, g) =>
      Array.from({ length: group.size }, (_, i) => nodeOf(`n${g}-${i}`, `g${g}`, group.machine)),
    );
    nodes.push(...others.map((one, i) => nodeOf(`o${i}`, '', one)));
    const places = nodes.map(({ metadata }) => metadata.name);
    const named = workloads.map((one, i) => ({ ...one, app: `w${i}` }));
    return {
      now: secondsAgo(0),
      expander,
      balance,
      groups: groups.map(({ machine, min, more, size, price }, g) => ({
        name: `g${g}`,
        min,
        max: Math.max(min, size) + more,
        price: price / 20,
        template: nodeOf(`template-g${g}`, `g${g}`, machine),
      })),
      nodes,
      pods: named.flatMap(({ app, of, running }) =>
        places.length === 0
          ? []
          : running.map((place, i) => podOf(`${app}-r${i}`, app, of, places[place % places.length])),
      ),
      pending: named.flatMap(({ app, of, pending }) =>
        Array.from({ length: pending }, (_, i) => podOf(`${app}-p${`${i}`.padStart(2, '0')}`, app, of)),
      ),
      budgets: budgets.map(
        ({ app, allowed }, i) =>
          ({
            apiVersion: 'policy/v1',
            kind: 'PodDisruptionBudget',
            metadata: { name: `b${i}`, namespace: 'default' },
            spec: { selector: { matchLabels: { app: `w${app}` } } },
            status: { disruptionsAllowed: allowed, currentHealthy: 0, desiredHealthy: 0, expectedPods: 0 },
          }) as PodDisruptionBudget,
      ),
      replicaSets: named
        .filter(({ of }) => of.kind === 'ReplicaSet')
        .map(({ app, of }) => {
          const metadata = { name: app, namespace: of.namespace, uid: app };
          return {
            apiVersion: 'apps/v1',
            kind: 'ReplicaSet',
            metadata,
            spec: { replicas: 3 },
          } as unknown as ReplicaSet;
        }),
      daemonSets: [],
    };
  });

function statusOf(
  { name, min, max, price, template }: AutoscaledCluster['groups'][number],
  nodes: readonly Node[],
): CloudNodeGroupStatus {
  const own = nodes.filter(({ metadata }) => metadata.labels?.[groupLabel] === name);
  const { [zoneLabel]: zone = '', ...labels } = template.metadata.labels ?? {};
  return {
    name,
    minSize: min,
    maxSize: max,
    price,
    size: own.length,
    bootMs: 0,
    zones: [zone],
    machines: own.map(({ metadata }) => ({ name: metadata.name, state: 'running', orderedAt: 0 })),
    node: { labels, taints: template.spec?.taints ?? [], capacity: template.status?.capacity as never },
  };
}

function decide({ now, groups, nodes, pods, pending, budgets, replicaSets, expander, balance }: AutoscaledCluster) {
  const config = { ...defaultsOf(flags), expander: [expander], 'balance-similar-node-groups': balance };
  const kubelet = { ...defaultsOf(kubeletFlags), 'eviction-hard': {} };
  const state = initialState({ apiserver: '', cloud: '', config, kubelet });
  const put = (store: Parameters<typeof applyChanges>[0], objects: readonly KubernetesObject[]) =>
    applyChanges(
      store,
      objects.map((object) => ({ type: 'ADDED', object })),
    );
  put(state.nodes, nodes);
  put(state.pods, [...pods, ...pending]);
  put(state.budgets, budgets);
  put(state.controllers.get('ReplicaSet') as never, replicaSets);
  const statuses = groups.map((group) => statusOf(group, nodes));
  const { effects } = scan(state, statuses, { nowMs: Date.parse(now), monotonicMs: 0 }, () => 0);
  const chosen = <Kind extends Effect['do']>(kind: Kind) =>
    effects.filter((one): one is Extract<Effect, { do: Kind }> => one.do === kind);
  const refused = chosen('note').map(({ about, message }) => [
    about.metadata.labels?.app,
    message.split('scale-up: ')[1]?.split(', ').sort().join(', '),
  ]);
  return {
    sizes: Object.fromEntries(chosen('grow').map(({ group, size }) => [group, size])),
    triggered: chosen('grow')
      .flatMap(({ pods }) => pods.map(({ metadata }) => metadata.labels?.app))
      .sort(),
    refused: Object.fromEntries(refused),
    unneeded: [...state.unneeded.keys()].sort(),
  };
}

export const decisions = [
  decision({
    name: 'cluster-autoscaler: groups that grow, and nodes that are not needed',
    upstream: 'orchestrator.ScaleUp and planner.UpdateClusterState',
    input: cluster,
    decide,
    isSampled: true,
    kept: 25,
  }),
];
