/** Probes of a container: their times, their thresholds and their results. */

import type { Container, Probe } from '../../../../protocol/objects.ts';

/** The kinds of probes: whether a container has started, is alive, and is ready for traffic. */
export type ProbeKind = 'startup' | 'liveness' | 'readiness';

/** A series of equal outcomes in a row. */
export interface ProbeRun {
  ok: boolean;
  length: number;
}

/** The outcome of one attempt. If the probe itself could not be run, that says nothing about the container. */
export type ProbeOutcome = { ok: true; warning?: string } | { ok: false; message: string; isError?: true };

/** The result of a series of outcomes. It is `undecided` until a threshold is reached. */
export type ProbeResult = 'passed' | 'failed' | 'undecided';

/** Returns the probe of a kind, if the container has one. */
export function probeOf(container: Container, kind: ProbeKind): Probe | undefined {
  return kind === 'startup'
    ? container.startupProbe
    : kind === 'liveness'
      ? container.livenessProbe
      : container.readinessProbe;
}

/** Returns a probe's times in ms. By default it has no initial delay, runs every 10 s and times out after 1 s. */
export function probeTimes(probe: Probe | undefined): { initialDelayMs: number; periodMs: number; timeoutMs: number } {
  return {
    initialDelayMs: (probe?.initialDelaySeconds ?? 0) * 1000,
    periodMs: (probe?.periodSeconds || 10) * 1000,
    timeoutMs: (probe?.timeoutSeconds || 1) * 1000,
  };
}

/** Adds an outcome to the series, or starts a new series. */
export function addOutcome(run: ProbeRun | undefined, ok: boolean): ProbeRun {
  return run?.ok === ok ? { ok, length: run.length + 1 } : { ok, length: 1 };
}

/** Returns the result of a series. By default 1 success or 3 failures decide. */
export function probeResultOf(probe: Probe, run: ProbeRun): ProbeResult {
  const threshold = run.ok ? probe.successThreshold || 1 : probe.failureThreshold || 3;
  if (run.length < threshold) return 'undecided';
  return run.ok ? 'passed' : 'failed';
}

/** Returns a probe's name as in events: `Readiness probe failed: ...`. */
export function probeTitle(kind: ProbeKind): string {
  return `${kind.charAt(0).toUpperCase()}${kind.slice(1)} probe`;
}
