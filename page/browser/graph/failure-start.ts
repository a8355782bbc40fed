/** The last Service that failing calls reach, and what is seen there. The cause may lie elsewhere: only `why` names it. */

import type { Cause } from '../../../protocol/reasons/cause.ts';
import { detailed, presentCauses } from '../../../protocol/reasons/cause-words.ts';
import type { RequestCount, ShownPod } from '../../snapshot/cluster-change.ts';
import { failsOn, sumRecent } from '../headline/failing-requests.ts';
import { type DescribedCluster, shortReason } from '../headline/unready-pods.ts';
import { formatDuration } from '../words.ts';
import type { CallState } from './graph-elements.ts';
import type { Link } from './graph-layers.ts';

/** A call at a moment, with its requests of the last minute. */
export interface CallFacts extends Link {
  readonly state: CallState;
  readonly counts: readonly RequestCount[];
}

/** A Service whose failures no call of its own explains. */
export interface FailureStart extends Cause {
  readonly id: string;
  /** Whether the calls fail on their way, so that its pods are not to blame. */
  readonly isUnreached?: true;
}

interface ServiceFacts {
  readonly calls: readonly CallFacts[];
  readonly pods: readonly ShownPod[];
  readonly cluster: DescribedCluster;
  readonly atMs: number;
  nameOf(id: string): string;
}

/** A call without an answer counts as failed after 5 s, so its caller's failures may show this much earlier, in ms. */
const delayMs = 7_000;
/** After this time without a request, in ms, callers may be backing off. */
const silenceMs = 3_000;
/** A call that takes this long may be what makes its caller too slow, in ms. */
const slowMs = 200;
/** The share of the failed calls that must have been lost on their way. */
const unreachedShare = 0.8;

/** Returns whether no pod of a Service is ready and really runs. One without a selector needs no pods. */
export function isDown(id: string, pods: readonly ShownPod[], { reasons }: DescribedCluster): boolean {
  return pods.length === 0
    ? reasons.has(`Service ${id}`)
    : !pods.some(({ health, runs }) => health === 'ready' && runs);
}

/** Explains a Service whose requests fail. Returns undefined if it only passes on the failures of its own calls. */
export function explainFailure(id: string, facts: ServiceFacts): FailureStart | undefined {
  const { calls, cluster, atMs, nameOf } = facts;
  const fault = faultOf(id, facts);
  if (fault !== undefined) return { id, ...fault };
  const outgoing = calls.filter(({ from }) => from === id);
  if (outgoing.some(({ state }) => state === 'failing')) return undefined;
  const incoming = calls.flatMap((call) => (call.to === id ? call.counts : []));
  const unresolved = incoming.map((count) => ({ ...count, failed: count.unresolved ?? 0 }));
  if (sumRecent(unresolved, atMs).failed > 0) return { id, isUnreached: true, ...presentCauses.unresolved(nameOf(id)) };
  const dead = [...cluster.nodes.values()].find(
    ({ name, power }) => power === 'no power' && failsOn(name, new Map([[id, incoming]]), atMs),
  );
  if (dead !== undefined) return { id, ...detailed(presentCauses.nodeDown(dead.name), ', and still gets requests') };
  const unreached = incoming.map((count) => ({ ...count, failed: count.unreached ?? 0 }));
  if (facts.pods.length > 0 && sumRecent(unreached, atMs).failed > unreachedShare * sumRecent(incoming, atMs).failed)
    return { id, isUnreached: true, code: 'route', text: 'It has ready pods, but these calls do not arrive in time' };
  const msOf = ({ counts }: CallFacts) =>
    Math.max(0, ...counts.flatMap((count) => (count.atMs >= atMs - 2 * delayMs ? count.p99Ms : [])));
  const [slowest] = outgoing.toSorted((a, b) => msOf(b) - msOf(a));
  const why = facts.pods.length === 0 ? 'Requests to it fail' : 'Requests fail although it has ready pods';
  if (slowest !== undefined && msOf(slowest) >= slowMs) {
    const slow = `its calls to ${nameOf(slowest.to)} take up to ${formatDuration(msOf(slowest))}`;
    return { id, code: 'call', text: `${why}; ${slow}` };
  }
  const failedMs = incoming.flatMap((count) => (count.failed > 0 ? count.atMs : []));
  const answeredMs = incoming.flatMap((count) => (count.failed === 0 ? count.atMs : []));
  const hasFailedCall = outgoing.some(({ counts }) => sumRecent(counts, atMs - delayMs).failed > 0);
  if (Math.max(...answeredMs) > Math.max(...failedMs) + 1000 || hasFailedCall)
    return { id, code: 'call', text: 'Some requests failed in the last 10 seconds' };
  if (Math.max(...failedMs) < atMs - silenceMs)
    return { id, code: 'client', text: 'Its last requests failed, and its callers have sent none since' };
  const told = incoming.findLast((count) => count.cause && count.atMs >= atMs - delayMs)?.cause;
  return { id, ...(told ?? { code: 'call', text: why }) };
}

/** Says what is wrong with the pods of a Service; undefined where nothing is. */
function faultOf(id: string, { pods, cluster }: ServiceFacts): Cause | undefined {
  const deathOf = ({ node }: ShownPod) =>
    cluster.nodes.get(node)?.power === 'no power' ? presentCauses.nodeDown(node) : undefined;
  const stopped = pods.find(({ health, runs }) => health === 'ready' && !runs);
  if (stopped !== undefined) {
    const death = deathOf(stopped);
    const stale = presentCauses.staleEndpoint(stopped.name);
    return death ? detailed(death, `, but ${stale.text}`) : detailed(stale, ', although it is not running');
  }
  if (!isDown(id, pods, cluster)) return undefined;
  const pod = pods.find(({ health }) => health !== 'ending') ?? pods[0];
  const reason = pod ? (deathOf(pod) ?? cluster.reasons.get(`pod/${pod.id}`)) : cluster.reasons.get(`Service ${id}`);
  return detailed(
    presentCauses.noEndpoints('It'),
    reason ? ` (${pod ? `${pod.name}: ` : ''}${shortReason(reason.text)})` : '',
  );
}
