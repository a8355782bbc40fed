/** Explains where a try of a request ended, and why it went there. */

import { workloadOfPod } from '../../../lab/story/play/causes/wait-chain.ts';
import { describeFailureKind, pastCauses } from '../../../protocol/reasons/cause-words.ts';
import { controlPlaneAddress, nodeAddress, nodeOf } from '../../../protocol/subjects.ts';
import { decodeDrop } from '../../../protocol/trace/drop-reasons.ts';
import type { PodCourse } from '../facts/object-courses.ts';
import { entryAt } from '../facts/object-versions.ts';
import { later } from '../facts/origins.ts';
import { uidOf } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { Hop, Try } from '../facts/try-log.ts';
import { explainExit } from './containers.ts';
import { explainEvent } from './edits.ts';
import {
  asSuspect,
  chain,
  type Explanation,
  formatRough,
  inRole,
  leadsOn,
  nameOf,
  noExplanation,
  say,
  sayCause,
} from './explanation.ts';
import {
  explainDeadNode,
  explainDeletedNode,
  explainMessageFaults,
  explainOutage,
  explainStall,
  faultsIn,
} from './faults.ts';
import { blameOnset } from './onsets.ts';
import { explainUnserving, promptMs, suspectAt } from './pods.ts';
import { explainPolicies } from './policies.ts';
import { explainBalancer, routed, serviceOf } from './routes.ts';
import { explainSlowServer, runsAt, sumOf } from './servers.ts';
import { explainLostEndpoint, explainNoEndpoints, explainPorts, explainWrongPort } from './services.ts';
import { blameCaller, blameRoutes, explainDnsError, explainErrors, suspectDns } from './wrong-answers.ts';

/** Says how a try ended, in words that complete "the request". */
export function describeFailure({ failure, status }: Try['note'], isPlural = false): string {
  if (status) return `got HTTP ${status}`;
  if (failure === undefined) return 'had no answer yet';
  return describeFailureKind(failure, isPlural);
}

/** Names what a try has called. A proxy calls the address of a pod, and visitors that of a load balancer. */
export function targetOf(facts: RunFacts, { note: { host }, endedMs }: Try): string {
  const pod = facts.objects.podAt(host, endedMs);
  return pod === undefined ? (facts.objects.servicesOfAddresses.get(host)?.service.metadata.name ?? host) : nameOf(pod);
}

/** The most calls and Services that one chain goes through. */
const linksMax = 6;

/** Goes on with an explanation until it ends, or comes back to where it has been. */
export function follow(facts: RunFacts, start: Explanation): Explanation {
  let all = start;
  for (let count = 0; all.next !== undefined && count < linksMax; count++) {
    const { next, links } = all;
    const rest =
      'call' in next ? explainWay(facts, next.call, 'That call') : explainLostEndpoint(facts, next.service, next.atMs);
    const fresh = rest?.links.filter(({ text }) => !links.some((link) => link.text === text)) ?? [];
    all = chain({ ...all, next: undefined }, fresh.length > 0 && { ...rest, links: fresh });
  }
  return all;
}

/** Explains a try. `subject` is what its first sentence calls it. */
export function explainTry(facts: RunFacts, tried: Try, subject: string): Explanation {
  return follow(facts, explainWay(facts, tried, subject));
}

/** Says where one request went. An incident leaves that out. */
function detail(text: string): Explanation {
  return inRole('detail', say('route', text));
}

function explainWay(facts: RunFacts, tried: Try, subject: string): Explanation {
  const shown = explainHops(facts, tried, subject);
  return leadsOn(shown) || tried.inner !== undefined ? shown : chain(shown, blameOnset(facts, tried));
}

function explainHops(facts: RunFacts, tried: Try, subject: string): Explanation {
  const { hops, endedMs, note } = tried;
  const last = hops.at(-1);
  const furthest = hops.findLast(({ isToServer }) => isToServer);
  if (last === undefined || furthest === undefined) return explainUnsent(facts, tried, subject);
  const what = furthest.kind === 'lookup' ? `${subject} waited for DNS. The query` : subject;
  if (last.kind === 'answer' && last.arrivedMs !== undefined) return explainDnsError(facts, tried, last, subject);
  // A loss only counts if TCP has not made up for it in time.
  const transitMs = ({ atMs, arrivedMs = endedMs }: Hop) => arrivedMs - atMs;
  const isLate =
    (note.failure ?? 'timeout') === 'timeout' && sumOf(hops, transitMs) > 0.5 * (endedMs - (hops[0] as Hop).atMs);
  const stuck =
    hops.find(({ arrivedMs, lost }) => arrivedMs === undefined && lost !== undefined) ??
    (isLate ? hops.reduce((a, b) => (transitMs(b) > transitMs(a) ? b : a)) : undefined);
  if (stuck !== undefined) return explainLoss(facts, tried, stuck, furthest, what);
  const pod = facts.objects.pods.get(uidOf(furthest.to));
  if (pod === undefined) return explainInNetwork(facts, tried, furthest, what);
  const went = `${what} went to ${nameOf(pod)} on ${nodeOf(furthest.to)}`;
  if (!furthest.to.endsWith('.pause') || last.kind === 'accepted')
    return explainInServer(facts, tried, pod, furthest, went);
  const refused = detail(`${pastCauses.refused(`${went}, which`).text}.`);
  const port = explainWrongPort(facts, serviceOf(facts, tried, pod), pod, furthest.port, furthest.atMs);
  return port
    ? chain(refused, port)
    : routed(facts, tried, pod, refused, explainUnserving(facts, pod, furthest.arrivedMs ?? furthest.atMs));
}

/** Explains a try that has sent nothing. */
function explainUnsent(facts: RunFacts, tried: Try, subject: string): Explanation {
  const { note, earlier, endedMs } = tried;
  const target = targetOf(facts, tried);
  if (note.failure === 'no-port') return say(['client', 'ports'], 'The client had used all its local ports.');
  if (note.isQueued || (note.failure === 'refused' && earlier !== undefined)) {
    const before = earlier === undefined ? noExplanation : explainWay(facts, earlier, 'An earlier request');
    if (!note.isQueued)
      return chain(
        inRole(
          'lasted',
          say(['client', 'back-off'], 'The client backs off after a failed connection, and fails its calls meanwhile.'),
        ),
        before,
      );
    const isRecent = earlier !== undefined && endedMs - earlier.endedMs <= 2 * (note.tookMs ?? promptMs);
    return chain(
      say(['client', 'queue', target], `${subject} waited for a free connection to ${target}.`),
      isRecent ? before : asSuspect(before),
    );
  }
  const isBalanced = note.failure === 'unreachable' || Boolean(note.status);
  const said = say(
    ['route', 'unsent', target],
    isBalanced ? `No node or target took requests to ${target}.` : `${subject} left no packets in the trace.`,
  );
  const service = facts.objects.servicesOfAddresses.get(note.host);
  if (note.failure === 'dns' || note.lookup) return explainOutage(facts, 'dns', endedMs) ?? said;
  return chain(
    said,
    service && entryAt(service.endpoints, endedMs)?.value.length === 0 && explainNoEndpoints(facts, service, endedMs),
  );
}

/** Explains a packet that was lost, or has not arrived in time. */
function explainLoss(facts: RunFacts, tried: Try, hop: Hop, furthest: Hop, subject: string): Explanation {
  const { from, to, via, lost, atMs, arrivedMs = tried.endedMs } = hop;
  const pod = facts.objects.pods.get(uidOf(furthest.to)) ?? facts.objects.podAt(furthest.ip, atMs);
  const drop = decodeDrop(lost ?? '');
  const place = drop.hop ?? to;
  const node = nodeOf(place) ?? '';
  const isAtPod = pod !== undefined && pod.pod.spec?.nodeName === node;
  const went = `${subject} went to ${pod === undefined ? node || facts.nameOf(place) : `${nameOf(pod)} on ${pod.pod.spec?.nodeName}`}`;
  // A packet needs a moment to arrive.
  const deadMs = drop.code === 'fault' ? atMs : Math.min(atMs + 1000, tried.endedMs);
  const dead = explainDeadNode(facts, node, deadMs) ?? explainDeadNode(facts, node, atMs);
  if (dead !== undefined && !isAtPod)
    return chain(say(['route', 'entry'], `${subject} entered the cluster by ${node}.`), dead);
  if (dead !== undefined && pod !== undefined) return routed(facts, tried, pod, say('route', `${went}.`), dead);
  if (drop.code === 'gone' && isAtPod)
    return routed(facts, tried, pod, detail(`${went}, which was gone.`), explainUnserving(facts, pod, atMs));
  const runs = pod === undefined ? [] : runsAt(facts, pod, atMs);
  const stall = runs.map((run) => explainStall(facts, run, atMs, tried.endedMs)).find(Boolean);
  const isDns = hop.kind === 'lookup' || hop.kind === 'answer';
  const isBuiltInDns = isDns && pod === undefined;
  const ends = [
    tried.client,
    ...runs.map(({ address }) => address),
    ...(isBuiltInDns ? [controlPlaneAddress(facts.cluster, 'dns', 0)] : []),
  ];
  const harm = { fromMs: atMs, toMs: arrivedMs, delayMs: drop.code === 'fault' ? Infinity : (arrivedMs - atMs) / 8 };
  const why = [
    explainMessageFaults(facts, { ...harm, way: [from, ...via, to] }),
    explainMessageFaults(facts, { ...harm, way: [from, to, ...ends] }),
    (isBuiltInDns && explainOutage(facts, 'dns', atMs)) || noExplanation,
    explainEvent(
      facts,
      [place, ...via]
        .flatMap((one) => facts.faultsOn(one, atMs, arrivedMs))
        .findLast(({ command }) => command?.do === 'pause'),
    ),
  ].find(leadsOn);
  const between = `between ${facts.nameOf(tried.client)} and ${pod ? nameOf(pod) : isDns ? 'DNS' : targetOf(facts, tried)}`;
  const lag = !why && facts.processes.lastRecordsMs.size > 1 ? '; the hosts themselves may have lagged' : '';
  const fate = lost === undefined ? `held up for longer than the timeout allows${lag}` : 'lost';
  const said =
    stall?.cause !== why?.cause || !stall
      ? say([isDns ? 'dns' : 'network', lost === undefined ? 'late' : 'lost', pod], `Packets ${between} were ${fate}.`)
      : undefined;
  const explained = chain(
    detail(`${went}.`),
    said,
    why ?? asSuspect(noExplanation, facts.lastToReach(place, atMs)),
    stall,
  );
  return pod === undefined ? explained : routed(facts, tried, pod, explained);
}

/** Explains a packet that a node's network has refused or dropped. */
function explainInNetwork(facts: RunFacts, tried: Try, hop: Hop, subject: string): Explanation {
  const { to, ip, port, entry, atMs } = hop;
  const node = nodeOf(to) ?? '';
  const service =
    entry === undefined
      ? facts.objects.servicesOfAddresses.get(ip)
      : facts.objects.services.get(entry.rule.key.split(':')[0] ?? '');
  const name = service?.service.metadata.name;
  const refusal =
    entry?.refusal !== undefined &&
    say(['route', 'table'], `kube-proxy on ${node} could not change the table: ${entry.refusal}.`);
  if (service !== undefined && !entry?.rule.endpoints.length) {
    const ports = explainPorts(facts, service, atMs, port);
    const why = ports
      ? chain(ports, !leadsOn(ports) && blameCaller(facts, tried))
      : explainNoEndpoints(facts, service, atMs, node);
    return chain(detail(`${subject} reached ${node}, which had no endpoint for ${name}.`), why, refusal);
  }
  if (service !== undefined && entry?.rule.localEndpoints?.length === 0) {
    const said = say(
      ['route', 'local', name],
      `${subject} entered by ${node}, which has no pod of ${name}, and its traffic policy is Local.`,
    );
    return chain(said, explainBalancer(facts, service, atMs));
  }
  const targets = (entry?.rule.endpoints ?? [{ ip, port }]).map((one) => ({
    ...one,
    atMs,
    pod: facts.objects.podAt(one.ip, atMs),
  }));
  const pods = targets.flatMap(({ pod }) => pod ?? []);
  const gone = pods.find((pod) =>
    runsAt(facts, pod, atMs).every(
      ({ ended, input }) => (ended?.atMs ?? Infinity) <= atMs || !targets.some((one) => one.ip === input.ip),
    ),
  );
  const fault = [to, ...tried.hops.map((one) => one.to)].flatMap((one) => faultsIn(facts, one, atMs))[0];
  if (gone !== undefined && (entry === undefined || gone.pod.spec?.nodeName === node || fault === undefined)) {
    const said = detail(`${subject} went to the address of ${nameOf(gone)}, which was gone.`);
    return chain(routed(facts, tried, gone, said, explainUnserving(facts, gone, atMs)), refusal);
  }
  if (!to.endsWith('.network'))
    return chain(
      say('component', `${subject} went to ${facts.nameOf(to)}, which did not answer in time.`),
      explainEvent(facts, fault),
    );
  const how = tried.hops.at(-1)?.kind === 'reset' ? 'refused' : 'dropped';
  const isLookup = hop.kind === 'lookup';
  const denied = targets
    .map((one) => how === 'dropped' && explainPolicies(facts, tried.client, isLookup ? 'dns' : one.pod, one))
    .find(Boolean);
  if (denied) return denied;
  const target = name ?? (pods[0] === undefined ? ip || 'DNS' : nameOf(pods[0]));
  const said = chain(
    say([isLookup ? 'dns' : 'network', how, pods[0] ?? target], `The network of ${node} ${how} packets for ${target}.`),
    refusal,
  );
  if (fault !== undefined) return chain(said, explainEvent(facts, fault));
  const deleted = pods.map(({ pod }) => explainDeletedNode(facts, pod.spec.nodeName ?? '', atMs)).find(Boolean);
  if (deleted !== undefined) return chain(said, deleted);
  const way = [to, controlPlaneAddress(facts.cluster, 'dns', 0)];
  const dns =
    isLookup &&
    (explainOutage(facts, 'dns', atMs) ??
      explainMessageFaults(facts, { way, fromMs: atMs, toMs: tried.endedMs, delayMs: (tried.endedMs - atMs) / 8 }));
  if (dns && leadsOn(dns)) return chain(say('dns', `DNS did not answer for ${tried.note.host}.`), dns);
  const suspect = [to, `${to}.routes`, nodeAddress(facts.cluster, node, 'kube-proxy')]
    .map((one) => facts.lastToReach(one, atMs))
    .reduce(later);
  return chain(said, asSuspect(isLookup ? suspectDns(facts, atMs) : noExplanation, suspect));
}

/** Explains a request that has reached a pod. */
function explainInServer(facts: RunFacts, tried: Try, pod: PodCourse, hop: Hop, went: string): Explanation {
  const { inner, refusal, endedMs, hops } = tried;
  const last = hops.at(-1) as Hop;
  const run = runsAt(facts, pod, hop.atMs).find(({ address }) => address === hop.to);
  const isAnswered =
    (last.kind === 'response' || (last.kind === 'data' && !last.isToServer)) &&
    Boolean(tried.note.status || Number(last.detail) >= 400);
  const stall = run && !isAnswered ? explainStall(facts, run, hop.atMs, endedMs) : undefined;
  if (stall !== undefined) return routed(facts, tried, pod, detail(`${went}.`), stall);
  if (!isAnswered && run?.ended !== undefined && run.ended.atMs <= endedMs)
    return chain(detail(`${went}, and got no response.`), explainExit(facts, pod, run));
  if (last.kind === 'reset')
    return routed(
      facts,
      tried,
      pod,
      detail(`${pastCauses.closed(`${went}, which`).text}.`),
      explainUnserving(facts, pod, last.atMs),
    );
  const workload = workloadOfPod(nameOf(pod));
  const status = last.detail || (tried.note.status ?? 0);
  const outcome = isAnswered ? `answered ${status}` : 'did not answer';
  const server = `${workload} ${outcome}`;
  const called = (call: Try) => `call to ${targetOf(facts, call)} ${describeFailure(call.note)}`;
  const reached = detail(`${went}.`);
  // A call that has only just begun is not where the time went.
  const innerMs = inner && (inner.note.tookMs ?? endedMs - (inner.hops[0]?.atMs ?? hop.atMs));
  if (inner !== undefined && (isAnswered || (innerMs ?? 0) > 0.3 * (endedMs - hop.atMs)))
    return chain(
      reached,
      say(['call', pod], `${server}: its ${called(inner)}.`),
      explainWay(facts, inner, 'That call'),
    );
  const suspect = suspectAt(facts, pod, hop.to, endedMs);
  if (refusal !== undefined) {
    const service = facts.objects.services.get(refusal.service ?? '');
    const isEmpty = service !== undefined && !entryAt(service.endpoints, last.atMs)?.value.length;
    const routes = isEmpty ? noExplanation : blameRoutes(facts, run, last.atMs);
    return chain(
      reached,
      sayCause(pastCauses.notPassedOn(workload, refusal.why), refusal.service, `, and ${outcome}`),
      leadsOn(routes) ? routes : service ? explainNoEndpoints(facts, service, last.atMs) : suspect,
    );
  }
  // A program of a user does not tell which request a call is for.
  const own = entryAt(facts.tries.ownCalls.get(hop.to) ?? [], isAnswered ? last.atMs : endedMs)?.call;
  if (own !== undefined && own.endedMs >= hop.atMs && own.endedMs < endedMs)
    return chain(
      reached,
      say(['call', pod], `${server}. Meanwhile its ${called(own)}.`),
      asSuspect(explainWay(facts, own, 'That call')),
    );
  if (!isAnswered) {
    const waited = detail(`${went}, which had not answered after ${formatRough(endedMs - hop.atMs)}.`);
    return chain(waited, run && explainSlowServer(facts, pod, run, hop.atMs, endedMs), suspect);
  }
  return chain(
    reached,
    sayCause(pastCauses.httpError(workload, status), pod, ' by itself'),
    run && explainErrors(facts, pod, run, last.atMs),
    suspect,
  );
}
