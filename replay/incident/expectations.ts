/** Derives the expectations of an imported story: what held before the incident, and no longer did after it began. */

import { workloadOf } from '../../protocol/kubernetes/kinds/core/pod/pod-facts.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { Claim, Expectation } from '../../story/format/condition.ts';
import type { Story } from '../../story/format/story.ts';
import { type FlowCourse, fewestOf, type RunCourse, type Series, valueAt } from './course.ts';
import type { Incident } from './incident.ts';

/** The most workloads that get a claim each. */
const claimsMax = 5;
/** A request that was sent this many ms before a fault can still fail by it. */
const pendingMs = 3_000;
/** Labels that tell the pods of one workload apart. */
const ownLabels = /(^|\/)(pod-template-(hash|generation)|controller-revision-hash|pod-name|pod-index)$/;

/**
 * Returns only the harm that is closest to users: failed requests, or else pods that were not ready or restarted, or else
 * nodes that were not Ready. Any fault of a node does the last, and the shrinker would keep a harmless one for it.
 */
export function expectationsOf(
  incident: Incident,
  course: RunCourse,
  faultMs: number,
): Pick<Story, 'always' | 'expect'> {
  const flows = [...course.flows].filter(([, flow]) => flow?.requests !== 0);
  const expect = flows.map(([name, flow]) => trafficExpectation(name, flow, faultMs));
  if (flows.some(([, flow]) => (flow?.failed ?? 0) > allowedFailures(flow, faultMs))) return { expect };
  if ([...course.workloads.values()].some(({ restarts }) => restarts > 0))
    expect.push({ say: 'no container restarts', pods: { restarts: '> 0', count: 0 } });
  const workloads = workloadClaims(incident, course, faultMs);
  const nodes = [...course.nodes].filter(([, series]) => series.some(([atMs, isDown]) => atMs >= 0 && isDown === 1));
  const ofNodes = { say: 'the nodes stay Ready', ready: nodes.map(([name]) => `node/${name}`) };
  const always = workloads.length === 0 && expect.length === flows.length && nodes.length > 0 ? [ofNodes] : workloads;
  return { ...(always.length > 0 && { always }), ...(expect.length > 0 && { expect }) };
}

function trafficExpectation(of: string, flow: FlowCourse | undefined, faultMs: number): Expectation {
  const allowed = allowedFailures(flow, faultMs);
  if (allowed === 0) return { say: `no request of ${of} fails`, traffic: { of, failed: 0 } };
  return { say: `at most ${allowed} requests of ${of} fail`, traffic: { of, failed: `<= ${allowed}` } };
}

/** Allows twice as many failures as there were before the first fault, since their number is random. */
function allowedFailures(flow: FlowCourse | undefined, faultMs: number): number {
  if (faultMs === Number.POSITIVE_INFINITY) return 0;
  const before = (flow?.failures ?? []).reduce(
    (sum, [atMs, failed]) => sum + (atMs < faultMs - pendingMs ? failed : 0),
    0,
  );
  return before === 0 ? 0 : 2 * before + 5;
}

/** Returns claims for the workloads that had fewer ready pods in the incident than ever before it. */
function workloadClaims({ changes }: Incident, { workloads }: RunCourse, faultMs: number): Claim[] {
  const hasFault = faultMs < Number.POSITIVE_INFINITY;
  const pods = new Map<string, KubernetesObject>();
  const written = new Set<string>();
  for (const { atMs, object, before, writer } of changes) {
    const either = (object ?? before) as KubernetesObject;
    const { namespace, name } = either.metadata;
    const workload = either.kind === 'Pod' ? workloadOf(either) : `${namespace}/${either.kind.toLowerCase()}/${name}`;
    if (either.kind === 'Pod' && !pods.has(workload)) pods.set(workload, either);
    if (writer === 'client' && atMs >= faultMs) written.add(workload);
  }
  const claims = [...workloads].flatMap(([name, { ready }]): Claim[] => {
    const fromMs = hasFault ? Math.max(0, faultMs) : 0;
    const count = hasFault ? Math.min(valueAt(ready, fromMs), fewestOf(ready, 0, fromMs)) : peakBeforeDrop(ready);
    // The pods of a Job finish, and a client may have scaled or replaced the others.
    if (/^[^/]*\/job\//.test(name) || written.has(name) || fewestOf(ready, fromMs) >= count) return [];
    const labels = Object.entries(pods.get(name)?.metadata.labels ?? {}).filter(([key]) => !ownLabels.test(key));
    const say = `${name.replace(/^default\//, '')} keeps ${count} ready ${count === 1 ? 'pod' : 'pods'}`;
    if (labels.length === 0) return [{ say, ready: name }];
    return [
      { say, pods: { matching: labels.map((label) => label.join('=')).join(','), ready: true, count: `>= ${count}` } },
    ];
  });
  return claims.slice(0, claimsMax);
}

function peakBeforeDrop(ready: Series): number {
  return ready.find(([, count], i) => (ready[i + 1]?.[0] ?? -1) >= 0 && (ready[i + 1]?.[1] ?? count) < count)?.[1] ?? 0;
}
