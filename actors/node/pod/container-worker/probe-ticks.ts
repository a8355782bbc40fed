/** The times at which a container's probes run. They are ticks of a probe's period, as in the kubelet's prober. */

import type { Self } from '../../../../protocol/actor.ts';
import type { Repetition } from '../../../../protocol/fast-forward.ts';
import { awaitsRelist, relistPeriodMs } from '../relist.ts';
import { packetOf } from './probe-handlers.ts';
import { type ProbeKind, probeOf, probeTimes } from './probes.ts';
import { type ContainerWorkerSelf, type ContainerWorkerState, specOf } from './state.ts';

type ProbeParams = { kind: ProbeKind };

/** A timer can be early by this part of a period because of rounding. */
const tolerance = 1e-6;

/**
 * Starts the ticks of a probe. They count from the time at which the kubelet began to probe the pod, before any
 * container ran. A kubelet that has started recently waits for a random part of the period first. The readiness probe
 * is triggered when its container starts, and its ticks count from there.
 */
export function startTicks(self: ContainerWorkerSelf, _event: unknown, { kind }: ProbeParams): void {
  const { state } = self;
  const { periodMs } = probeTimes(probeOf(specOf(state), kind));
  const isNewKubelet = periodMs > (state.input.kubeletMs ?? Number.POSITIVE_INFINITY);
  state.ticks[kind] ??= state.probedSince + (isNewKubelet ? self.random() * periodMs : 0);
  if (kind !== 'readiness') return;
  const now = self.monotonic();
  if (state.ticks[kind] > now) return;
  state.ticks[kind] = now;
  if (!awaitsRelist(state.input.place)) return;
  // The probe's first result causes another sync after the next list, which triggers it again.
  state.triggeredMs = now;
  state.ticks[kind] += relistPeriodMs;
}

/** Returns the ms until the first tick at which the initial delay is over. The ticks before it are passed over. */
export function firstTickLeftMs(self: ContainerWorkerSelf, kind: ProbeKind): number {
  const { state } = self;
  const { periodMs, initialDelayMs } = probeTimes(probeOf(specOf(state), kind));
  const now = self.monotonic();
  const since = state.ticks[kind] ?? now;
  // The kubelet reads the start from the pod's status, which has whole seconds.
  const startedMs = state.startedMs - ((state.probed?.startedAt ?? 0) % 1000);
  if (kind === 'readiness' && state.triggeredMs === now && startedMs + initialDelayMs <= now) return 0;
  const earliest = Math.max(now, since, startedMs + initialDelayMs);
  return Math.max(0, since + Math.ceil((earliest - since) / periodMs - tolerance) * periodMs - now);
}

/** Returns the ms until the tick after a probe. If it has passed while the probe ran, the next probe runs at once. */
export function nextTickLeftMs(self: ContainerWorkerSelf, kind: ProbeKind): number {
  const { state } = self;
  const { periodMs } = probeTimes(probeOf(specOf(state), kind));
  const now = self.monotonic();
  const since = state.ticks[kind] ?? now;
  const triedAt = state.probes[kind]?.triedAt ?? now;
  const tick = Math.floor((triedAt - since) / periodMs + tolerance);
  return Math.max(0, since + (tick + 1) * periodMs - now);
}

/** Returns what the next ticks of a probe would ask, if one more success changes nothing. Commands always run. */
export function findRepetition(self: Self<ContainerWorkerState>, kind: ProbeKind): Repetition | undefined {
  const { state, address } = self;
  const { verdict, outcome, call } = state.probes[kind] ?? {};
  if (verdict !== 'passed' || !outcome?.ok || outcome.warning !== undefined) return undefined;
  if (call === undefined || call.redirects !== undefined) return undefined;
  const { periodMs, timeoutMs } = probeTimes(probeOf(specOf(state), kind));
  const { network, nodeIP } = state.input.place;
  const message = { type: 'packet.forward', body: packetOf(call, '', address, nodeIP, 0) };
  return { everyMs: periodMs, asks: { to: network, message, withinMs: timeoutMs } };
}

/** The kubelet takes containers for its own that started up to 10 s before it (`kubeletRestartGracePeriod`). */
const restartGraceMs = 10_000;

/**
 * Returns whether a container that an earlier kubelet started stays ready until its probes say otherwise. Without a
 * readiness probe it does. With one, it does if its pod was ready.
 */
export function staysReady({ state }: ContainerWorkerSelf): boolean {
  const { input, probedSince, startedMs } = state;
  if (specOf(state).readinessProbe === undefined) return input.shown?.ready === true;
  const wasReady = input.pod.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True');
  if (wasReady !== true || input.kubeletMs === undefined) return wasReady === true;
  return startedMs < probedSince - input.kubeletMs - restartGraceMs;
}
