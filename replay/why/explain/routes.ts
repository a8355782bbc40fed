/** Explains why a request still went to a pod or a node that could not serve it. */

import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { isDeleting } from '../../../protocol/kubernetes/meta.ts';
import { pastCauses } from '../../../protocol/reasons/cause-words.ts';
import { nodeOf } from '../../../protocol/subjects.ts';
import { plural } from '../../../protocol/text/counts.ts';
import { listNames } from '../../../protocol/text/lists.ts';
import { formatElapsed } from '../../../protocol/text/text-output.ts';
import { type PodCourse, podAt, type ServiceCourse } from '../facts/object-courses.ts';
import { entryAt } from '../facts/object-versions.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { Hop, Try } from '../facts/try-log.ts';
import { explainExit } from './containers.ts';
import { editsOfObjects, explainEdits, explainEvent, markWrite, settingOf } from './edits.ts';
import { asSuspect, at, chain, type Explanation, inRole, nameOf, noExplanation, say, sayCause } from './explanation.ts';
import { describeSilence, explainOutage } from './faults.ts';
import { explainUnserving, promptMs } from './pods.ts';
import { runsAt } from './servers.ts';
import { explainLostEndpoint, explainUnreadyEndpoint } from './services.ts';

/** Adds why a request went to a pod. */
export function routed(
  facts: RunFacts,
  tried: Try,
  pod: PodCourse,
  ...parts: readonly (Explanation | undefined)[]
): Explanation {
  const harm = chain(...parts);
  const service = serviceOf(facts, tried, pod);
  const unready = service && explainUnreadyEndpoint(facts, service, pod, (tried.hops[0] as Hop).atMs);
  if (unready !== undefined) return chain(harm, unready);
  const isStarting = harm.links.some(({ code }) => code === 'starting');
  return isStarting ? harm : chain(harm, explainRoute(facts, tried, pod, harm));
}

function explainRoute(facts: RunFacts, tried: Try, pod: PodCourse, harm: Explanation): Explanation {
  const name = nameOf(pod);
  const uid = pod.pod.metadata.uid ?? '';
  const node = pod.pod.spec?.nodeName ?? '';
  const [{ kind, atMs }] = tried.hops as [Hop];
  const endpoints = serviceOf(facts, tried, pod)?.endpoints ?? [];
  const left = endpoints.filter((entry, i) => !entry.value.includes(uid) && endpoints[i - 1]?.value.includes(uid));
  const removal = `removes ${name} from the endpoints`;
  if (!entryAt(endpoints, atMs)?.value.includes(uid)) {
    if (kind === 'request' || kind === 'data')
      return inRole('lasted', sayCause(pastCauses.keptConnection('The client', name), pod));
    const before = left.findLast((one) => one.atMs <= atMs);
    if (before === undefined) return noExplanation;
    const router = nodeOf(tried.hops.find(({ entry }) => entry !== undefined)?.to ?? '');
    const late = `${name} had left the endpoints ${at(before.atMs)}, but ${describeRouter(facts, tried)}`;
    const mark = markWrite(facts, removal, before);
    const said = harm.links.some(({ code }) => code === 'terminating')
      ? sayCause(pastCauses.lateRequests, pod, `: ${late}`, mark)
      : say(['route', 'late', pod], `${late}.`, mark);
    return inRole(
      'lasted',
      chain(
        said,
        router !== undefined && atMs - before.atMs > promptMs && explainOutage(facts, 'kube-proxy', atMs, router),
      ),
    );
  }
  const next = left.find((one) => one.atMs > atMs);
  const stale = pastCauses.staleEndpoint(name);
  const until = next ? ` until ${formatElapsed(next.atMs)}` : '';
  const isHung = harm.links.some(({ code }) => code === 'hung');
  const killed = runsAt(facts, pod, atMs).find(
    ({ stoppedMs, ended }) => isHung && stoppedMs && (ended?.atMs ?? facts.endMs) <= (next?.atMs ?? Infinity),
  );
  if (killed !== undefined)
    return inRole('lasted', chain(sayCause(stale, pod, until), explainExit(facts, pod, killed)));
  const { text, marks = [] } = (next && describeSilence(facts, node, next.atMs)) ?? {};
  const isDown = harm.links.some(({ code }) => code === 'node-down');
  const why =
    text ??
    (isDown
      ? `${node} still counted as Ready (node-monitor-grace-period)`
      : isHung
        ? describeReadiness(facts, pod, next?.atMs)
        : '');
  const said = sayCause(
    stale,
    pod,
    `${until}${why && `: ${why}`}`,
    ...marks,
    ...(next ? [markWrite(facts, removal, next)] : []),
  );
  // The kubelet reports what its probes find, and the controller acts on that.
  const now = podAt(pod, atMs);
  const isReported = isDown || isDeleting(now) || !isReady(now);
  const hasEnded = harm.links.some(({ code }) => code === 'exit' || code === 'oom' || code === 'hung');
  const outage =
    isReported || hasEnded
      ? explainOutage(facts, isReported ? 'controller-manager' : 'kubelet', atMs, node)
      : undefined;
  return inRole(why || outage ? 'lasted' : 'detail', chain(said, outage));
}

/** Says why the probes of a pod that hangs were slow to take it out of service, or did not. */
function describeReadiness(facts: RunFacts, course: PodCourse, leftMs: number | undefined): string {
  const { pod } = course;
  const hasLeft = leftMs !== undefined && explainUnserving(facts, course, leftMs).links[0]?.code === 'probe';
  const { name = '', readinessProbe } = pod.spec.containers.find((one) => one.readinessProbe) ?? {};
  const liveness = pod.spec.containers.some((one) => one.livenessProbe) ? '' : ', and no liveness probe restarts it';
  if (readinessProbe === undefined) return `it has no readiness probe${liveness}`;
  if (readinessProbe.tcpSocket && !hasLeft) return `its readiness probe only opens a connection (tcpSocket)${liveness}`;
  const period = settingOf(facts, pod, 'readinessProbe.periodSeconds', ['containers', name]);
  return hasLeft
    ? `its readiness probe had to fail ${plural(readinessProbe.failureThreshold ?? 3, 'time', 'times')}${period}`
    : '';
}

/** Says who has sent a try to a pod that was no endpoint any more. */
function describeRouter(facts: RunFacts, { hops, client, note }: Try): string {
  const [first] = hops as [Hop];
  if (first.kind === 'lookup') return `${nodeOf(first.to) ?? 'the client'} still sent the client's queries there`;
  const router = hops.find(({ entry }) => entry !== undefined)?.to;
  if (router !== undefined) return `the forwarding table of ${nodeOf(router)} still had it`;
  const isBalancer = facts.objects.servicesOfAddresses.has(note.host);
  return `${isBalancer ? 'the load balancer' : facts.nameOf(client)} still sent requests there`;
}

/** Explains why a load balancer has sent a request to a node without a pod of its Service. */
export function explainBalancer(facts: RunFacts, course: ServiceCourse, atMs: number): Explanation {
  const { namespace, name } = course.service.metadata;
  const changes = (facts.processes.balancers.get(`${namespace}/${name}`) ?? []).filter((one) => one.atMs <= atMs);
  const uids = entryAt(course.endpoints, atMs)?.value ?? [];
  const nodes = [...new Set(uids.map((uid) => facts.objects.pods.get(uid)?.pod.spec?.nodeName ?? ''))].sort();
  const last = changes.findLastIndex(({ hosts }) => nodes.some((node) => hosts.includes(node)));
  const removal = last < 0 ? undefined : changes[last + 1];
  if (removal === undefined) {
    const now = changes.at(-1)?.hosts ?? [];
    const isKnown = nodes.length === 0 || nodes.some((node) => now.includes(node));
    const unknown =
      !isKnown &&
      say(
        ['route', 'balancer', name],
        `Its pods ran on ${listNames(nodes)}, which the load balancer had not been given.`,
      );
    const policy = editsOfObjects(
      facts,
      namespace,
      ['internal', 'external'].map((side) => ({ kind: 'Service', name, field: `spec.${side}TrafficPolicy` })),
      atMs,
    );
    return chain(
      policy.length > 0
        ? explainEdits(facts, policy)
        : asSuspect(explainLostEndpoint(facts, course, atMs) ?? noExplanation),
      unknown,
    );
  }
  const lane = 'service-lb-controller';
  const text = `Its pods ran on ${listNames(nodes)}, which the ${lane} took out of the load balancer ${at(removal.atMs)}.`;
  const mark = { atMs: removal.atMs, lane, to: 'cloud', text: `sets the nodes: ${listNames([...removal.hosts])}` };
  return chain(say(['route', 'balancer', name], text, mark), explainEvent(facts, removal.origin));
}

/** Returns the Service by which a try has found a pod, or else one that has had the pod as an endpoint. */
export function serviceOf(facts: RunFacts, { hops }: Try, { pod }: PodCourse): ServiceCourse | undefined {
  const key = hops.find(({ entry }) => entry !== undefined)?.entry?.rule.key.split(':')[0];
  return facts.objects.services.get(key ?? '') ?? facts.objects.servicesOfPods.get(pod.metadata.uid ?? '');
}
