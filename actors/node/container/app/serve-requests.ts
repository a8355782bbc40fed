/** The kernel's part of a request: the connection, the queue, the way to the programs, and the response. */

import { textOf } from '../../../../protocol/files/pages.ts';
import type { Packet, PacketForward, Payload } from '../../../../protocol/messages/network.ts';
import { answerFromOutside } from '../../../network/resolver/outside-names.ts';
import type { ServedRequest } from '../../../programs/built-in-program.ts';
import { answerLogin } from '../../../programs/workload/logins.ts';
import { answerBytes } from '../../../programs/workload/raw-replies.ts';
import { answerLookup, answerTo, isLoopback, lookupOf, refuseLookup, replyTo } from '../../network/packet.ts';
import { admit, isEarlyPing, noteAnswered, setHung } from './accepted-connections.ts';
import { stopRequests } from './cpu.ts';
import { readContainerFile } from './files.ts';
import { type Kernel, runningWith, tellRunning } from './kernel.ts';
import { logRequest } from './log.ts';
import { enforceMemoryLimit, reportWorkMemory } from './memory.ts';
import { closeConnections, dropCall, sendPacket } from './outgoing-calls.ts';
import type { AppContainerSelf } from './state.ts';

/** The most connections that wait to be accepted. Further ones are dropped (net.core.somaxconn). */
const backlog = 4096;
const noHeaders = {};

/** Handles a packet while the program serves. */
export function handlePacket(kernel: Kernel, { body }: PacketForward): void {
  const { self } = kernel;
  const { payload } = body;
  if (payload.kind !== 'request') return;
  if (payload.method === 'CONNECT') acceptConnection(self, body);
  else if (!isForThisProcess(self, body)) answer(self, body, connectionRefused);
  else {
    const { accepted } = self.state;
    const request = readRequest(self, body, payload);
    if (accepted === undefined || admit(self, accepted, request)) startOrQueue(kernel, request);
  }
}

/** Hands a look-up to the DNS server of the process. Other programs on the port answer like servers outside the cluster. */
export function handleLookup(kernel: Kernel, packet: Packet): void {
  const lookup = lookupOf(packet);
  if (lookup === undefined || tellRunning(kernel, 'onLookup', lookup).length > 0) return;
  answerLookup(kernel.self, lookup, answerFromOutside(lookup.body));
}

/** Returns the request in a packet, as programs get it. */
export function readRequest(
  self: Pick<AppContainerSelf, 'state' | 'monotonic'>,
  packet: Packet,
  { method, path, host, headers = noHeaders, content = '' }: Extract<Payload, { kind: 'request' }>,
): ServedRequest {
  const { state } = self;
  return {
    id: ++state.requestCount,
    method,
    path,
    host,
    headers,
    body: content,
    port: packet.dst.port,
    clientIp: packet.src.ip,
    clientPort: packet.src.port,
    isProbe: isFromKubelet(state.input.pause, packet),
    packet,
    exchange: packet.exchange,
    since: self.monotonic(),
  };
}

/** Returns whether a packet comes from the kubelet's worker for this pod, and so is a probe or a hook. */
export function isFromKubelet(pause: string, { origin }: Packet): boolean {
  const podLength = pause.length - '.pause'.length;
  return origin.startsWith('.worker.', podLength) && origin.startsWith(pause.slice(0, podLength));
}

const connectionRefused: Payload = { kind: 'reset', reason: 'refused' };
/** For a request that the program has read. gRPC repeats only the others. */
const connectionReset: Payload = { kind: 'reset', reason: 'refused', message: 'read: connection reset by peer' };

/** Returns whether a request is for a port of the program, or on a connection that this process has accepted and not closed. */
export function isForThisProcess({ state }: AppContainerSelf, { connection, dst, flow }: Packet): boolean {
  const listener = state.listeners?.get(dst.port);
  // The connections of a socket outlast its port.
  if (connection?.isRaw) return connection.process === state.input.containerId;
  if (listener !== undefined && listener.owner === undefined && !state.plan?.ports.includes(dst.port)) return false;
  if (connection === undefined) return listener !== undefined || state.plan?.ports.includes(dst.port) === true;
  return connection.process === state.input.containerId && !state.accepted?.closed.has(flow);
}

/** Answers a request: straight back on its connection, or from hop to hop. */
export function answer(self: AppContainerSelf, packet: Packet, payload: Payload): void {
  const { connection, origin } = packet;
  const { pause } = self.state.input;
  if (connection !== undefined) {
    // What follows on the connection must not overtake it.
    const isOrdered = connection.isRaw || (payload.kind === 'response' && payload.continues);
    const options = {
      via: connection.wayBack,
      resends: 'data',
      ...(isOrdered && { connection: packet.flow }),
    } as const;
    self.send<PacketForward>(origin, 'packet.forward', answerTo(packet, payload), options);
  } else if (isFromKubelet(pause, packet))
    self.send<PacketForward>(pause, 'packet.forward', replyTo(packet, payload), toKubelet);
  else sendPacket(self, replyTo(packet, payload));
}

const toKubelet = { resends: 'data', skipsHops: true } as const;

/** Starts requests that have waited, or queues them. */
export function startAll(kernel: Kernel, requests: readonly ServedRequest[]): void {
  const { self } = kernel;
  for (const request of requests) {
    if (self.state.accepted?.isHung) self.state.queue.push(request);
    else if (request.method === 'CONNECT') acceptConnection(self, request.packet);
    else startOrQueue(kernel, request);
  }
}

function startOrQueue(kernel: Kernel, request: ServedRequest): void {
  const { state } = kernel.self;
  const { concurrency = Number.POSITIVE_INFINITY } = state.plan?.workload ?? {};
  if (state.active < concurrency) startRequest(kernel, request);
  else if (state.queue.length < backlog) state.queue.push(request);
}

/** Queues a packet while the program hangs. The kernel still opens connections, but the program does not read them. */
export function queuePacket(self: AppContainerSelf, { body }: PacketForward): void {
  if (body.payload.kind !== 'request') return;
  if (body.payload.method === 'CONNECT' && body.payload.ping === undefined) acceptConnection(self, body);
  else if (self.state.accepted?.closed.has(body.flow)) answer(self, body, connectionRefused);
  else if (self.state.queue.length < backlog) {
    const { accepted, queue } = self.state;
    const request = readRequest(self, body, body.payload);
    if (accepted === undefined || request.method === 'CONNECT' || admit(self, accepted, request)) queue.push(request);
  }
}

/** Accepts a connection without a request, as a TCP probe opens it, or answers a ping or bytes that are not HTTP. */
function acceptConnection(self: AppContainerSelf, packet: Packet): void {
  const { payload, dst } = packet;
  if (!isForThisProcess(self, packet)) answer(self, packet, connectionRefused);
  else if (payload.kind === 'request' && payload.ping !== undefined && payload.content !== undefined) {
    const { plan, input, listeners } = self.state;
    // A program that has opened the port for HTTP is known to speak nothing else. A proxy may.
    const isHttp = listeners?.get(dst.port)?.protocol === 'http' && plan?.workload.ingressController === undefined;
    const server = {
      config: input.config,
      argv: plan?.argv,
      isLocal: isLoopback(packet.src.ip),
      readFile: (path: string) => textOf(readContainerFile(self.state, path)),
    };
    const text = isHttp
      ? undefined
      : (answerLogin(server, payload.content) ??
        answerBytes(self, plan?.workload ?? {}, input.config.image, dst.port, payload.content));
    const content = text ?? '400 Bad Request';
    answer(self, packet, { kind: 'response', status: text === undefined ? 400 : 200, bytes: content.length, content });
  } else answer(self, packet, { kind: 'response', status: isEarlyPing(self, packet) ? 429 : 200, bytes: 0 });
}

/** Refuses a packet while the program does not serve, since its ports are closed. */
export function refusePacket(self: AppContainerSelf, { body }: PacketForward): void {
  refuseLookup(self, body);
  if (body.payload.kind === 'request') answer(self, body, connectionRefused);
}

function startRequest(kernel: Kernel, request: ServedRequest): void {
  const { state } = kernel.self;
  const { front } = kernel.programs;
  state.active += 1;
  reportWorkMemory(kernel);
  // Its connection is still open, and is reset with all others after the kernel has killed the process.
  if (enforceMemoryLimit(kernel)) state.queue.push(request);
  else front.onRequest?.(kernel.processOf(front), request);
}

/** Hands a request to the program that has opened its port, or else to the one behind the first. Returns false if the process has none. */
export function passOn(kernel: Kernel, request: ServedRequest): boolean {
  const programs = runningWith(kernel, 'onRequest');
  const owner = kernel.self.state.listeners?.get(request.port)?.owner?.program;
  const isBeside = (name: string) => kernel.self.state.executables?.get(name)?.parent !== undefined;
  const next = (owner && programs.find(({ name }) => name === owner)) || programs.find(({ name }) => !isBeside(name));
  next?.onRequest?.(kernel.processOf(next), request);
  return next !== undefined;
}

/** Sends the response to a request, and starts the next queued one. */
export function sendResponse(kernel: Kernel, request: ServedRequest, status: number, response: Payload): void {
  forgetRequest(kernel.self, request);
  reportWorkMemory(kernel);
  answerRequest(kernel.self, request, status, response);
  startNext(kernel, request);
}

/** Notes that a request is no longer in progress. */
export function forgetRequest({ state }: AppContainerSelf, { id }: ServedRequest): void {
  state.active -= 1;
  state.held?.delete(id);
}

/** Logs a request, and sends its response. */
export function answerRequest(self: AppContainerSelf, request: ServedRequest, status: number, response: Payload): void {
  // As most programs, it does not log health checks that succeed.
  if (status >= 400 || !request.isProbe) logRequest(self, request, status, self.monotonic() - request.since);
  answer(self, request.packet, closing(self, response));
}

/** Does the rest of `sendResponse` for a request that has ended within a system call. */
export function continueAfterRequest(kernel: Kernel, request: ServedRequest): void {
  const { active, plan } = kernel.self.state;
  reportWorkMemory(kernel);
  if (active < (plan?.workload.concurrency ?? Number.POSITIVE_INFINITY)) startNext(kernel, request);
}

function startNext(kernel: Kernel, request: ServedRequest): void {
  const { self } = kernel;
  const { state } = self;
  const next = state.queue.shift();
  if (next !== undefined) startRequest(kernel, next);
  if (state.accepted !== undefined) startAll(kernel, noteAnswered(self, request));
  if (next === undefined && state.isStopping && state.active === 0) self.raise({ type: 'work.finished' });
}

/** Marks a response if the program closes the connection after it. */
function closing({ state }: AppContainerSelf, response: Payload): Payload {
  const isMarked = state.plan?.workload.closesConnections === true && response.kind === 'response';
  return isMarked ? { ...response, closes: true } : response;
}

/** Stops the requests in progress and puts them back into the queue, except for those that a program holds. */
export function suspendWork(kernel: Kernel): void {
  const { self } = kernel;
  const { state } = self;
  const open = stopRequests(self);
  setHung(self, true);
  for (const call of state.outgoing?.values() ?? []) {
    if (call.purpose.asked === undefined) continue;
    open.push(call.purpose.asked);
    dropCall(self, call);
  }
  state.queue = [...open, ...state.queue];
  state.active = state.held?.size ?? 0;
  reportWorkMemory(kernel);
}

/** Starts all queued requests from the beginning. */
export function resumeWork(kernel: Kernel): void {
  const { state } = kernel.self;
  const { queue } = state;
  state.queue = [];
  tellRunning(kernel, 'onResume');
  setHung(kernel.self, false);
  startAll(kernel, queue);
}

/** Ends all requests and calls when the process ends, as the kernel does: open connections are reset. */
export function resetWork(kernel: Kernel): void {
  const { self } = kernel;
  const { state } = self;
  for (const request of state.held?.values() ?? []) state.queue.push(request);
  state.held?.clear();
  for (const requests of state.accepted?.waiting.values() ?? []) state.queue.push(...requests);
  state.accepted = undefined;
  suspendWork(kernel);
  for (const call of state.outgoing?.values() ?? []) dropCall(self, call);
  const { queue } = state;
  state.queue = [];
  for (const { packet } of queue) answer(self, packet, packet.connection ? connectionReset : connectionRefused);
  closeConnections(self);
}
