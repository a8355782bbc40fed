/** Explains why a request still went to a pod or a node that could not serve it. */

import { nodeOf } from '../../protocol/subjects.ts';
import { listNames } from '../../protocol/text/lists.ts';
import { at, describeSilence, explainLostEndpoint, markWrite, nameOf } from './explain-pods.ts';
import { after, asSuspect, type Explanation, noExplanation, withMore } from './explanation.ts';
import { entryAt, type PodCourse, type ServiceCourse } from './object-courses.ts';
import type { RunFacts } from './run-facts.ts';
import type { Hop, Try } from './try-log.ts';

/** Adds why a request went to a pod. */
export function routed(facts: RunFacts, tried: Try, pod: PodCourse, explanation: Explanation): Explanation {
  const [name, uid = '', node = ''] = [nameOf(pod), pod.pod.metadata.uid, pod.pod.spec?.nodeName];
  const [first] = tried.hops as [Hop];
  if (first.kind === 'request' || first.kind === 'data')
    return withMore(after('kept', [], explanation), [`The client had kept its connection to ${name}.`]);
  const endpoints = serviceOf(facts, tried, pod)?.endpoints ?? [];
  const left = endpoints.filter((entry, i) => !entry.value.includes(uid) && endpoints[i - 1]?.value.includes(uid));
  const removal = `removes ${name} from the endpoints`;
  if (!entryAt(endpoints, first.atMs)?.value.includes(uid)) {
    const before = left.findLast(({ atMs }) => atMs <= first.atMs);
    if (before === undefined) return explanation;
    const sentence = `${name} had left the endpoints ${at(before.atMs)}, but ${describeRouter(facts, tried)}.`;
    return withMore(explanation, [sentence], [markWrite(facts, removal, before)]);
  }
  if (explanation.kind.includes('starting')) return explanation;
  const next = left.find(({ atMs }) => atMs > first.atMs);
  if (next === undefined) return withMore(explanation, [`${name} stayed in the endpoints until the end of the trace.`]);
  const { text = '', marks = [] } = describeSilence(facts, node, next.atMs) ?? {};
  const sentence = `${name} stayed in the endpoints until ${at(next.atMs).slice(3)}${text && `: ${text}`}.`;
  return withMore(explanation, [sentence], [...marks, markWrite(facts, removal, next)]);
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
    const unknown = isKnown ? [] : [`Its pods ran on ${listNames(nodes)}, which the load balancer had not been given.`];
    return withMore(asSuspect(explainLostEndpoint(facts, course, atMs) ?? noExplanation), unknown);
  }
  const [lane, { origin }] = ['service-lb-controller', removal];
  return {
    kind: 'balancer',
    sentences: [
      `Its pods ran on ${listNames(nodes)}, which the ${lane} took out of the load balancer ${at(removal.atMs)}.`,
    ],
    marks: [{ atMs: removal.atMs, lane, to: 'cloud', text: `sets the nodes: ${listNames([...removal.hosts])}` }],
    cause: origin && !facts.isSetUp(origin) ? origin : undefined,
  };
}

/** Returns the Service by which a try has found a pod, or else one that has had the pod as an endpoint. */
export function serviceOf(facts: RunFacts, { hops }: Try, { pod }: PodCourse): ServiceCourse | undefined {
  const key = hops.find(({ entry }) => entry !== undefined)?.entry?.rule.key.split(':')[0];
  return facts.objects.services.get(key ?? '') ?? facts.objects.servicesOfPods.get(pod.metadata.uid ?? '');
}
