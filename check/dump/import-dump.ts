/** Turns the dump of a running cluster into a story that begins with its simulated copy. */

import { changeTemplate, templateOf } from '../../cluster/manifests/pod-templates.ts';
import { withFields } from '../../protocol/copy-object.ts';
import { controllerOf, withMeta } from '../../protocol/kubernetes/meta.ts';
import type { ResourceKind } from '../../protocol/kubernetes/resources.ts';
import type { KubernetesObject, Pod, Service } from '../../protocol/objects.ts';
import { inCreationOrder } from '../../story/import/dump.ts';
import { type DumpedState, dumpedAnnotation, stateOfPod } from '../../story/import/dumped-state.ts';
import { formatStory, type ImportOptions, type ImportResult, linesOf } from '../../story/import/import.ts';
import { describePlaceholders, withPlaceholders } from '../../story/import/placeholder-objects.ts';
import { withUse } from '../../story/import/pod-use.ts';
import { withPrograms } from '../../story/import/programs.ts';
import { cordonTime } from '../../story/import/recorded-nodes.ts';
import { findRecordedKind, keyOf, type ObjectVersion } from '../../story/import/recording.ts';
import { withoutSecrets } from '../../story/import/secrets.ts';
import { selectRecordedObjects } from '../../story/import/select-objects.ts';
import { formatMs } from '../../story/value-formats.ts';
import type { ClusterDump } from './cluster-dump.ts';
import { wholePod } from './copied-pods.ts';
import { type PodTrouble, PodTroubles } from './pod-troubles.ts';
import { assumptionsOfCopy, copyOf } from './simulated-copy.ts';

/** These would judge pods that have been admitted already, so they are created after them. */
const admissionKinds = /^(LimitRange|ResourceQuota|\w+AdmissionPolicy(Binding)?)$/;

/** Without their roles, ingress controllers would never become ready. */
const allRights = {
  apiVersion: 'rbac.authorization.k8s.io/v1',
  kind: 'ClusterRoleBinding',
  metadata: { name: 'troupe-unknown-roles' },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'cluster-admin' },
  subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'Group', name: 'system:serviceaccounts' }],
};

/** Imports a dump that has pods on nodes. */
export function importDump(dump: ClusterDump, options: ImportOptions): ImportResult {
  const { recording } = dump;
  const measured = new Set<object>();
  const troubles = new PodTroubles(dump.all<Pod>('Pod'));
  const copy = copyOf(dump, (real, behaviour) => {
    const trouble = troubles.of(real);
    // What has a trouble of its own becomes ready once somebody mends that. A crashing pod never counts as ready.
    const isMendable = trouble !== undefined && trouble.guess === undefined;
    const pod = wholePod(real, isMendable ? { ...behaviour, health: 'ready' } : behaviour, trouble?.program);
    const version = versionOf(real);
    const use = recording.podUse.get(version.key) ?? recording.podUse.get(keyOf({ ...version, namespace: '' }));
    if (use !== undefined) measured.add(use);
    return use === undefined || trouble?.program?.memoryBytes ? pod : { ...pod, ...withUse(pod, [use]) };
  });
  const unmatched = recording.podUse.size - measured.size;
  if (unmatched > 0) recording.skipped.add('because they match no imported workload', 'pod measurements', unmatched);
  const real = copy.workloads.flatMap(({ pods }) => pods);
  const known = real.flatMap((pod) => troubles.of(pod) ?? []);
  const images = [...new Map(known.flatMap(({ image }) => (image ? [[image.image, image] as const] : []))).values()];
  const originals = new Map(copy.workloads.flatMap(({ copies }) => [...copies].map(([one, pod]) => [pod, one])));
  const withDumpedState = (pod: Pod) => {
    const original = originals.get(pod) as Pod;
    const dumped: DumpedState = { ...stateOfPod(original), ...pickGuess(troubles.of(original)) };
    return withMeta(pod, { annotations: { ...pod.metadata.annotations, [dumpedAnnotation]: JSON.stringify(dumped) } });
  };
  const taken = new Set([...copy.supports, ...real, ...copy.owners].map((one) => versionOf(one).key));
  const selected = selectRecordedObjects(recording, ({ key }) => !taken.has(key)).filter((one) => {
    const object = recording.find(one);
    const isGone = one.kind.kind === 'Pod' || (one.kind.kind === 'ReplicaSet' && object && controllerOf(object));
    if (isGone) recording.skipped.add('because they were being deleted, or had no pods', one.kind.kind);
    return !isGone;
  });
  // On its own nodes, a workload without pods keeps the platform and the hosts that it selects.
  const withOwnPlacement = (one: ObjectVersion): ObjectVersion => {
    const { nodeSelector, affinity } = templateOf(recording.find(one) as KubernetesObject)?.spec ?? {};
    return {
      ...one,
      object:
        one.object &&
        changeTemplate(one.object, ({ spec }) => ({ spec: withFields(spec, { nodeSelector, affinity }) })),
    };
  };
  const programs = withPrograms(
    withoutSecrets(selected.map(withOwnPlacement), recording.skipped).map(withUsablePorts),
    new Map(),
    1,
  );
  const isLate = ({ kind, object }: ObjectVersion) => admissionKinds.test(kind.kind) || (object && templateOf(object));
  const lacksRoles = !dump.has('ClusterRoleBinding');
  const isBudget = ({ kind }: KubernetesObject) => kind === 'PodDisruptionBudget';
  // A controller must see its pods before it counts them, a Deployment its ReplicaSets, and a budget all of them.
  const objects = [
    ...(lacksRoles ? [versionOf(allRights)] : []),
    ...inCreationOrder([
      ...copy.supports.filter((one) => !isBudget(one)).map((one) => versionOf(one)),
      ...programs.versions.filter((one) => !isLate(one)),
    ]),
    ...copy.pods.map((one) => versionOf(withDumpedState(one), one.spec.nodeName ? 2000 : 3000)),
    ...copy.owners.map((one) => versionOf(one, one.kind === 'Deployment' ? 5000 : 4000)),
    ...programs.versions.filter(isLate).map((one) => ({ ...one, atMs: 5000 })),
    ...copy.supports.filter(isBudget).map((one) => versionOf(one, 8000)),
  ];
  const { standings, added } = withPlaceholders(
    objects,
    recording.priorities,
    known.flatMap(({ absent }) => absent ?? []),
  );
  const differences = [...assumptionsOfCopy(copy), ...describePlaceholders(added)];
  if (lacksRoles) differences.push('Service accounts may do anything: the dump has no roles.');
  const steps = copy.cordoned.map((cordon) => ({ at: cordonTime, cordon }));
  const areRecorded = [...copy.nodes.keys()].every((name) => dump.find('Node', '', name));
  const nodes = { groups: copy.cluster.nodes, steps, areRecorded };
  const pending = real.filter(({ spec }) => !spec.nodeName).length;
  // After a pool was made smaller, the pods of its missing nodes are replaced within a minute.
  const facts = {
    differences,
    isCounted: false,
    end: formatMs(120_000),
    objects,
    pods: real.length,
    pending,
    cluster: { ...copy.cluster, ...(images.length > 0 && { images }) },
  };
  return {
    story: formatStory(recording, options, nodes, facts),
    lines: linesOf({ versions: standings, podCounts: [], programLists: {}, fromMs: 0, speed: 1 }),
    objects,
    placeholders: added,
    differences,
    programs,
    nodes,
    measuredPods: measured.size,
    peakPods: real.length,
    kindsWithoutController: [],
  };
}

function pickGuess({ guess }: PodTrouble = {}): Pick<DumpedState, 'guess'> {
  return guess === undefined ? {} : { guess };
}

function versionOf(object: KubernetesObject, atMs = 0): ObjectVersion {
  const { namespace = '', name } = object.metadata;
  const identity = { kind: findRecordedKind(object.apiVersion, object.kind) as ResourceKind, namespace, name };
  return { ...identity, key: keyOf(identity), atMs, object };
}

/** A real cluster may have another range of node ports. */
function withUsablePorts(version: ObjectVersion): ObjectVersion {
  const service = version.object as Service;
  if (version.kind.kind !== 'Service' || service.spec?.ports === undefined) return version;
  const isUsable = (port = 0) => port >= 30_000 && port <= 32_767;
  const ports = service.spec.ports.map((one) =>
    isUsable(one.nodePort) ? one : withFields(one, { nodePort: undefined }),
  );
  return { ...version, object: { ...service, spec: { ...service.spec, ports } } as Service };
}
