/** The invariants that are checked in every run by default. */

import { boundOnce } from './bound-once.ts';
import { cacheConsistency } from './cache-consistency.ts';
import { caughtExceptions } from './caught-exceptions.ts';
import { clientHistory, clientsServed, clientsTested, ruleKept, serviceKept } from './clients.ts';
import { assertionsHold } from './crashes.ts';
import { durableWrites } from './durable-writes.ts';
import { endedPods } from './ended-pods.ts';
import { endpoints } from './endpoints.ts';
import type { Invariant } from './invariant.ts';
import { controllersDone } from './liveness/controllers-done.ts';
import type { LivenessProperty } from './liveness/liveness-property.ts';
import { nodesReady } from './liveness/nodes-ready.ts';
import { podsRun } from './liveness/pods-run.ts';
import { servicesWhole } from './liveness/services-whole.ts';
import { namespaces } from './namespaces.ts';
import { nodeCapacity } from './node-capacity.ts';
import { pauseOutlives } from './pause-outlives.ts';
import { podRunsOnce } from './pod-runs-once.ts';
import { replacedVersions } from './replaced-versions.ts';
import { replicas } from './replicas.ts';
import { singleLeader } from './single-leader.ts';
import { surge } from './surge.ts';
import { uniquePodAddress } from './unique-pod-address.ts';
import { uniquePodName } from './unique-pod-name.ts';
import { watchDelivery } from './watches.ts';

/** All safety invariants, as docs/reference/invariants.md lists them. */
export const safetyInvariants: readonly Invariant[] = [
  podRunsOnce,
  uniquePodName,
  boundOnce,
  nodeCapacity,
  replicas,
  surge,
  endpoints,
  uniquePodAddress,
  pauseOutlives,
  endedPods,
  singleLeader,
  watchDelivery,
  cacheConsistency,
  durableWrites,
  replacedVersions,
  namespaces,
  caughtExceptions,
  assertionsHold,
];

/** What every healed cluster must reach at the end of a story, as docs/reference/invariants.md lists it. */
export const livenessProperties: readonly LivenessProperty[] = [nodesReady, controllersDone, podsRun, servicesWhole];

/** What holds for the clients of an adapter. A run without such clients does not test these. */
export const clientInvariants: readonly Invariant[] = [
  clientHistory,
  ruleKept,
  serviceKept,
  clientsServed,
  clientsTested,
];
