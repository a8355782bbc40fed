/** Decides when flows without `from` begin: once everything is ready, and the routes to it exist. */

import { hasLastingEffects } from './actions/fault-effect.ts';
import { balancingOf, hasEarlyPod, hasUnnoticedDamage, lacksEndpoints } from './cluster-lag.ts';
import { evaluateReadiness } from './readiness.ts';
import type { RunContext } from './run-context.ts';

/** How long traffic waits for proxies, in ms. The slowest known one follows its endpoints within 5 s. */
const proxiesTimeoutMs = 6000;
/** How long it waits for the program of a ready pod to listen. A slower one needs a readiness probe. */
const programsTimeoutMs = 2000;
/** On a live cluster, the story learns the states of actors a poll later than the writes to the API. */
const hostsLagMs = 300;

/**
 * Returns whether traffic still waits, although everything has become ready. It never waits through a fault or a change,
 * nor longer than a healthy cluster needs: that would hide an outage.
 */
export function isAwaitingRoutes(context: RunContext): boolean {
  const { readyAt } = context.faultPhases;
  if (readyAt === undefined) return false;
  const waitedMs = context.engine.now() - readyAt;
  const isBehind =
    (context.site !== undefined && waitedMs < hostsLagMs) ||
    (waitedMs < programsTimeoutMs && hasEarlyPod(context)) ||
    (waitedMs < proxiesTimeoutMs && lacksEndpoints(context)) ||
    waitedMs < (balancingOf(context)?.firstCheckMs ?? 0);
  return isBehind && !isDisturbed(context, readyAt);
}

function isDisturbed(context: RunContext, readyAt: number): boolean {
  const { faultPhases, changePeriods } = context;
  return (
    Math.max(faultPhases.endedAt ?? 0, changePeriods.all.at(-1)?.beganAt ?? 0) >= readyAt ||
    hasLastingEffects(context) ||
    (faultPhases.faultAt !== undefined && hasUnnoticedDamage(context)) ||
    !evaluateReadiness(context, 'all').holds
  );
}
