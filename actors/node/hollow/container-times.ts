/** When a container on a hollow node is ready and when it ends, by the description of its program. Nothing is run. */

import { type ContainerProgram, programAnnotation } from '../../../protocol/container-program.ts';
import type { ContainerConfig } from '../../../protocol/messages/cri.ts';
import type { Container, Pod, Probe } from '../../../protocol/objects.ts';
import { parseProgram } from '../../../protocol/parse-program.ts';
import { commandOf, planCommand, planProcess, shellImage } from '../../programs/process-plan.ts';
import { isTask } from '../pod/container-worker/start.ts';
import type { HollowContainer } from './state.ts';

/** The times of a container, in ms. Infinity is never. */
export interface ContainerTimes {
  /** From the start of its pod to its own first start, at least. */
  readonly launchMs: number;
  /** From its start until it is ready, and until it exits with `exitCode`. */
  readonly readyMs: number;
  readonly exitMs: number;
  readonly exitCode: number;
  /** From the order to stop until it exits with `stopCode`, if nobody kills it. */
  readonly stopMs: number;
  readonly stopCode: number;
  /** Set if only running its command or its program would tell when it exits. */
  readonly isGuessed: boolean;
}

const never = Number.POSITIVE_INFINITY;

/** Returns the times of a container whose image has this program. */
export function timesOf(pod: Pod, container: HollowContainer, image: ContainerProgram): ContainerTimes {
  const config = configOf(pod, container);
  const command = commandOf(config);
  const end = command && endOf(command);
  const sleepMs = end?.afterMs;
  const { program, go, taskCpuMs } = { ...image, ...config.workload };
  const isUnread = command === undefined ? (program ?? go) !== undefined : sleepMs === undefined;
  // What is not run counts as an unknown program: a task ends soon, and anything else goes on.
  const isUnknown = isUnread && (command === undefined || shellImage.test(config.image));
  const { workload, startupMs, endsAfterMs, exitCode } = planProcess(config, isUnknown ? {} : image);
  const { launchMs = 0, onSigterm, shutdownMs = 10 } = workload;
  const termMs = sleepMs !== undefined || onSigterm === 'ignore' ? never : onSigterm === 'exit' ? 0 : shutdownMs;
  const exitMs = sleepMs ?? Math.min(endsAfterMs, startupMs + (taskCpuMs ?? never));
  const { startupProbe, readinessProbe } = container.spec;
  return {
    launchMs,
    readyMs: firstSuccessMs(readinessProbe, startupMs, firstSuccessMs(startupProbe, startupMs, 0)),
    exitMs,
    exitCode: end?.exitCode ?? exitCode,
    stopMs: preStopMs(container.spec) + termMs,
    stopCode: onSigterm === 'exit' || exitMs < never ? 143 : 0,
    isGuessed: isUnread,
  };
}

/** Returns what decides which program a container runs. */
function configOf(pod: Pod, { spec, role }: HollowContainer): ContainerConfig {
  const { name, image = '', command, args, stdin = false, tty = false } = spec;
  const text = pod.metadata.annotations?.[programAnnotation];
  const described = text === undefined ? undefined : parseProgram(text);
  const isMeant = typeof described === 'object' && role === 'main' && (described.container ?? name) === name;
  return {
    name,
    attempt: 0,
    image,
    env: {},
    ports: [],
    resources: {} as ContainerConfig['resources'],
    stdin,
    tty,
    isInit: role === 'init',
    isTask: role === 'main' && isTask(pod, spec),
    ...(command && { command }),
    ...(args && { args }),
    ...(described !== undefined && { workload: isMeant ? described : {} }),
  };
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

/** Returns when a probe would first pass for a program that starts as described. */
function firstSuccessMs(probe: Probe | undefined, startupMs: number, notBeforeMs: number): number {
  if (probe === undefined) return notBeforeMs;
  const { initialDelaySeconds = 0, periodSeconds = 10, successThreshold = 1 } = probe;
  return Math.max(initialDelaySeconds * 1000, startupMs, notBeforeMs) + (successThreshold - 1) * periodSeconds * 1000;
}
