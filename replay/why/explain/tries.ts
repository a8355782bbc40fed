/** Explains where a try of a request ended, and why it went there. */

import { describeFailureKind, pastCauses } from '../../../protocol/reasons/cause-words.ts';
import { nodeOf } from '../../../protocol/subjects.ts';
import { workloadOfPod } from '../../../story/play/causes/wait-chain.ts';
import type { PodCourse } from '../facts/object-courses.ts';
import { entryAt } from '../facts/object-versions.ts';
import { type ContainerRun, uidOf } from '../facts/process-courses.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import type { Hop, Try } from '../facts/try-log.ts';
import { explainExit } from './containers.ts';
import { explainEvent } from './edits.ts';
import {
  asSuspect,
  chain,
  detail,
  type Explanation,
  inRole,
  leadsOn,
  noExplanation,
  say,
  sayCause,
  witnessed,
} from './explanation.ts';
import { explainOutage, explainStall } from './faults.ts';
import { explainAbsentHost, explainReturnedHost } from './host-packets.ts';
import { blameOnset } from './onsets.ts';
import { explainInNetwork, explainLoss } from './packets.ts';
import { explainLostPeer } from './peers.ts';
import { formatRough, nameOf } from './phrases.ts';
import { explainAwaited, explainUnserving, promptMs, suspectAt } from './pods.ts';
import { routed, serviceOf, targetOf } from './routes.ts';
import { explainSlowServer, runsAt, sumOf } from './servers.ts';
import { explainLostEndpoint, explainNoEndpoints, explainWrongPort } from './services.ts';
import { blameRoutes, explainDnsError, explainErrors } from './wrong-answers.ts';

/** Says how a try ended, in words that complete "the request". */
export function describeFailure({ failure, status }: Try['note'], isPlural = false): string {
  if (status) return `got HTTP ${status}`;
  if (failure === undefined) return 'had no answer yet';
  return describeFailureKind(failure, isPlural);
}

/** The most calls and Services that one chain goes through. */
const linksMax = 6;

/** Goes on with an explanation until it ends, or comes back to where it has been. */
export function follow(facts: RunFacts, start: Explanation): Explanation {
  let all = start;
  for (let count = 0; all.next !== undefined && count < linksMax; count++) {
    const { next, links } = all;
    const rest = explainNext(facts, next);
    const fresh = rest?.links.filter(({ text }) => !links.some((link) => link.text === text)) ?? [];
    all = chain({ ...all, next: undefined }, fresh.length > 0 && { ...rest, links: fresh });
  }
  return all;
}

function explainNext(facts: RunFacts, next: NonNullable<Explanation['next']>): Explanation | undefined {
  if ('call' in next) return explainWay(facts, next.call, 'That call');
  return 'service' in next
    ? explainLostEndpoint(facts, next.service, next.atMs)
    : explainAwaited(facts, next.awaited, next.atMs);
}

/** Explains a try. `subject` is what its first sentence calls it. */
export function explainTry(facts: RunFacts, tried: Try, subject: string): Explanation {
  return witnessed(follow(facts, explainWay(facts, tried, subject)), { atMs: tried.endedMs });
}

function explainWay(facts: RunFacts, tried: Try, subject: string): Explanation {
  const shown = explainAbsentHost(facts, tried, subject) ?? explainHops(facts, tried, subject);
  if (leadsOn(shown) || tried.inner !== undefined) return shown;
  return chain(shown, blameOnset(facts, tried) ?? explainReturnedHost(facts, tried));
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
  // What was refused in the end was not lost: the message to a process that is gone is only dropped.
  const down = note.failure === 'refused' ? explainRefusingComponent(facts, tried, subject) : undefined;
  if (down !== undefined) return down;
  const stuck =
    hops.find(({ arrivedMs, lost }) => arrivedMs === undefined && lost !== undefined) ??
    (isLate ? hops.reduce((a, b) => (transitMs(b) > transitMs(a) ? b : a)) : undefined);
  if (stuck !== undefined) return explainLoss(facts, tried, stuck, furthest, what);
  const pod = facts.objects.pods.get(uidOf(furthest.to));
  if (pod === undefined) return explainInNetwork(facts, tried, furthest, what);
  const went = `${what} went to ${nameOf(pod)} on ${nodeOf(furthest.to)}`;
  if (!furthest.to.endsWith('.pause') || last.kind === 'accepted')
    return explainInServer(facts, tried, pod, furthest, went);
  const refused = detail(`${pastCauses.refused(`${went}, which`).text}.`, last);
  const port = explainWrongPort(facts, serviceOf(facts, tried, pod), pod, furthest.port, furthest.atMs);
  if (port !== undefined) return chain(refused, port);
  const unserving = explainUnserving(facts, pod, furthest.arrivedMs ?? furthest.atMs, furthest.port);
  return routed(facts, tried, pod, refused, unserving);
}

/** Explains a try that was for an API server that did not run. */
function explainRefusingComponent(facts: RunFacts, { hops }: Try, subject: string): Explanation | undefined {
  const hop = hops.find(({ to, lost }) => lost !== undefined && to.includes('.master.apiserver.'));
  const life = hop && entryAt(facts.processes.lives.get(hop.to) ?? [], hop.atMs);
  if (hop === undefined || life?.isUp !== false) return undefined;
  const said = say(
    ['component', 'refused'],
    `${subject} went to an API server that was down, and so got no connection.`,
    hop,
  );
  return chain(said, explainEvent(facts, life.origin?.command && life.origin));
}

/** Explains a try that has sent nothing. */
function explainUnsent(facts: RunFacts, tried: Try, subject: string): Explanation {
  const { note, earlier, endedMs } = tried;
  const target = targetOf(facts, tried);
  if (note.failure === 'no-port') return say(['client', 'ports'], 'The client had used all its local ports.', tried);
  if (note.isQueued || (note.failure === 'refused' && earlier !== undefined)) {
    const before = earlier === undefined ? noExplanation : explainWay(facts, earlier, 'An earlier request');
    const backOff = 'The client backs off after a failed connection, and fails its calls meanwhile.';
    if (!note.isQueued) return chain(inRole('lasted', say(['client', 'back-off'], backOff, tried)), before);
    const isRecent = earlier !== undefined && endedMs - earlier.endedMs <= 2 * (note.tookMs ?? promptMs);
    const text = `${subject} waited for a free connection to ${target}${poolSettingOf(facts, tried)}.`;
    return chain(say(['client', 'queue', target], text, tried), isRecent ? before : asSuspect(before));
  }
  const isBalanced = note.failure === 'unreachable' || Boolean(note.status);
  const text = isBalanced
    ? `No node or target took requests to ${target}.`
    : `${subject} left no packets in the trace.`;
  const said = say(['route', 'unsent', target], text, tried);
  const service = facts.objects.servicesOfAddresses.get(note.host);
  if (note.failure === 'dns' || note.lookup) return explainOutage(facts, 'dns', endedMs) ?? said;
  const isEmpty = service && entryAt(service.endpoints, endedMs)?.value.length === 0;
  return chain(said, isEmpty && explainNoEndpoints(facts, service, endedMs));
}

/** Returns ` (maxConnections: 2)` if the image of a caller limits its connections to the called host. */
function poolSettingOf(facts: RunFacts, { client, note }: Try): string {
  const run = facts.processes.runs.get(uidOf(client))?.findLast(({ address }) => address === client);
  const settings = run?.input.workload.dependencies?.find(({ target }) => target.includes(note.host))?.client;
  return typeof settings === 'object' && settings.maxConnections ? ` (maxConnections: ${settings.maxConnections})` : '';
}

/** Explains a request that has reached a pod. */
function explainInServer(facts: RunFacts, tried: Try, pod: PodCourse, hop: Hop, went: string): Explanation {
  const { endedMs, hops } = tried;
  const last = hops.at(-1) as Hop;
  const run = runsAt(facts, pod, hop.atMs).find(({ address }) => address === hop.to);
  const isAnswered = hasErrorResponse(tried);
  const stall = run && !isAnswered ? explainStall(facts, run, hop.atMs, endedMs) : undefined;
  if (stall !== undefined) return routed(facts, tried, pod, detail(`${went}.`, hop), stall);
  if (!isAnswered && run?.ended !== undefined && run.ended.atMs <= endedMs)
    return chain(detail(`${went}, and got no response.`, hop), explainExit(facts, pod, run, endedMs));
  if (last.kind !== 'reset') return explainInProgram(facts, tried, pod, run, hop, went);
  const closed = detail(`${pastCauses.closed(`${went}, which`).text}.`, last);
  return routed(facts, tried, pod, closed, explainUnserving(facts, pod, last.atMs, run?.ports[0]));
}

function hasErrorResponse({ hops, note }: Try): boolean {
  const last = hops.at(-1) as Hop;
  const isResponse = last.kind === 'response' || (last.kind === 'data' && !last.isToServer);
  return isResponse && Boolean(note.status || Number(last.detail) >= 400);
}

/** Explains a request that a running program has failed: through a call of its own, as a proxy, by being slow, or by itself. */
function explainInProgram(
  facts: RunFacts,
  tried: Try,
  pod: PodCourse,
  run: ContainerRun | undefined,
  hop: Hop,
  went: string,
): Explanation {
  const { inner, refusal, endedMs, hops } = tried;
  const last = hops.at(-1) as Hop;
  const isAnswered = hasErrorResponse(tried);
  const workload = workloadOfPod(nameOf(pod));
  const status = last.detail || (tried.note.status ?? 0);
  const outcome = isAnswered ? `answered ${status}` : 'did not answer';
  const server = `${workload} ${outcome}`;
  const called = (call: Try) => `call to ${targetOf(facts, call)} ${describeFailure(call.note)}`;
  const reached = detail(`${went}.`, hop);
  // A call that has only just begun is not where the time went.
  const innerMs = inner && (inner.note.tookMs ?? endedMs - (inner.hops[0]?.atMs ?? hop.atMs));
  if (inner !== undefined && (isAnswered || (innerMs ?? 0) > 0.3 * (endedMs - hop.atMs)))
    return chain(
      reached,
      say(['call', pod], `${server}: its ${called(inner)}.`, inner, last),
      explainWay(facts, inner, 'That call'),
    );
  const suspect = suspectAt(facts, pod, hop.to, endedMs);
  if (refusal !== undefined) {
    const said = sayCause(pastCauses.notPassedOn(workload, refusal.why), refusal.service, `, and ${outcome}`, last);
    return chain(reached, said, explainProxyRefusal(facts, run, refusal.service, last.atMs) ?? suspect);
  }
  const lost = isAnswered ? undefined : explainLostPeer(facts, tried, pod, hop);
  if (lost !== undefined) return chain(reached, lost);
  // A program of a user does not tell which request a call is for.
  const own = entryAt(facts.tries.ownCalls.get(hop.to) ?? [], isAnswered ? last.atMs : endedMs)?.call;
  if (own !== undefined && own.endedMs >= hop.atMs && own.endedMs < endedMs)
    return chain(
      reached,
      say(['call', pod], `${server}. Meanwhile its ${called(own)}.`, own, last),
      asSuspect(explainWay(facts, own, 'That call')),
    );
  if (!isAnswered) {
    const waited = detail(`${went}, which had not answered after ${formatRough(endedMs - hop.atMs)}.`, hop);
    return chain(waited, run && explainSlowServer(facts, pod, run, hop.atMs, endedMs), suspect);
  }
  // Only of a described workload are all calls known, with the requests that they are made for.
  const isAlone = facts.isWhole && !facts.processes.programs.has(hop.to);
  const said = sayCause(pastCauses.httpError(workload, status), pod, isAlone ? ' by itself' : '', last);
  return chain(reached, said, run && explainErrors(facts, pod, run, last.atMs), suspect);
}

/** Explains why a proxy had nowhere to send a request: its routes were edited, or its Service had no endpoint. */
function explainProxyRefusal(
  facts: RunFacts,
  proxy: ContainerRun | undefined,
  serviceKey: string | undefined,
  atMs: number,
): Explanation | undefined {
  const service = facts.objects.services.get(serviceKey ?? '');
  const isEmpty = service !== undefined && !entryAt(service.endpoints, atMs)?.value.length;
  const routes = isEmpty ? noExplanation : blameRoutes(facts, proxy, atMs);
  return leadsOn(routes) ? routes : service && explainNoEndpoints(facts, service, atMs);
}
