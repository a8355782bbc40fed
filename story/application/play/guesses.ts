/** What is guessed about programs, kindly and harshly: how long they take to start, and how they call each other. */

import { findImage } from '../../../actors/outside/registry/catalogue.ts';
import type { ClientSettings } from '../../../protocol/client-settings.ts';
import type { Container, Probe } from '../../../protocol/objects.ts';
import type { Guesses, ServiceCall } from '../application.ts';
import type { DeployedWorkload } from './workloads.ts';

/** The starts of unknown programs, in ms. */
const guessedStartsMs = { kind: { other: 1000, java: 5000 }, harsh: { other: 10_000, java: 30_000 } } as const;
/** The harsh guess for an image of the catalogue is this many times its usual start. */
const slowStartFactor = 3;

/** From a pod's creation to its start, in ms: on an idle node that has the image, and on one that must pull it. */
const guessedLaunchMs = { kind: 1000, harsh: 10_000 } as const;

/** Returns the ms from the creation of a pod until its container starts. */
export function launchMsOf({ launchMs }: DeployedWorkload, guesses: Guesses): number {
  return launchMs ?? guessedLaunchMs[guesses];
}

/** Returns the ms until a program listens, without regard to its probes. */
export function unlimitedStartMs({ startupMs, isJava, main }: DeployedWorkload, guesses: Guesses): number {
  if (startupMs !== undefined) return startupMs;
  const usualMs = findImage([], main.image ?? '').workload?.startupMs || undefined;
  if (usualMs !== undefined) return guesses === 'kind' ? usualMs : usualMs * slowStartFactor;
  return guessedStartsMs[guesses][isJava ? 'java' : 'other'];
}

/** Returns the ms until a program listens. A guess stays within what the probes allow, since the application does run. */
export function startMsOf(workload: DeployedWorkload, guesses: Guesses): number {
  const allowedMs = Math.max(0, allowedStartMs(workload.main) - 500);
  return (
    workload.startupMs ?? Math.min(unlimitedStartMs(workload, guesses), allowedMs, workload.startupMsMax ?? allowedMs)
  );
}

/** Returns the longest start that a container's probes are sure to allow, in ms; Infinity if none of them kills it. */
export function allowedStartMs({ startupProbe, livenessProbe }: Container): number {
  const probe = startupProbe ?? livenessProbe;
  if (probe === undefined || isTrivial(probe)) return Number.POSITIVE_INFINITY;
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = probe;
  return (initialDelaySeconds + periodSeconds * (failureThreshold - 1)) * 1000;
}

/** Commands that succeed whether the program listens or not. */
const trivialCommand = /^(?:\S*\/)?(?:true|exit|echo|ls|pgrep|pidof|ps)(?: |$)/;

/** Returns whether a probe succeeds as soon as its container runs. */
export function isTrivial({ exec }: Probe): boolean {
  const words = exec?.command ?? [];
  const line = (words[1] === '-c' ? words.slice(2) : words).join(' ').trim();
  return trivialCommand.test(line) && !/[|&;\n]/.test(line);
}

/** Returns whether a workload's pods are ready before their program listens. */
export function lacksReadiness({ main: { readinessProbe, startupProbe } }: DeployedWorkload): boolean {
  return [readinessProbe, startupProbe].every((probe) => probe === undefined || isTrivial(probe));
}

/** Returns the client of a call: what is known about it, and guesses for the rest. */
export function clientOfCall({ protocol, client }: ServiceCall, guesses: Guesses): ClientSettings {
  const isKind = guesses === 'kind';
  const tries = isKind ? { timeout: '1s', retries: 2 } : { timeout: '5s', retries: 0 };
  if (protocol === 'grpc') {
    const pings = isKind && { keepalive: '10s', keepaliveWithoutCalls: true };
    return { like: 'grpc', ...tries, ...pings, ...client };
  }
  // A client without a pool of connections meets every stale route. Those of databases have a pool.
  return { like: isKind || protocol === 'tcp' ? 'go' : 'python-requests', ...tries, ...client };
}
