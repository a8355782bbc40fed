/** When a container on a hollow node is ready and when it ends, by the description of its program. Nothing is run. */

import type { ContainerProgram } from '../../../protocol/container-program.ts';
import { parseDuration } from '../../../protocol/flags.ts';
import { kwokAnnotations } from '../../../protocol/kubernetes/kwok.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import type { Container, Pod, Probe } from '../../../protocol/objects.ts';
import { commandOf, planCommand, planProcess, shellImage } from '../../programs/process-plan.ts';
import { startupWorkMs } from '../container/app/cpu.ts';
import { probeTimes } from '../pod/container-worker/probes.ts';
import { relistPeriodMs } from '../pod/relist.ts';

/** The times of a container, in ms. Infinity is never. */
export interface ContainerTimes {
  /** From its start until its startup probe passes, until it is ready, and until it exits with `exitCode`. */
  readonly startedMs: number;
  readonly readyMs: number;
  readonly exitMs: number;
  readonly exitCode: number;
  /** The time of its preStop hook, and from SIGTERM until it exits with `stopCode`. */
  readonly preStopMs: number;
  readonly termMs: number;
  readonly stopCode: number;
  /** The CPU time that it needs from its start on, besides its idle load. */
  readonly workMs: number;
  readonly ports: readonly number[];
  /** The description that applies to it. */
  readonly program: ContainerProgram;
  /** Set if only running its command or its program would tell when it exits. */
  readonly isGuessed: boolean;
}

const never = Number.POSITIVE_INFINITY;
const noProgram: ContainerProgram = {};

/** Returns the times of a container whose image has this program, and that starts `podAgeMs` after its pod. */
export function timesOf(
  spec: Container,
  config: ContainerConfig,
  image: ContainerProgram,
  podAgeMs: number,
): ContainerTimes {
  const command = commandOf(config);
  const end = command && endOf(command);
  const sleepMs = end?.afterMs;
  const { program, go } = { ...image, ...config.workload };
  const isUnread = command === undefined ? (program ?? go) !== undefined : sleepMs === undefined;
  // What is not run counts as an unknown program: a task ends soon, and anything else goes on.
  const isUnknown = isUnread && (command === undefined || shellImage.test(config.image));
  const plan = planProcess(config, isUnknown || end !== undefined ? noProgram : image);
  const { onSigterm, shutdownMs = 10, taskCpuMs } = plan.workload;
  // Below one core, a CPU limit stretches the work.
  const stretch = Math.max(1, 1000 / (config.resources.cpuLimitMilli || 1000));
  const startWorkMs = end === undefined ? startupWorkMs(plan.workload, plan.startupMs) : 0;
  const startupMs = Math.max(0, plan.startupMs - startWorkMs) + startWorkMs * stretch;
  const exitMs = sleepMs ?? Math.min(plan.endsAfterMs, startupMs + (taskCpuMs ?? never) * stretch);
  const startedMs = firstSuccessMs(spec.startupProbe, startupMs, 0, -podAgeMs);
  return {
    startedMs,
    readyMs: firstSuccessMs(spec.readinessProbe, startupMs, startedMs, startedMs + relistPeriodMs),
    exitMs,
    exitCode: end?.exitCode ?? plan.exitCode,
    preStopMs: preStopMs(spec),
    termMs: sleepMs !== undefined || onSigterm === 'ignore' ? never : onSigterm === 'exit' ? 0 : shutdownMs,
    stopCode: onSigterm === 'exit' || exitMs < never ? 143 : 0,
    workMs: startWorkMs + (taskCpuMs ?? 0),
    ports: end === undefined ? plan.ports : [],
    program: plan.workload,
    isGuessed: isUnread,
  };
}

/** Lets the container of a Job succeed when KWOK's Stage `pod-complete` would, if the pod has its annotations. */
export function withKwokEnd(times: ContainerTimes, { metadata }: Pod, random: () => number): ContainerTimes {
  const givenMs = parseDuration(metadata.annotations?.[kwokAnnotations.leastRun] ?? '');
  const mostMs = parseDuration(metadata.annotations?.[kwokAnnotations.mostRun] ?? '') ?? givenMs;
  if (mostMs === undefined) return times;
  const leastMs = Math.min(givenMs ?? 1000, mostMs);
  return { ...times, exitMs: times.readyMs + leastMs + random() * (mostMs - leastMs), exitCode: 0, isGuessed: false };
}

/** Returns how a command ends that only sleeps, exits with a code, or does both; undefined for any other. */
function endOf(command: readonly string[]): { afterMs: number; exitCode: number } | undefined {
  const [shell = '', option, script = ''] = command;
  const isScript = shell.endsWith('sh') && option === '-c';
  const exit = isScript ? /(?:^|;|&&) ?exit ([0-9]{1,3})$/.exec(script.trim()) : null;
  const exitCode = Number(exit?.[1] ?? 0) % 256;
  // As on a full node, it is seen running first.
  if (exit?.index === 0) return { afterMs: 1, exitCode };
  const plan = planCommand({}, isScript ? script.trim().slice(0, exit?.index).trim().split(' ') : command);
  return plan.isWhole ? { afterMs: plan.endsAfterMs, exitCode } : undefined;
}

function preStopMs({ lifecycle }: Container): number {
  const { sleep, exec } = lifecycle?.preStop ?? {};
  return sleep === undefined ? (endOf(exec?.command ?? [])?.afterMs ?? 0) : (sleep.seconds ?? 0) * 1000;
}

/**
 * Returns when a probe would first pass for a program that starts as described. As on a full node, it is tried at
 * `fromMs`, and then at the ticks of its period, which count from `tickMs`.
 */
function firstSuccessMs(probe: Probe | undefined, startupMs: number, fromMs: number, tickMs: number): number {
  if (probe === undefined) return fromMs;
  const { initialDelayMs, periodMs } = probeTimes(probe);
  const leastMs = Math.max(initialDelayMs, startupMs);
  const firstMs = leastMs <= fromMs ? fromMs : tickMs + Math.ceil(Math.max(0, leastMs - tickMs) / periodMs) * periodMs;
  return firstMs + ((probe.successThreshold ?? 1) - 1) * periodMs;
}
