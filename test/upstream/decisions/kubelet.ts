/** The kubelet: classes of pods, who is killed and evicted first, what restarts, and what a pod's status says. */

import * as fc from 'fast-check';
import { type PodUsage, rankForMemory } from '../../../actors/node/kubelet/eviction/pod-ranking.ts';
import { type BackOffEntry, backOffLeftMs, nextBackOff } from '../../../actors/node/pod/container-worker/backoff.ts';
import { oomScoreAdjustment } from '../../../actors/node/pod/container-worker/config/oom-score.ts';
import { addOutcome, type ProbeRun, probeResultOf } from '../../../actors/node/pod/container-worker/probes.ts';
import { findConditions } from '../../../actors/node/pod/status/conditions.ts';
import { phaseOf } from '../../../actors/node/pod/status/phase.ts';
import { qosClass } from '../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import { isRestartedAfter } from '../../../protocol/kubernetes/kinds/core/pod/restart-policy.ts';
import type { Container, ContainerStatus, Pod, PodSpec, Probe } from '../../../protocol/objects.ts';
import { decision } from '../decision.ts';

const some = (fields: Record<string, fc.Arbitrary<unknown>>) => fc.record(fields, { requiredKeys: [] });
const amounts = some({
  cpu: fc.constantFrom('0', '100m', '1'),
  memory: fc.constantFrom('0', '64Mi', '300M', '1Gi'),
  'ephemeral-storage': fc.constant('1Gi'),
});
const resources = fc.oneof(
  some({ requests: amounts, limits: amounts }),
  amounts.map((own) => ({ requests: own, limits: own })),
);
const podOf = (name: string, spec: object, status: object = {}): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'default' },
  spec: spec as PodSpec,
  status: status as NonNullable<Pod['status']>,
});

const policy = fc.constantFrom('Always', 'OnFailure', 'Never');
const rule = fc.record({
  action: fc.constantFrom('Restart', 'RestartAllContainers'),
  exitCodes: fc.record({
    operator: fc.constantFrom('In', 'NotIn'),
    values: fc.uniqueArray(fc.nat(3), { minLength: 1 }),
  }),
});
const ownPolicy = fc.oneof(
  { weight: 3, arbitrary: fc.constant({}) },
  fc.record({ restartPolicy: policy, restartPolicyRules: fc.array(rule, { maxLength: 2 }) }),
);

const end = fc.record({
  exitCode: fc.constantFrom(0, 0, 1, 2),
  reason: fc.constantFrom('Error', 'RestartingAllContainers'),
});
const state = fc.oneof(
  fc.constantFrom({ running: {} }, { waiting: { reason: 'x' } }, {}),
  end.map((terminated) => ({ terminated })),
);
const statusOf = (name: string) =>
  fc.oneof(
    { weight: 1, arbitrary: fc.constant(undefined) },
    {
      weight: 7,
      arbitrary: fc
        .record({
          state,
          lastState: fc.oneof(
            fc.constant({}),
            end.map((terminated) => ({ terminated })),
          ),
          ready: fc.boolean(),
          started: fc.boolean(),
        })
        .map((one): ContainerStatus => ({ name, image: '', imageID: '', restartCount: 0, ...one }) as ContainerStatus),
    },
  );

/** A pod with up to two init containers and up to two others, and what their statuses say. */
const running = fc
  .record({
    restartPolicy: policy,
    isTerminal: fc.boolean(),
    sidecars: fc.array(fc.boolean(), { maxLength: 2 }),
    policies: fc.array(ownPolicy, { minLength: 1, maxLength: 2 }),
    gates: fc.uniqueArray(fc.constantFrom('a', 'b'), { maxLength: 2 }),
    conditions: fc.array(
      fc.record({ type: fc.constantFrom('a', 'b', 'Initialized'), status: fc.constantFrom('True', 'False') }),
      {
        maxLength: 1,
      },
    ),
  })
  .chain(({ restartPolicy, isTerminal, sidecars, policies, gates, conditions }) => {
    const initContainers = sidecars.map((isSidecar, i) => ({
      name: `i${i}`,
      ...(isSidecar && { restartPolicy: 'Always' }),
    }));
    const containers = policies.map((own, i) => ({ name: `c${i}`, ...own }));
    return fc
      .tuple(
        fc.tuple(...initContainers.map(({ name }) => statusOf(name))),
        fc.tuple(...containers.map(({ name }) => statusOf(name))),
      )
      .map(([init, main]) => ({
        pod: podOf(
          'p',
          {
            restartPolicy,
            initContainers,
            containers,
            readinessGates: gates.map((conditionType) => ({ conditionType })),
          },
          {
            conditions,
            initContainerStatuses: init.filter((one) => one !== undefined),
            containerStatuses: main.filter((one) => one !== undefined),
          },
        ),
        isTerminal,
        // What the kubelet knows from the runtime.
        hasBegun: main.some(
          (one) => one?.state?.running ?? one?.state?.terminated ?? (one?.state?.waiting && one.lastState?.terminated),
        ),
      }));
  });

/** Returns how long a container waits after each run before it starts again. */
function waitsAfter(seconds: readonly number[]): number[] {
  let now = 0;
  let entry: BackOffEntry | undefined;
  return seconds.map((ran) => {
    now += ran * 1000;
    const endedAt = now;
    now += backOffLeftMs(entry, endedAt, now);
    entry = nextBackOff(entry, endedAt, now);
    return (now - endedAt) / 1000;
  });
}

/** Returns what the kubelet holds of a container after each probe: 0 is liveness, 1 readiness, and 2 startup. */
function resultsOf(kind: number, probe: Probe, outcomes: readonly boolean[]): string[] {
  let result = ['Success', 'Failure', 'UNKNOWN'][kind] as string;
  let run: ProbeRun | undefined;
  let isDecided = false;
  return outcomes.map((ok) => {
    if (isDecided) return result;
    run = addOutcome(run, ok);
    const verdict = probeResultOf(probe, run);
    if (verdict !== 'undecided') result = verdict === 'passed' ? 'Success' : 'Failure';
    // The prober rests until the container starts again.
    isDecided = verdict !== 'undecided' && (kind === 2 || (kind === 0 && verdict === 'failed'));
    return result;
  });
}

const worker = fc.record({ resources, restartPolicy: fc.constantFrom(undefined, 'Always') });
/** A pod with up to two init containers and up to two others, and the memory of its node. */
const burdened = fc
  .record({
    initContainers: fc.array(worker, { maxLength: 2 }),
    containers: fc.array(fc.record({ resources }), { minLength: 1, maxLength: 2 }),
    // A pod never requests less than its containers.
    resources: fc.constantFrom(undefined, undefined, { requests: {} }, { requests: { memory: '8Gi', cpu: '9' } }),
    isCritical: fc.nat(9).map((number) => number === 0),
    memory: fc.constantFrom(2 ** 31, 4e9, 2 ** 35),
  })
  .map(({ initContainers, containers, resources, isCritical, memory }) => ({
    pod: podOf('p', {
      initContainers: initContainers.map((one, i) => ({ name: `i${i}`, ...one })),
      containers: containers.map((one, i) => ({ name: `c${i}`, ...one })),
      resources: resources,
      ...(isCritical && { priorityClassName: 'system-node-critical', priority: 2_000_001_000 }),
    }),
    memory,
  }));

export const decisions = [
  decision({
    name: 'kubelet: the QoS class and the OOM scores',
    upstream: 'qos.ComputePodQOS and GetContainerOOMScoreAdjust',
    input: burdened,
    decide: ({ pod, memory }) => {
      const all = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
      return { class: qosClass(pod), scores: all.map((container) => oomScoreAdjustment(pod, container, memory)) };
    },
  }),
  decision({
    name: 'kubelet: how long a crashing container waits',
    upstream: 'flowcontrol.Backoff, as the kubelet uses it',
    input: fc.record({
      seconds: fc.array(fc.oneof({ weight: 3, arbitrary: fc.nat(5) }, fc.nat(1000)), { minLength: 1, maxLength: 12 }),
    }),
    decide: ({ seconds }) => waitsAfter(seconds),
  }),
  decision({
    name: 'kubelet: what a series of probes decides',
    upstream: 'prober.worker.doProbe',
    input: fc.record({
      kind: fc.nat(2),
      probe: fc.record({
        successThreshold: fc.integer({ min: 1, max: 3 }),
        failureThreshold: fc.integer({ min: 1, max: 3 }),
        timeoutSeconds: fc.constant(1),
      }),
      outcomes: fc.array(fc.boolean(), { maxLength: 12 }),
    }),
    decide: ({ kind, probe, outcomes }) => resultsOf(kind, probe, outcomes),
  }),
  decision({
    name: 'kubelet: the order of evictions',
    upstream: 'eviction.rankMemoryPressure',
    input: fc
      .array(
        fc.record({ priority: fc.constantFrom(0, 0, 5, -1), resources, mebibytes: fc.constantFrom(0, 100, 400, 2000) }),
        {
          maxLength: 6,
        },
      )
      .map((all) => ({
        pods: all.map(({ priority, resources }, i) =>
          podOf(`p${i}`, { priority, containers: [{ name: 'main', resources: resources }] }),
        ),
        used: Object.fromEntries(
          all.flatMap(({ mebibytes }, i) => (i === 5 ? [] : [[`p${i}`, mebibytes * 2 ** 20 + i * 4096]])),
        ),
      })),
    decide: ({ pods, used }) => {
      const usages = pods.map((pod): PodUsage => {
        const memoryBytes = used[pod.metadata.name];
        return { pod, containers: memoryBytes === undefined ? [] : [{ name: 'main', memoryBytes } as never] };
      });
      return rankForMemory(usages).map(({ pod }) => pod.metadata.name);
    },
  }),
  decision({
    name: 'kubelet: the phase and the conditions of a pod',
    upstream: 'kubelet.getPhase and the functions of kubelet/status',
    input: running,
    decide: ({ pod, isTerminal }) => {
      const all = [...(pod.status?.containerStatuses ?? []), ...(pod.status?.initContainerStatuses ?? [])];
      const statuses = new Map(all.map((one) => [one.name, one]));
      const phase = phaseOf(pod.spec, statuses, isTerminal);
      const wasInitialized =
        pod.status?.conditions?.some(({ type, status }) => type === 'Initialized' && status === 'True') === true;
      const conditions = findConditions({ pod, phase, statuses, hasSandbox: true, wasInitialized }).filter(({ type }) =>
        ['Initialized', 'Ready', 'ContainersReady'].includes(type),
      );
      return {
        phase,
        conditions: Object.fromEntries(
          conditions.map(({ type, isTrue, ...why }) => [type, { status: isTrue ? 'True' : 'False', ...why }]),
        ),
      };
    },
  }),
  decision({
    name: 'kubelet: whether containers start again',
    upstream: 'podutil.ContainerShouldRestart',
    input: fc.record({
      pod: fc.record({ restartPolicy: policy, containers: fc.array(ownPolicy, { minLength: 1, maxLength: 3 }) }),
      code: fc.nat(3),
    }),
    decide: ({ pod, code }) => {
      const spec = pod as unknown as PodSpec;
      return spec.containers.map((container: Container) => isRestartedAfter(spec, container, code));
    },
  }),
];
