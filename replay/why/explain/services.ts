/** Explains why a Service had no endpoints, or led to the wrong port. */

import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { matchesLabels, selectorFromLabels } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Deployment, Pod, Service } from '../../../protocol/objects.ts';
import { pastCauses } from '../../../protocol/reasons/cause-words.ts';
import { specInputs } from '../../../protocol/reasons/reason.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { joinNames } from '../../../protocol/text/lists.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { isActiveAt, lastUnreadyMs, type PodCourse, podAt, type ServiceCourse } from '../facts/object-courses.ts';
import { entryAt, objectAt, titleOf, type VersionList, versionAt } from '../facts/object-versions.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { behaviourInputs, blame } from './blame.ts';
import { explainRemoval } from './containers.ts';
import { editsOf, editsOfPod, explainEdits, explainEvent, lastEdits, markWrite } from './edits.ts';
import { chain, type Explanation, inRole, onlyEvents, rootOf, say, sayCause } from './explanation.ts';
import { explainOutage } from './faults.ts';
import { flowYaml, settingOf } from './fields.ts';
import { at, nameOf } from './phrases.ts';
import { explainUnserving, promptMs } from './pods.ts';
import { siblingsOf } from './servers.ts';
import { explainWorkloadWait } from './workloads.ts';

function versionsOf(facts: RunFacts, { service: { metadata } }: ServiceCourse): VersionList | undefined {
  return facts.objects.versions.find('Service', metadata.namespace, metadata.name);
}

function blameService(facts: RunFacts, course: ServiceCourse, field: string, atMs: number): Explanation {
  const list = versionsOf(facts, course);
  const edits = lastEdits(facts, list, specInputs(field), atMs);
  // It may have been replaced as a whole.
  const created = list && editsOf(facts, list).filter((edit) => edit.verb === 'created' && edit.atMs <= atMs);
  return explainEdits(facts, edits.length > 0 ? edits : (created?.slice(-1) ?? []));
}

/** Says something about a field of a Service, and names its last edit. */
function explainField(
  facts: RunFacts,
  course: ServiceCourse,
  atMs: number,
  field: string,
  ...sentence: [Parameters<typeof say>[0], string]
): Explanation {
  return chain(say(...sentence, versionAt(versionsOf(facts, course), atMs)), blameService(facts, course, field, atMs));
}

/** Explains a Service that was deleted by a time, or has become another name for something else. */
export function explainDeletedService(facts: RunFacts, course: ServiceCourse, atMs: number): Explanation | undefined {
  const service = objectAt<Service>(versionsOf(facts, course), atMs);
  if (service?.spec.type === 'ExternalName') {
    const text = `The Service ${service.metadata.name} is only an alias${settingOf(facts, service, 'externalName')}.`;
    return explainField(facts, course, atMs, 'externalName', ['dns', titleOf(service)], text);
  }
  const deletion = entryAt(course.deletions, atMs);
  if (!deletion?.value) return undefined;
  const edit = { ...deletion, object: course.service, verb: 'deleted', fields: [] } as const;
  return chain(
    say(['deleted', titleOf(course.service)], `The Service ${course.service.metadata.name} no longer existed.`, edit),
    explainEdits(facts, [edit]),
  );
}

/** Explains the losses of endpoints since a Service last gained one; undefined if it has lost none. */
export function explainLostEndpoint(facts: RunFacts, course: ServiceCourse, atMs: number): Explanation | undefined {
  const { service, endpoints } = course;
  const lostAt = (index: number) =>
    endpoints[index - 1]?.value.filter((uid) => !endpoints[index]?.value.includes(uid)) ?? [];
  const index = endpoints.findLastIndex((entry, i) => entry.atMs <= atMs && lostAt(i).length > 0);
  const entry = endpoints[index];
  const pod = facts.objects.pods.get(lostAt(index)[0] ?? '');
  if (entry === undefined || pod === undefined) return undefined;
  return facts.remember(`lost ${service.metadata.uid} ${index}`, () => {
    const { name } = service.metadata;
    const left = plural(entry.value.length, 'ready endpoint', 'ready endpoints');
    const owner = objectAt<Deployment>(pod.workload, entry.atMs);
    const deselected = explainSelector(facts, course, pod, entry.atMs);
    const setting = owner && !deselected ? settingOf(facts, owner, capacityFieldOf(facts, owner, pod)) : '';
    const mark = markWrite(facts, `removes ${nameOf(pod)} from the endpoints`, entry);
    const lack =
      entry.value.length === 0
        ? pastCauses.noEndpoints(name)
        : ({ code: 'no-endpoints', topic: 'few', text: `${name} had only ${left}` } as const);
    const said = sayCause(lack, name, ` from ${formatElapsed(entry.atMs)}${setting}`, entry, mark);
    if (deselected !== undefined) return chain(said, deselected);
    const why = explainDeparture(facts, pod, entry.atMs);
    // Its other pods may have gone earlier, for other reasons.
    const first = endpoints.findLastIndex((_, i) => i < index && lostAt(i).length === 0) + 1;
    const earlier = endpoints.slice(first, index + 1).flatMap((one, i) =>
      lostAt(first + i).flatMap((uid) => {
        const other = facts.objects.pods.get(uid);
        const isWanted = (endpoints[first + i - 1]?.value.length ?? 0) <= (owner?.spec?.replicas ?? Infinity);
        return other && other !== pod && isWanted ? explainDeparture(facts, other, one.atMs) : [];
      }),
    );
    const caused = earlier.filter(({ cause }) => cause);
    const others = [...Map.groupBy(caused, rootOf)].flatMap(([root, alike]) =>
      alike.map((one, i) => (i === 0 && root !== rootOf(why) ? one : onlyEvents(one))),
    );
    const written = why.links.length === 0 && explainEvent(facts, facts.origins.writeOf(entry.revision)?.origin);
    return chain(said, why, written, ...others);
  });
}

/** Returns the field that has left a workload short of a pod: that of its strategy if a rollout took it. */
function capacityFieldOf(facts: RunFacts, { spec }: Deployment, { deleted, created, workload }: PodCourse): string {
  const isByOwner = facts.origins.writeOf(deleted?.revision ?? 0)?.by.endsWith('replicaset-controller');
  const isOutdated = lastEdits(facts, workload, specInputs('template'), deleted?.atMs ?? 0).some(
    ({ atMs }) => atMs > created.atMs,
  );
  const isScaledDown = lastEdits(facts, workload, specInputs('replicas'), deleted?.atMs ?? 0).some(
    ({ atMs, fields }) =>
      atMs > created.atMs &&
      fields.some(({ path, one, other }) => path === 'spec.replicas' && Number(other) < Number(one)),
  );
  if (!isByOwner || !isOutdated || isScaledDown) return 'replicas';
  return spec?.strategy?.type === 'Recreate' ? 'strategy.type' : 'strategy.rollingUpdate.maxUnavailable';
}

/** Explains why a pod has left the endpoints. How it then shuts down does not matter for that. */
function explainDeparture(facts: RunFacts, pod: PodCourse, atMs: number): Explanation {
  // The endpoints can follow late, when the pod is already back.
  const downMs = lastUnreadyMs(pod, atMs);
  const removal = explainRemoval(facts, pod, atMs);
  return removal ? { ...removal, missing: pod } : explainUnserving(facts, pod, downMs ?? atMs);
}

function selects({ metadata, spec }: Service, pod: Pod): boolean {
  const { selector = {} } = spec ?? {};
  return (
    pod.metadata.namespace === metadata.namespace &&
    Object.keys(selector).length > 0 &&
    matchesLabels(selectorFromLabels(selector), pod.metadata.labels)
  );
}

export function describeSelector({ spec }: Service): string {
  return Object.entries(spec?.selector ?? {})
    .map(([key, value]) => `${key}=${value}`)
    .join();
}

/** Explains a Service that no longer selects the pods of a workload. */
function explainSelector(
  facts: RunFacts,
  course: ServiceCourse,
  lost: PodCourse,
  atMs: number,
): Explanation | undefined {
  const service = objectAt<Service>(versionsOf(facts, course), atMs);
  const pod =
    lost.deleted && lost.deleted.atMs <= atMs
      ? facts.objects.podsOf(lost.workload).findLast((one) => isActiveAt(one, atMs))
      : lost;
  if (service === undefined || pod === undefined || selects(service, podAt(pod, atMs))) return undefined;
  const labels = Object.keys(service.spec?.selector ?? {}).map((key) => ({ field: `metadata.labels.${key}` }));
  const said = say(
    ['endpoints', 'selector', pod],
    `Its selector ${describeSelector(service)} does not match the labels of ${nameOf(pod)}.`,
    versionAt(versionsOf(facts, course), atMs),
    versionAt(pod, atMs),
  );
  return chain(
    said,
    explainEdits(facts, editsOfPod(facts, pod, labels, atMs)),
    blameService(facts, course, 'selector', atMs),
  );
}

/** Explains a pod whose workload has joined a Service that had the pods of another. */
export function explainStranger(facts: RunFacts, pod: PodCourse): Explanation | undefined {
  const course = facts.objects.servicesOfPods.get(pod.pod.metadata.uid ?? '');
  const filled = course?.endpoints.filter(({ value }) => value.length > 0) ?? [];
  const joined = filled.find(({ value }) =>
    value.some((uid) => facts.objects.pods.get(uid)?.workload === pod.workload),
  );
  const service = course && joined && joined !== filled[0] && objectAt<Service>(versionsOf(facts, course), joined.atMs);
  if (!service) return undefined;
  const labels = Object.keys(service.spec.selector ?? {}).map((key) => ({ field: `metadata.labels.${key}` }));
  const text = `The selector ${describeSelector(service)} of the Service ${service.metadata.name} matches ${nameOf(pod)}.`;
  return chain(
    say(['endpoints', 'stranger', pod], text, joined),
    explainEdits(facts, [...editsOf(facts, pod.workload).slice(0, 1), ...editsOfPod(facts, pod, labels, joined.atMs)]),
    blameService(facts, course, 'selector', joined.atMs),
  );
}

/** Explains why a Service had a pod among its endpoints that was not ready. */
export function explainUnreadyEndpoint(
  facts: RunFacts,
  course: ServiceCourse,
  pod: PodCourse,
  atMs: number,
): Explanation | undefined {
  const service = objectAt<Service>(versionsOf(facts, course), atMs);
  const field = 'publishNotReadyAddresses' as const;
  if (!service?.spec[field] || isReady(podAt(pod, atMs))) return undefined;
  const text = `The Service ${service.metadata.name} also lists pods that are not ready${settingOf(facts, service, field)}.`;
  return explainField(facts, course, atMs, field, ['endpoints', 'unready', pod], text);
}

/** Explains why a Service had no endpoints at a time. `node` is that of the kube-proxy that knew none. */
export function explainNoEndpoints(facts: RunFacts, course: ServiceCourse, atMs: number, node?: string): Explanation {
  const { endpoints } = course;
  const known = explainDeletedService(facts, course, atMs) ?? explainPorts(facts, course, atMs);
  if (known !== undefined) return known;
  const service = objectAt<Service>(versionsOf(facts, course), atMs) ?? course.service;
  const { name } = service.metadata;
  const back = endpoints[endpoints.findLastIndex((entry) => entry.atMs <= atMs && entry.value.length === 0) + 1];
  const lateMs = back !== undefined && back.atMs <= atMs ? back.atMs : undefined;
  const lost = explainLostEndpoint(facts, course, lateMs ?? atMs);
  if (lateMs !== undefined && lost === undefined && node === undefined && atMs - lateMs > promptMs)
    return say(['endpoints', 'unused', name], `${name} had ready endpoints in the API, but the proxy used none.`, back);
  if (lateMs !== undefined) {
    const late = say(
      ['endpoints', 'late', name],
      `The API had an endpoint of ${name} ${at(lateMs)}, but ${node ? `kube-proxy on ${node}` : 'its clients'} had none yet.`,
      back,
    );
    const outage = node && atMs - lateMs > promptMs ? explainOutage(facts, 'kube-proxy', atMs, node) : undefined;
    return lost
      ? chain(lost, inRole(atMs - lateMs > promptMs ? 'lasted' : 'detail', chain(late, outage)))
      : chain(late, outage);
  }
  if (lost !== undefined) return lost;
  return facts.remember(`never ${service.metadata.uid} ${Math.floor(atMs / 1000)}`, () => {
    const newest = [...facts.objects.pods.values()].findLast(
      (one) => isActiveAt(one, atMs) && selects(service, podAt(one, atMs)),
    );
    const seen = versionAt(versionsOf(facts, course), atMs);
    const never = say(['no-endpoints', 'never', name], `${name} had not had a ready endpoint yet.`, seen);
    if (newest !== undefined) return chain(never, explainUnserving(facts, newest, atMs));
    const owner = workloadsOf(facts).find(({ last }) =>
      selects(service, {
        metadata: { ...last.metadata, labels: (last as Deployment).spec?.template?.metadata?.labels },
      } as Pod),
    );
    const text = `No pod matches its selector ${describeSelector(service)}${describeNearMiss(facts, service, atMs)}.`;
    const none = say(['endpoints', 'selector', name], text, seen);
    const why = owner ? explainWorkloadWait(facts, owner, atMs) : blameService(facts, course, 'selector', atMs);
    return chain(never, none, why);
  });
}

/** Names a pod that has some of the labels that a Service selects, and what it has instead of the others. */
function describeNearMiss({ objects }: RunFacts, { metadata, spec }: Service, atMs: number): string {
  const wanted = Object.entries(spec.selector ?? {});
  const missesOf = (pod: Pod) => wanted.filter(([key, value]) => pod.metadata.labels?.[key] !== value);
  const pods = objects.versions.allAt<Pod>('Pod', atMs).filter((pod) => pod.metadata.namespace === metadata.namespace);
  const pod = pods.find(
    (one) =>
      missesOf(one).length > 0 && (missesOf(one).length < wanted.length || one.metadata.name.startsWith(metadata.name)),
  );
  return pod ? `: ${pod.metadata.name} has the labels ${flowYaml(pod.metadata.labels ?? {})}` : '';
}

export const workloadKinds = [
  'Pod',
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  'ReplicaSet',
  'ReplicationController',
  'Job',
];

/** Returns all workloads that no other one controls. */
export function workloadsOf({ objects: { versions } }: RunFacts): VersionList[] {
  return workloadKinds
    .flatMap((kind) => versions.ofKind(kind))
    .filter((list) => versions.workloadOf(list.last) === list);
}

/** Explains a Service that lacks the port that was called, or whose pods lack the port that it names. */
export function explainPorts(
  facts: RunFacts,
  course: ServiceCourse,
  atMs: number,
  called?: number,
): Explanation | undefined {
  const service = objectAt<Service>(versionsOf(facts, course), atMs);
  if (service === undefined) return undefined;
  const { name } = service.metadata;
  const ports = service.spec.ports ?? [];
  const explainPort = (topic: string, text: string, field: string, index: number) => {
    const setting = settingOf(facts, service, field, ['ports', index]);
    return explainField(facts, course, atMs, 'ports', ['port', topic, name], `${text}${setting}.`);
  };
  if (called !== undefined && !ports.some(({ port, nodePort }) => port === called || nodePort === called))
    return explainPort('missing', `The Service ${name} has no port ${called}`, 'port', 0);
  const same = ports.filter(({ port }) => port === called && called !== 53);
  const isNotTcp = `Port ${called} of the Service ${name} is not for TCP`;
  if (same[0] !== undefined && same.every(({ protocol }) => protocol !== 'TCP'))
    return explainPort('protocol', isNotTcp, 'protocol', ports.indexOf(same[0]));
  const pod = facts.objects.pods.get(entryAt(course.endpoints, atMs)?.value[0] ?? '');
  const named = [...(pod?.pod.spec.containers ?? []), ...(pod?.pod.spec.initContainers ?? [])].flatMap(
    (one) => one.ports ?? [],
  );
  const index = ports.findIndex(
    ({ targetPort }) => typeof targetPort === 'string' && !named.some((one) => one.name === targetPort),
  );
  if (pod === undefined || index < 0) return undefined;
  const has = joinNames(named.map((one) => one.name ?? String(one.containerPort))) || 'none';
  const text = `The Service ${name} names a port that ${nameOf(pod)} does not have: it has ${has}`;
  const edits = editsOfPod(facts, pod, specInputs('containers[].ports'), atMs);
  return chain(explainPort('named', text, 'targetPort', index), explainEdits(facts, edits));
}

/** Explains a pod that was sent a request on another port than those it listens on. */
export function explainWrongPort(
  facts: RunFacts,
  course: ServiceCourse | undefined,
  pod: PodCourse,
  port: number,
  atMs: number,
): Explanation | undefined {
  const runs = facts.processes.runs.get(pod.pod.metadata.uid ?? '') ?? [];
  const open = [...new Set(runs.flatMap(({ ports }) => ports))];
  if (open.length === 0 || open.includes(port)) return undefined;
  const listens = `${nameOf(pod)} listens on ${joinNames(open.map(String))}`;
  // A proxy follows a change of the Service a moment later.
  const sentMs = [atMs, atMs - promptMs].find(
    (ms) =>
      course &&
      objectAt<Service>(versionsOf(facts, course), ms)?.spec.ports?.some(({ targetPort }) => targetPort === port),
  );
  const service = course && sentMs !== undefined && objectAt<Service>(versionsOf(facts, course), sentMs);
  const inputs = runs.flatMap(({ name }) => behaviourInputs(pod.pod, name));
  const moved = blame(facts, pod, inputs, atMs, ({ ports }) => !ports.includes(port));
  if (!service) return chain(say(['port', pod], `The request was for port ${port}, but ${listens}.`, runs[0]), moved);
  const index = service.spec.ports?.findIndex(({ targetPort }) => targetPort === port) ?? 0;
  const setting = settingOf(facts, service, 'targetPort', ['ports', index]);
  const text = `The Service ${service.metadata.name} sends to port ${port}${setting}, but ${listens}.`;
  const hasMoved = runs.some(({ name }) => siblingsOf(facts, pod, name).some(({ ports }) => ports.includes(port)));
  return chain(
    explainField(facts, course, sentMs, 'ports', ['port', pod], text),
    hasMoved ? moved : explainStranger(facts, pod),
  );
}
