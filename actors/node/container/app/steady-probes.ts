/** The probes that a container is certain to pass, which a run with `fastForward` leaves out. */

import type { Question, SteadyAnswer } from '../../../../protocol/fast-forward.ts';
import type { PacketForward } from '../../../../protocol/messages/network.ts';
import { nextDependency } from '../../../programs/workload/dependency.ts';
import { defaultCpuMs, defaultLatencyMs } from '../../../programs/workload/described-workload.ts';
import { usesVolumes } from '../../../programs/workload/stock-server.ts';
import { type Kernel, runningWith } from './kernel.ts';
import { isForThisProcess } from './serve-requests.ts';

const never = Number.POSITIVE_INFINITY;
/** One response in 72 billion takes this many times the mean latency. */
const latencyMargin = 25;
/** A job that a CPU limit stops waits for the next period. */
const quotaPeriodMs = 100;

/**
 * Returns for how long a probe that has passed goes on passing, unless something happens to the container. Undefined if
 * the answer depends on chance, on other actors, or on a program's code.
 */
export function findSteadyAnswer(kernel: Kernel, question: Question, chartState: unknown): SteadyAnswer | undefined {
  const { self } = kernel;
  const { plan, input, active, accepted, failing, startedMs, written, fileChanges } = self.state;
  const packet = (question.message as PacketForward).body;
  const { payload } = packet;
  const isServing = (chartState as { alive?: { program: { running?: string } } }).alive?.program.running === 'serving';
  if (!isServing || plan === undefined || payload.kind !== 'request' || !isForThisProcess(self, packet))
    return undefined;
  // A program that reads bytes sees even a connection without a request.
  if (self.state.listeners?.get(packet.dst.port)?.protocol === 'tcp') return undefined;
  if (payload.method === 'CONNECT') return { forMs: never, workMs: 0 };

  const { workload } = plan;
  const { path } = payload;
  const isDescribed = (workload.program ?? workload.forward) === undefined && !runningWith(kernel, 'onRequest').length;
  if (!isDescribed || nextDependency(workload, 0, path, true) >= 0 || workload.memoryBytesPerRequest) return undefined;
  if (
    workload.stock !== undefined &&
    ((written ?? fileChanges) !== undefined || usesVolumes({ input, workload }, path))
  )
    return undefined;
  const { concurrency = never, connections, cpuMsPerRequest = defaultCpuMs, latencyMs = defaultLatencyMs } = workload;
  if (active >= concurrency || (accepted?.open.size ?? 0) >= (connections?.max ?? never)) return undefined;

  // The engine sees to it that half a core is free, and that no limit stops anybody.
  const { cpuLimitMilli } = input.config.resources;
  if (cpuMsPerRequest > ((cpuLimitMilli ?? never) / 1000) * quotaPeriodMs) return undefined;
  const longestMs = 2 * cpuMsPerRequest + latencyMargin * latencyMs + (cpuLimitMilli === undefined ? 0 : quotaPeriodMs);
  if (longestMs >= question.withinMs) return undefined;

  const now = self.monotonic();
  if (failing?.some(({ match, untilMs }) => now < untilMs && path.includes(match))) return undefined;
  let forMs = never;
  for (const { match, fromMs = 0, untilMs = never } of workload.failProbes ?? [])
    if (path.includes(match) && now < startedMs + untilMs)
      forMs = Math.min(forMs, startedMs + fromMs - now - longestMs);
  return { forMs, workMs: cpuMsPerRequest };
}
