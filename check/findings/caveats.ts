/** Says what a check has not tried, and what it has assumed. */

import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { AssumptionName } from '../../protocol/assumptions.ts';
import type { Service } from '../../protocol/objects.ts';
import { listWords } from '../../protocol/text/lists.ts';
import type { Application } from '../../story/application/application.ts';
import { balancerLagMs } from '../../story/application/play/pod-balancers.ts';
import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import type { ScenarioResult } from '../report/check-report.ts';
import { claimTemplatesOf } from '../setup/played-objects.ts';
import type { TestBed } from '../setup/test-bed.ts';

const listSome = (names: readonly string[]) => listWords(names, 3);

/** Sentences on what can change a result, and on what most checks have in common. */
interface Caveats {
  readonly decisive: string[];
  readonly routine: string[];
}

const present = (sentences: readonly (string | false)[]) => sentences.filter((sentence) => sentence !== false);

/** Returns a sentence for each scenario that was not played. */
export function findNotTried(bed: TestBed, results: readonly ScenarioResult[]): Caveats {
  const { nodes, zones } = bed.checked.cluster;
  const lacks = (name: ScenarioResult['scenario']) => !results.some(({ scenario }) => scenario === name);
  const bare = bed.workloads.filter(({ manifest }) => manifest.kind.kind === 'Pod').map(({ name }) => name);
  const withoutTcp = bed.objects.flatMap(({ object }) => {
    const { ports = [] } = object.kind === 'Service' ? (object as Service).spec : {};
    return ports.length > 0 && ports.every(({ protocol = 'TCP' }) => protocol !== 'TCP') ? object.metadata.name : [];
  });
  const decisive = present([
    withoutTcp.length > 0 && `Requests to ${listSome(withoutTcp)}: a check sends only TCP.`,
    bed.checked.flows.length === 0 &&
      'Requests: none can be sent, so only drains and the rollouts of pods with a disk were simulated.',
    nodes === 1 && 'A dead node: the cluster has only one.',
  ]);
  const routine = present([
    lacks('load') && 'More load: it needs the rate of a call and cpuPerRequest of its callee in troupe-app.yaml.',
    lacks('slow') && 'Slow dependencies: they need the timeout of a call in troupe-app.yaml.',
    bare.length > 0 && `Drains: kubectl refuses to evict the bare pod ${listSome(bare)}.`,
    zones > 1 &&
      lacks('zone') &&
      'A failed zone: it costs what its nodes cost, as no Service has all its replicas in one.',
    nodes > 1 && zones === 1 && 'A failed zone: the cluster has only one.',
  ]);
  return { decisive, routine };
}

/** Returns the numbered ports that a pod's probes use, and that are missing among those that it declares. */
function undeclaredProbePorts({ pod: { spec } }: DeployedWorkload): number[] {
  const containers = [...spec.containers, ...(spec.initContainers ?? [])];
  const declared = containers.flatMap(({ ports }) => ports ?? []).map(({ containerPort }) => containerPort);
  const probed = containers
    // A container need not declare its ports, so only a list that lacks one hints at a typo.
    .filter(({ ports }) => ports?.length)
    .flatMap(({ startupProbe, readinessProbe, livenessProbe }) => [startupProbe, readinessProbe, livenessProbe])
    .map((probe) => Number((probe?.httpGet ?? probe?.tcpSocket ?? probe?.grpc)?.port));
  return [...new Set(probed)].filter((port) => port > 0 && !declared.includes(port));
}

/** The assumptions of a run that a check does not state in its own words. */
const passedOn: readonly AssumptionName[] = ['sidecars', 'proxies', 'kinds'];

/**
 * Returns a sentence for each thing that the results rest on. `start` is the run in which the application started, and
 * `abrupt` has the workloads that lose requests unless they finish them at SIGTERM.
 */
export function findAssumptions(bed: TestBed, whole: Application, start: Trial, abrupt: ReadonlySet<string>): Caveats {
  const { cluster, flows, application } = bed.checked;
  const about = (isMeant: (workload: DeployedWorkload) => unknown, sentence: (names: string) => string) => {
    const names = bed.workloads.filter(isMeant).map(({ name }) => name);
    return names.length > 0 && sentence(listSome(names));
  };
  const isOnTheWay = ({ name }: { name: string }) => bed.flowsTo({ name }).length > 0;
  const isAtZero = (name: string) => bed.workloads.some((one) => one.name === name && one.replicas === 0);
  const offTheWay = whole.workloads.map(({ name }) => name).filter((name) => !isOnTheWay({ name }) && !isAtZero(name));
  const hasGuessedNeeds = flows.some(({ call }) => call?.need === 'required' && call.origin.source !== 'team');
  const hasClaims = (one: DeployedWorkload) =>
    claimTemplatesOf(one).length > 0 || one.pod.spec.volumes?.some((volume) => volume.persistentVolumeClaim);
  const mayBeAbrupt = ({ name, onSigterm }: DeployedWorkload) => onSigterm === undefined && abrupt.has(name);
  const probed = bed.workloads.flatMap((one) => undeclaredProbePorts(one).map((port) => `${one.name}:${port}`));
  const decisive = present([
    probed.length > 0 && `Probes pass on ports that their pods do not declare: ${listSome(probed)}.`,
    about(mayBeAbrupt, (names) => `Pods of ${names} finish their requests at SIGTERM; otherwise those in flight fail.`),
    hasGuessedNeeds && 'A failed call fails its request.',
    offTheWay.length > 0 && `No client waits for ${listSome(offTheWay)}.`,
    about(
      ({ autoscaler, scaledObject }) => autoscaler ?? scaledObject,
      (names) => `Autoscalers are at their minimum: ${names}.`,
    ),
    about(
      ({ name, role, replicas }) =>
        role === 'store' && replicas !== 0 && replicas !== 1 && !bed.flowsTo({ name }).some(({ pods }) => pods),
      (names) => `Any replica can answer, without a failover: ${names}.`,
    ),
    ...(start.assumptions ?? [])
      .filter(({ name }) => passedOn.includes(name as AssumptionName))
      .map(({ text }) => `Not simulated: ${text}.`),
  ]);
  const routine = present([
    bed.workloads.some(mayBeAbrupt) &&
      'To see what a server does at SIGTERM, send it a slow request and run docker stop: the response must still arrive. Then set onSigterm in troupe-app.yaml.',
    'Each range goes from optimistic to pessimistic start times, timeouts and retries. Put the real ones into troupe-app.yaml, and mark optional calls there.',
    `The cluster has ${cluster.nodes === 1 ? 'one node' : `${cluster.nodes} nodes`} with plenty of room, in ${cluster.zones === 1 ? 'one zone' : `${cluster.zones} zones`}. Clients reach the entry's Service directly. Init containers succeed at once, and probes pass once a program listens.`,
    about(
      (workload) => balancerLagMs(workload, application) > 0,
      (names) => `In the pessimistic runs, rollouts and evictions are simulated behind the cloud balancer of ${names}.`,
    ),
    about(hasClaims, (names) => `Claims get cloud disks, which can move within their zone: ${names}.`),
    about(
      ({ pod: { spec } }) =>
        spec.affinity?.nodeAffinity ??
        Object.keys(spec.nodeSelector ?? {}).some((label) => !/kubernetes\.io\/(os|arch)$/.test(label)),
      (names) =>
        `Every node matches the node selectors and node affinity of ${names}, except those for one host or zone.`,
    ),
  ]);
  return { decisive, routine };
}
