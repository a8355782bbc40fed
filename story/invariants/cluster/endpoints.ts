/**
 * Checks that Services lead only to ready pods. Other addresses may remain until all watches have delivered the change.
 */

import { isReady } from '../../../protocol/kubernetes/conditions.ts';
import { isEndpointReady, serviceKeyOf } from '../../../protocol/kubernetes/kinds/discovery/endpoint-slice.ts';
import { controllerOf, keyOf } from '../../../protocol/kubernetes/meta.ts';
import { memoizeByObject } from '../../../protocol/memoize.ts';
import { addToSet } from '../../../protocol/multimap.ts';
import type { Endpoint, EndpointSlice, Pod, Service } from '../../../protocol/objects.ts';
import type { Invariant } from './invariant.ts';
import { controllerManagerLease } from './leader-leases.ts';
import { watchDelayMaxMs } from './recent-values.ts';

const resource = 'endpointslices.discovery.k8s.io';

export const endpoints: Invariant = {
  name: 'endpoints hold only ready pods that match',
  checks: 'an address that stays wrong for a minute while the controller manager is working',
  watch: ({ objects, leaderLeases, forbiddenWrites, now, keep }, { checked, violated }) => {
    const wrongAddresses = keep(new LastingConditions());
    /** The slices that have a pod as ready, by the pod's key, and the slices of each Service. */
    const slicesOfPod = keep(new Map<string, Set<string>>());
    const slicesOfService = keep(new Map<string, Set<string>>());

    const sliceOf = (key: string) => objects.of<EndpointSlice>(resource).get(key);

    function checkAddress(pod: string, key: string): void {
      const slice = sliceOf(key);
      const endpoint = readyEndpoints(slice).get(pod);
      const serviceKey = (slice && serviceKeyOf(slice)) ?? '';
      const service = objects.of<Service>('services').get(serviceKey);
      const fault = endpoint && service && faultOf(endpoint, objects.of<Pod>('pods').get(pod), service);
      wrongAddresses.set(
        `${key} ${pod}`,
        fault && `endpoints ${serviceKey} contain ${endpoint.addresses[0]} of pod ${pod}, which ${fault}`,
        now(),
      );
    }

    function compare(key: string, is: EndpointSlice | undefined, was: EndpointSlice | undefined): void {
      const now = readyEndpoints(is);
      const before = readyEndpoints(was);
      if (was !== undefined) slicesOfService.get(serviceKeyOf(was) ?? '')?.delete(key);
      if (is !== undefined) addToSet(slicesOfService, serviceKeyOf(is) ?? '', key);
      for (const pod of before.keys()) if (!now.has(pod)) slicesOfPod.get(pod)?.delete(key);
      for (const pod of now.keys()) addToSet(slicesOfPod, pod, key);
      for (const pod of new Set([...before.keys(), ...now.keys()])) checkAddress(pod, key);
    }

    return {
      wrote: (write) => {
        const { key, now, before } = write;
        if (write.resource === 'pods') for (const one of slicesOfPod.get(key) ?? []) checkAddress(key, one);
        else if (write.resource === resource)
          compare(key, now as EndpointSlice | undefined, before as EndpointSlice | undefined);
        else if (write.resource === 'services') {
          for (const slice of slicesOfService.get(key) ?? []) {
            for (const pod of readyEndpoints(sliceOf(slice)).keys()) checkAddress(pod, slice);
          }
        } else return;
        checked();
      },
      passed: () => {
        const isForbidden = (problem: string) => {
          const slice = sliceOf(problem.split(' ', 1)[0] ?? '');
          return slice !== undefined && forbiddenWrites.isHindered(controllerOf(slice)?.uid);
        };
        wrongAddresses.restart(isForbidden, now());
        // The controller must have worked without interruption for as long.
        const steadySince = leaderLeases.steadySince(controllerManagerLease, now());
        if (now() - steadySince > watchDelayMaxMs)
          for (const what of wrongAddresses.takeOlder(now() - watchDelayMaxMs)) violated(what);
      },
    };
  },
};

/** Returns the endpoints that receive requests, by the key of their pod. It is cached, since many pods can share one. */
const readyEndpointsOf = memoizeByObject(({ endpoints = [] }: EndpointSlice) => {
  const found = new Map<string, Endpoint>();
  for (const one of endpoints) {
    const { targetRef } = one;
    if (targetRef?.kind === 'Pod' && isEndpointReady(one))
      found.set(keyOf(targetRef.namespace, targetRef.name ?? ''), one);
  }
  return found;
});

const noEndpoints: ReadonlyMap<string, Endpoint> = new Map();

function readyEndpoints(slice: EndpointSlice | undefined): ReadonlyMap<string, Endpoint> {
  return slice === undefined ? noEndpoints : readyEndpointsOf(slice);
}

/** Returns why a pod should not be among a Service's endpoints; undefined where it should. */
function faultOf(endpoint: Endpoint, pod: Pod | undefined, { spec }: Service): string | undefined {
  if (pod === undefined || pod.metadata.uid !== endpoint.targetRef?.uid) return 'is gone';
  const { labels = {} } = pod.metadata;
  if (Object.entries(spec.selector ?? {}).some(([name, value]) => labels[name] !== value)) return 'does not match';
  if (pod.status?.podIP !== endpoint.addresses[0]) return `has the address ${pod.status?.podIP ?? 'none'}`;
  return isReady(pod) || spec.publishNotReadyAddresses === true ? undefined : 'is not ready';
}

/** Keeps the time since which each problem exists. */
class LastingConditions {
  private readonly since = new Map<string, { atMs: number; what: string }>();

  /** Records the description of a problem, or undefined where there is none. */
  set(key: string, what: string | undefined, atMs: number): void {
    if (what === undefined) this.since.delete(key);
    else this.since.set(key, { atMs: this.since.get(key)?.atMs ?? atMs, what });
  }

  /** Restarts the time of the problems that nobody can solve now. */
  restart(isExcused: (key: string) => boolean, atMs: number): void {
    for (const [key, { what }] of this.since) if (isExcused(key)) this.since.set(key, { atMs, what });
  }

  /** Returns the problems that began before a time, and removes them, so that each is reported once. */
  takeOlder(thanMs: number): string[] {
    const older: string[] = [];
    for (const [key, { atMs, what }] of this.since) {
      if (atMs >= thanMs) continue;
      older.push(what);
      this.since.delete(key);
    }
    return older;
  }
}
