/** Explains where a try of a request ended, and why it went there. */

import { formatDuration } from '../../protocol/flags.ts';
import { nodeAddress, nodeOf } from '../../protocol/subjects.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import {
  capital,
  explainDeadNode,
  explainDeletedService,
  explainDrop,
  explainExit,
  explainLostEndpoint,
  explainNoEndpoints,
  explainPod,
  nameOf,
  runsAt,
  suspectAt,
} from './explain-pods.ts';
import { explainBalancer, routed, serviceOf } from './explain-route.ts';
import { after, asSuspect, type Explanation, noExplanation, withMore } from './explanation.ts';
import { entryAt, type PodCourse } from './object-courses.ts';
import { later } from './origins.ts';
import { uidOf } from './process-courses.ts';
import type { RunFacts } from './run-facts.ts';
import type { Hop, Try } from './try-log.ts';

/** Says how a try ended, in words that complete "the request". */
export function describeFailure({ failure, status }: Try['note'], isPlural = false): string {
  const was = isPlural ? 'were' : 'was';
  if (status) return `got HTTP ${status}`;
  if (failure === undefined) return 'had no answer yet';
  const words = {
    timeout: 'timed out',
    refused: `${was} refused or reset`,
    dns: 'failed in DNS',
    'no-port': 'found no free local port',
  };
  return words[failure as keyof typeof words] ?? 'could not reach it';
}

/** Names what a try has called. A proxy calls the address of a pod, and visitors that of a load balancer. */
export function targetOf(facts: RunFacts, { note: { host }, endedMs }: Try): string {
  const pod = facts.objects.podAt(host, endedMs);
  return pod === undefined ? (facts.objects.servicesOfAddresses.get(host)?.service.metadata.name ?? host) : nameOf(pod);
}

/** Explains a try. `subject` is what its first sentence calls it. */
export function explainTry(facts: RunFacts, tried: Try, subject: string): Explanation {
  const { hops, endedMs } = tried;
  const last = hops.at(-1);
  const furthest = hops.findLast(({ isToServer }) => isToServer);
  if (last === undefined || furthest === undefined) return explainUnsent(facts, tried, subject);
  const what = furthest.kind === 'lookup' ? `${subject} waited for DNS. The query` : subject;
  if (last.kind === 'answer' && last.arrivedMs !== undefined) return explainDnsError(facts, tried, last, subject);
  // A loss only counts if TCP has not made up for it.
  const stuck =
    hops.find(({ arrivedMs, lost }) => arrivedMs === undefined && lost !== undefined) ??
    (last.arrivedMs === undefined ? last : undefined);
  if (
    stuck !== undefined &&
    (stuck.lost !== undefined || endedMs - stuck.atMs > 0.5 * (endedMs - (hops[0] as Hop).atMs))
  )
    return explainLoss(facts, tried, stuck, furthest, what);
  const repeated = hops.find(
    ({ lost, atMs, arrivedMs = atMs }) => lost !== undefined && arrivedMs - atMs > 0.5 * (endedMs - atMs),
  );
  if (repeated !== undefined && tried.note.failure === 'timeout')
    return explainLoss(facts, tried, repeated, furthest, what);
  const pod = facts.objects.pods.get(uidOf(furthest.to));
  if (pod === undefined) return explainInNetwork(facts, tried, furthest, what);
  const went = `${what} went to ${nameOf(pod)} on ${nodeOf(furthest.to)}`;
  if (!furthest.to.endsWith('.pause') || last.kind === 'accepted')
    return explainInServer(facts, tried, pod, furthest, went);
  const sentences = [`${went}, which did not accept the connection.`];
  return routed(facts, tried, pod, after('closed', sentences, explainPod(facts, pod, furthest.atMs)));
}

/** Explains a try that has sent nothing. */
function explainUnsent(facts: RunFacts, tried: Try, subject: string): Explanation {
  const { note, earlier, endedMs } = tried;
  const target = targetOf(facts, tried);
  if (note.failure === 'no-port') return { kind: 'no-port', sentences: ['The client had used all its local ports.'] };
  if (note.isQueued || (note.failure === 'refused' && earlier !== undefined)) {
    const why = note.isQueued
      ? `waited for a free connection to ${target}`
      : `failed at once: the client pauses after a failed connection`;
    const before = earlier === undefined ? noExplanation : explainTry(facts, earlier, 'An earlier request');
    return after('unsent', [`${subject} ${why}.`], note.isQueued ? asSuspect(before) : before);
  }
  const isBalanced = note.failure === 'unreachable' || Boolean(note.status);
  const sentence = isBalanced
    ? `No node or target took requests to ${target}.`
    : `${subject} left no packets in the trace.`;
  const service = facts.objects.servicesOfAddresses.get(note.host);
  const lost =
    service &&
    entryAt(service.endpoints, endedMs)?.value.length === 0 &&
    explainNoEndpoints(facts, service, endedMs, 'the load balancer');
  return lost ? after('unsent', [sentence], lost) : { kind: 'unsent', sentences: [sentence] };
}

function explainDnsError(
  facts: RunFacts,
  { note: { host }, client }: Try,
  { detail, from, atMs }: Hop,
  subject: string,
): Explanation {
  if (detail === 'UNREACHABLE') {
    const dns = facts.objects.services.get(dnsService);
    const isEmpty = dns !== undefined && !entryAt(dns.endpoints, atMs)?.value.length;
    const why = isEmpty ? explainNoEndpoints(facts, dns, atMs, 'kube-proxy') : suspectDns(facts, atMs);
    return after('no-dns', [`${subject} needed DNS, and the query was refused.`], why);
  }
  const sentences = [`${capital(facts.nameOf(from))} answered ${detail || 'too late'} for ${host}.`];
  const [name, namespace = facts.objects.pods.get(uidOf(client))?.pod.metadata.namespace ?? 'default'] =
    host.split('.');
  const service = facts.objects.services.get(`${namespace}/${name}`);
  const isEmpty = service?.service.spec?.clusterIP === 'None' && !entryAt(service.endpoints, atMs)?.value.length;
  const why =
    service &&
    (isEmpty ? explainNoEndpoints(facts, service, atMs, 'DNS') : explainDeletedService(facts, service, atMs));
  if (why !== undefined) return after('dns', sentences, why);
  const exists = service !== undefined && entryAt(service.deletions, atMs) !== undefined;
  const absent = exists || detail !== 'NXDOMAIN' ? [] : ['No Service has that name.'];
  return {
    kind: 'dns',
    sentences: [...sentences, ...absent],
    suspect: exists ? facts.lastToReach(from, atMs) : undefined,
  };
}

const dnsService = 'kube-system/kube-dns';

/** Returns the last pod that DNS has lost. The trace does not show where a node's conntrack has sent a query. */
function suspectDns(facts: RunFacts, atMs: number): Explanation {
  const dns = facts.objects.services.get(dnsService);
  return asSuspect((dns && explainLostEndpoint(facts, dns, atMs)) ?? noExplanation);
}

/** Explains a packet that was lost, or has not arrived in time. */
function explainLoss(facts: RunFacts, tried: Try, hop: Hop, furthest: Hop, subject: string): Explanation {
  const { from, to, lost = '', atMs } = hop;
  const pod = facts.objects.pods.get(uidOf(furthest.to)) ?? facts.objects.podAt(furthest.ip, atMs);
  const place = /^nothing lives at (.*)/.exec(lost)?.[1] ?? to;
  const node = nodeOf(place) ?? '';
  const isAtPod = pod !== undefined && pod.pod.spec?.nodeName === node;
  const went =
    pod === undefined ? `${subject} went to ${node}` : `${subject} went to ${nameOf(pod)} on ${pod.pod.spec?.nodeName}`;
  // A packet needs a moment to arrive.
  const deadMs = lost.startsWith('a fault') ? atMs : Math.min(atMs + 1000, tried.endedMs);
  const dead = explainDeadNode(facts, node, deadMs) ?? explainDeadNode(facts, node, atMs);
  if (dead !== undefined && !isAtPod) return after('entry', [`${subject} entered the cluster by ${node}.`], dead);
  if (dead !== undefined && pod !== undefined) return routed(facts, tried, pod, after('dead', [`${went}.`], dead));
  if (lost.startsWith('nothing lives') && isAtPod)
    return routed(facts, tried, pod, after('gone', [`${went}, which was gone.`], explainPod(facts, pod, atMs)));
  const [sender, receiver] = [facts.nameOf(from), facts.nameOf(to)];
  const between = sender === receiver ? `in ${sender}` : `between ${sender} and ${receiver}`;
  const fate = hop.lost === undefined ? `was held up ${between}` : `was lost ${between}: ${lost}`;
  const names = [from, to, tried.client, furthest.to].flatMap((address) => [address, nodeOf(address) ?? address]);
  const onActor = facts.faultsOn(place, atMs, tried.endedMs).at(-1);
  const why =
    onActor === undefined
      ? explainDrop(facts, names, atMs, tried.endedMs)
      : { kind: 'actor', sentences: [], cause: onActor };
  const isByFault = lost.startsWith('a fault') || onActor !== undefined || why.cause !== undefined;
  const sentences = [`${went}.`, `${hop.isToServer ? 'A packet' : 'The reply'} ${fate}.`];
  const explained = after('lost', sentences, isByFault ? why : asSuspect(why, facts.lastToReach(place, atMs)));
  return pod === undefined ? explained : routed(facts, tried, pod, explained);
}

/** Explains a packet that a node's network has refused or dropped. */
function explainInNetwork(facts: RunFacts, tried: Try, hop: Hop, subject: string): Explanation {
  const { to, ip, entry, atMs } = hop;
  const node = nodeOf(to) ?? '';
  const reader = `kube-proxy on ${node}`;
  const service =
    entry === undefined
      ? facts.objects.servicesOfAddresses.get(ip)
      : facts.objects.services.get(entry.rule.key.split(':')[0] ?? '');
  const name = service?.service.metadata.name;
  const refusal = entry?.refusal === undefined ? [] : [`${reader} could not change the table: ${entry.refusal}.`];
  if (service !== undefined && !entry?.rule.endpoints.length) {
    const why = explainNoEndpoints(facts, service, atMs, reader);
    return withMore(after('empty', [`${subject} reached ${node}, which had no endpoint for ${name}.`], why), refusal);
  }
  if (service !== undefined && entry?.rule.localEndpoints?.length === 0) {
    const sentences = [`${subject} entered by ${node}, which has no pod of ${name}, and its traffic policy is Local.`];
    return after('local', sentences, explainBalancer(facts, service, atMs));
  }
  const pods = (entry?.rule.endpoints.map((one) => one.ip) ?? [ip]).flatMap(
    (one) => facts.objects.podAt(one, atMs) ?? [],
  );
  const gone = pods.find((pod) =>
    runsAt(facts, pod, atMs).every(({ ended }) => ended !== undefined && ended.atMs <= atMs),
  );
  const fault = facts
    .faultsOn(
      to,
      atMs,
      atMs,
      facts.processes.networksMs.get(to)?.findLast((one) => one <= atMs),
    )
    .at(-1);
  if (gone !== undefined && (entry === undefined || gone.pod.spec?.nodeName === node || fault === undefined)) {
    const sentences = [`${subject} went to the address of ${nameOf(gone)}, which was gone.`];
    return withMore(routed(facts, tried, gone, after('gone', sentences, explainPod(facts, gone, atMs))), refusal);
  }
  if (!to.endsWith('.network')) {
    const cause = facts.faultsOn(to, atMs, tried.endedMs).at(-1);
    return {
      kind: 'component',
      sentences: [`${subject} went to ${facts.nameOf(to)}, which did not answer in time.`],
      cause,
    };
  }
  const how = tried.hops.at(-1)?.kind === 'reset' ? 'refused' : 'dropped';
  const target = name ?? (pods[0] === undefined ? ip || 'DNS' : nameOf(pods[0]));
  const sentences = [
    `${subject} came as far as the network of ${node}, which ${how} packets for ${target}.`,
    ...refusal,
  ];
  const suspect = [to, `${to}.routes`, nodeAddress(facts.cluster, node, 'kube-proxy')]
    .map((one) => facts.lastToReach(one, atMs))
    .reduce(later);
  if (fault !== undefined) return { kind: 'network', sentences, cause: fault };
  return after(
    'network',
    sentences,
    asSuspect(hop.kind === 'lookup' ? suspectDns(facts, atMs) : noExplanation, suspect),
  );
}

/** Explains a request that has reached a pod. */
function explainInServer(facts: RunFacts, tried: Try, pod: PodCourse, hop: Hop, went: string): Explanation {
  const { inner, refusal, endedMs, hops, waitedFor } = tried;
  const last = hops.at(-1) as Hop;
  const run = runsAt(facts, pod, hop.atMs).find(({ address }) => address === hop.to);
  const isAnswered =
    last.kind === 'response' || (last.kind === 'data' && !last.isToServer && Boolean(tried.note.status));
  const status = last.detail || tried.note.status;
  if (!isAnswered && run?.ended !== undefined && run.ended.atMs <= endedMs)
    return after('broken', [`${went}, and got no response.`], explainExit(facts, pod, run));
  if (last.kind === 'reset')
    return routed(
      facts,
      tried,
      pod,
      after('reset', [`${went}, which reset the connection.`], explainPod(facts, pod, last.atMs)),
    );
  const fault = facts
    .faultsOn(hop.to, hop.atMs, endedMs, run?.atMs)
    .findLast(({ command }) => command?.do === 'pause' || command?.args[1] === 'container.hang');
  if (!isAnswered && fault !== undefined)
    return routed(facts, tried, pod, {
      kind: 'hung',
      sentences: [`${went}, which had hung since ${formatElapsed(fault.atMs)}.`],
      cause: fault,
    });
  const outcome = isAnswered ? `answered ${status}` : 'did not answer';
  const called = (call: Try) => `call to ${targetOf(facts, call)} ${describeFailure(call.note)}`;
  if (inner !== undefined)
    return after('call', [`${went}, which ${outcome}: its ${called(inner)}.`], explainTry(facts, inner, 'That call'));
  const suspect = suspectAt(facts, pod, hop.to, endedMs);
  if (refusal !== undefined) {
    const sentences = [`${went}, which ${outcome}: it ${refusal.why}.`];
    const service = facts.objects.services.get(refusal.service ?? '');
    return service === undefined
      ? { kind: 'proxy', sentences, suspect }
      : after('proxy', sentences, explainNoEndpoints(facts, service, last.atMs, nameOf(pod)));
  }
  // A program of a user does not tell which request a call is for.
  const own = entryAt(facts.tries.ownCalls.get(hop.to) ?? [], isAnswered ? last.atMs : endedMs)?.call;
  if (own !== undefined && own.endedMs >= hop.atMs && own.endedMs < endedMs)
    return after(
      'own',
      [`${went}, which ${outcome}. Meanwhile its ${called(own)}.`],
      asSuspect(explainTry(facts, own, 'That call')),
    );
  if (isAnswered) return { kind: 'error', sentences: [`${went}, which ${outcome}.`], suspect };
  const waits = waitedFor === undefined ? '' : `: the request waited for ${waitedFor}`;
  const sentences = [
    `${went}, which had not answered after ${formatDuration(Math.round((endedMs - hop.atMs) / 100) * 100)}${waits}.`,
  ];
  const service = serviceOf(facts, tried, pod);
  const countAt = (ms: number) => (service && entryAt(service.endpoints, ms)?.value.length) ?? 0;
  const hasShrunk = service?.endpoints.some(({ atMs, value }) => atMs < hop.atMs && value.length > countAt(hop.atMs));
  const lost = service && hasShrunk ? explainLostEndpoint(facts, service, hop.atMs) : undefined;
  return after('slow', sentences, asSuspect({ ...(lost ?? noExplanation), kind: '' }, suspect));
}
