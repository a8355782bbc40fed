/**
 * The program that the fields of a `workload` describe. It gets each request first: it calls the dependencies, uses CPU
 * time and waits. Then another program of the process answers, such as a proxy, or it does so itself.
 */

import type { ProgramDependency } from '../../../protocol/container-program.ts';
import type { CommandAnswer } from '../../../protocol/messages/container.ts';
import type { HttpClient } from '../../network/http/http-client.ts';
import { type BuiltInProcess, type CallAddress, defineBuiltIn, type ServedRequest } from '../built-in-program.ts';
import { type DependencyTarget, dependencyClientOf, nextDependency } from './dependency.ts';
import { describedStatus, respondAsDescribed } from './described-response.ts';
import { forwardRequest } from './forward.ts';
import { continueStockServer, serveStockPage, startStockServer } from './stock-server.ts';

/** A call to the dependency with this index, for a request. */
export interface DependencyCall {
  readonly asked: ServedRequest;
  readonly dependency: number;
}

/** The CPU time and the mean latency of a request, if the workload says nothing. */
export const defaultCpuMs = 1;
export const defaultLatencyMs = 5;

type WorkloadNote = ServedRequest | DependencyCall | undefined;
type WorkloadProcess = BuiltInProcess<undefined, WorkloadNote>;

export const describedWorkload = defineBuiltIn<undefined, WorkloadNote>({
  name: 'workload',
  runsIn: ({ workload }) => workload.stock !== undefined,
  onStart: startStockServer,
  onSynced: (process, note) => continueStockServer(process, note as ServedRequest | undefined),
  onRequest: (process, request) => continueFrom(process, request, 0),
  onResponse: (process, { answer }, note) => continueAfterCall(process, note as DependencyCall, answer),
  onComputed: (process, note) => answer(process, note as ServedRequest),
});

function continueFrom(process: WorkloadProcess, request: ServedRequest, from: number): void {
  const next = nextDependency(process.workload, from, request.path, request.isProbe);
  if (next < 0) doWork(process, request);
  else callDependency(process, request, next);
}

function doWork(process: WorkloadProcess, request: ServedRequest): void {
  const { workload } = process;
  if (workload.forward !== undefined) {
    forwardRequest(process, request, workload.forward);
    return;
  }
  // A user's program says itself what a request costs.
  const isFree = workload.program !== undefined;
  const { cpuMsPerRequest = isFree ? 0 : defaultCpuMs, latencyMs = isFree ? 0 : defaultLatencyMs } = workload;
  const thenMs = latencyMs === 0 ? 0 : exponential(process.random()) * latencyMs;
  if (cpuMsPerRequest + thenMs === 0) answer(process, request);
  else process.compute(cpuMsPerRequest, request, thenMs);
}

/** Described errors and replies come before a user's program. A built-in one decides itself where they apply. */
function answer(process: WorkloadProcess, request: ServedRequest): void {
  const { program, stock } = process.workload;
  const status = (program ?? stock) === undefined ? undefined : describedStatus(process, request);
  if (status !== undefined) respondAsDescribed(process, request, status);
  else if (!process.passOn(request) && !serveStockPage(process, request))
    respondAsDescribed(process, request, (program ?? stock) === undefined ? undefined : 200);
}

function callDependency(process: WorkloadProcess, asked: ServedRequest, dependency: number): void {
  const { host, port, tls } = process.plan.targets[dependency] as DependencyTarget;
  const described = dependencyAt(process, dependency);
  const { client, timeoutMs } = dependencyClientOf(described);
  const target: CallAddress = { host, port, method: 'GET', path: asked.path, timeoutMs };
  if (tls !== undefined) target.tls = tls;
  if (described.host !== undefined) target.hostHeader = described.host;
  if (client.backsOff || client.deadlineMs !== undefined) setDeadline(process, target, client, asked);
  const note = { asked, dependency };
  // A client that backs off, or has no free port, fails at once.
  const result = process.startCall(target, note, client, asked);
  if (result !== undefined) continueAfterCall(process, note, result.answer);
}

/** Gives a call its own deadline, or with gRPC that of the request if it is earlier. */
function setDeadline(process: WorkloadProcess, target: CallAddress, client: HttpClient, asked: ServedRequest): void {
  const never = Number.POSITIVE_INFINITY;
  const { payload } = asked.packet;
  const passedMs = client.backsOff && payload.kind === 'request' ? payload.timeoutMs : undefined;
  const deadlineMs = Math.min(process.monotonic() + (client.deadlineMs ?? never), asked.since + (passedMs ?? never));
  if (deadlineMs < never) target.deadlineMs = deadlineMs;
}

function dependencyAt({ workload }: WorkloadProcess, index: number): ProgramDependency {
  return workload.dependencies?.[index] as ProgramDependency;
}

/** Continues a request after a call to a dependency: next call, work, or an error response. */
function continueAfterCall(
  process: WorkloadProcess,
  { asked, dependency }: DependencyCall,
  { isGood, failure, status }: CommandAnswer,
): void {
  const { target, required } = dependencyAt(process, dependency);
  if (!isGood)
    process.log(
      `error: GET ${target}: ${status === undefined ? describeFailure(failure) : `status ${status}`}`,
      'stderr',
    );
  if (isGood || required === false) continueFrom(process, asked, dependency + 1);
  else respondAsDescribed(process, asked, 502);
}

function describeFailure(failure: CommandAnswer['failure']): string {
  if (failure === 'unknown-name') return 'no such host';
  if (failure === 'refused') return 'connection refused';
  if (failure === 'no-port') return 'cannot assign requested address';
  return failure === 'unreachable' ? 'no route to host' : 'timeout';
}

/**
 * Returns the value of the exponential distribution (mean 1) for a random number in [0, 1). It uses basic arithmetic, so
 * that all machines get the same result.
 */
export function exponential(unit: number): number {
  // -ln(1 - unit): halvings bring 1 - unit into (1/2, 1]. There ln x is twice the area tangent of (x - 1) / (x + 1).
  let x = 1 - unit;
  let halvings = 0;
  while (x < 0.5) {
    x *= 2;
    halvings++;
  }
  const y = (x - 1) / (x + 1);
  const y2 = y * y;
  let sum = 0;
  for (let power = 31; power >= 1; power -= 2) sum = sum * y2 + 1 / power;
  return halvings * Math.LN2 - 2 * y * sum;
}
