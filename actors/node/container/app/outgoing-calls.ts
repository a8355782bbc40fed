/** The calls that a container makes: name resolution, connection, response and timeout. */

import type { CommandAnswer } from '../../../../protocol/messages/container.ts';
import type {
  ConnectionsEnded,
  ConnectionTrack,
  NameRefused,
  NameResolved,
  Packet,
  TcpConnection,
} from '../../../../protocol/messages/network.ts';
import type { RequestExpired, SendFailed } from '../../../../protocol/messages/system.ts';
import { clusterOf, nodeAddress, nodeOf } from '../../../../protocol/subjects.ts';
import {
  abandonRequest,
  breakRequest,
  closeIdle,
  detachRequest,
  handleAccepted,
  handleEnded,
  handleRefused,
  openConnection,
  releaseRequest,
  requestOf,
  sendOnPool,
} from '../../../network/http/connection-pool.ts';
import { type HttpClient, pauseBefore, singleRequest } from '../../../network/http/http-client.ts';
import { endFlow, handleStray, runPool } from '../../../network/http/pool-events.ts';
import { type ConnectionPool, type ConnectionRoute, emptyPool } from '../../../network/http/pool-state.ts';
import { isBackingOff } from '../../../network/http/reconnect.ts';
import { pickAddress, sendInTurn, setAddresses } from '../../../network/http/round-robin.ts';
import type { CallAddress } from '../../../programs/built-in-program.ts';
import { isAddress } from '../../../programs/workload/dependency.ts';
import { answerTo, isLoopback, isToServer, passPacket, resetOf } from '../../network/packet.ts';
import { noteCall, noteFailedCall } from './call-notes.ts';
import { markCall } from './call-rings.ts';
import { hostsEntry, lookUp, repeatLookup } from './name-lookups.ts';
import {
  type AppContainerSelf,
  addTask,
  type CallEnd,
  type CallPurpose,
  dropTask,
  type LookupNote,
  type OutgoingCall,
  type ScheduledWork,
} from './state.ts';

/** Sends a packet into the pod's network namespace. */
export function sendPacket(self: AppContainerSelf, packet: Packet): void {
  passPacket(self, self.state.input.pause, packet);
}

/** Names a server to the pause container, which tells it if this process is killed. */
export function trackServer(self: AppContainerSelf, connection: TcpConnection): void {
  const { state } = self;
  state.trackedServers ??= new Set();
  if (state.trackedServers.has(connection.process)) return;
  state.trackedServers.add(connection.process);
  self.send<ConnectionTrack>(state.input.pause, 'connection.track', { process: state.input.containerId, connection });
}

/** Starts a call. Returns its end if it was only about a name, and the hosts file has it. */
export function startCall(
  self: AppContainerSelf,
  target: CallAddress,
  purpose: CallPurpose,
  client: HttpClient = singleRequest,
  channel?: string,
): CallEnd | undefined {
  const { state } = self;
  const { host, hostHeader = host, method, path } = target;
  const request = target.request ?? { kind: 'request', method, path, host: hostHeader, bytes: 128 };
  const call: OutgoingCall = {
    number: 0,
    payload: target.tls === undefined ? request : { ...request, tls: target.tls },
    connection: undefined,
    target,
    client,
    purpose,
    startedAt: self.monotonic(),
    tries: 0,
    timer: neverDue,
    lookup: 0,
    channel,
  };
  if (target.deadlineMs !== undefined && client.backsOff && target.deadlineMs <= call.startedAt)
    return { purpose, answer: { isGood: false, tookMs: 0, failure: 'timeout' } };
  if (!markCall(self, call)) return { purpose, answer: { isGood: false, tookMs: 0, status: 508 } };
  state.outgoing ??= new Map();
  if (!target.delayMs) return tryCall(self, call);
  call.number = ++state.callCount;
  state.outgoing.set(call.number, call);
  const at = self.monotonic() + target.delayMs;
  const { deadlineMs = at + 1 } = target;
  call.timer = { at: Math.min(at, deadlineMs), kind: at < deadlineMs ? 'retry' : 'timeout', call: call.number };
  addTask(self, call.timer);
  return undefined;
}

const neverDue: ScheduledWork = { at: Number.POSITIVE_INFINITY, kind: 'tell' };

/** Tries a call, for the first time or again. Each try has its own number, since a late response is for nobody. */
function tryCall(self: AppContainerSelf, call: OutgoingCall): CallEnd | undefined {
  const { state } = self;
  const { target } = call;
  state.outgoing?.delete(call.number);
  if (target.deadlineMs !== undefined && call.client.backsOff)
    call.payload = { ...call.payload, timeoutMs: target.deadlineMs - self.monotonic() };
  state.callCount += 1;
  call.number = state.callCount;
  state.outgoing?.set(call.number, call);
  call.tries += 1;
  startTimer(self, call);
  const isPooled = sendOnPool(self, poolOf(self), hostOf(target), call);
  if (call.connection?.accepted === undefined) setConnecting(self, call, true);
  return noted(self, call, isPooled ? undefined : connect(self, call));
}

/** Notes where a call has come to, unless its try has ended. Returns its end. */
function noted(self: AppContainerSelf, call: OutgoingCall, end: CallEnd | undefined): CallEnd | undefined {
  if (end === undefined && call.timer.kind !== 'retry') noteCall(self, call);
  return end;
}

function startTimer(self: AppContainerSelf, call: OutgoingCall, ms = call.target.timeoutMs): void {
  const at = Math.min(self.monotonic() + ms, call.target.deadlineMs ?? Number.POSITIVE_INFINITY);
  if (!Number.isFinite(at)) return;
  call.timer = { at, kind: 'timeout', call: call.number };
  addTask(self, call.timer);
}

/** Starts the connect timeout of a call that has one, or ends it and starts the timeout for the response. */
function setConnecting(self: AppContainerSelf, call: OutgoingCall | undefined, isConnecting: boolean): void {
  if (call?.target.connectTimeoutMs === undefined) return;
  call.isConnecting = isConnecting;
  if (!Number.isFinite(call.target.connectTimeoutMs)) return;
  dropTask(self, call.timer);
  startTimer(self, call, isConnecting ? call.target.connectTimeoutMs : call.target.timeoutMs);
}

function poolOf({ state }: AppContainerSelf): ConnectionPool {
  state.connections ??= emptyPool();
  return state.connections;
}

function hostOf({ host, port }: CallAddress): string {
  return `${host}:${port}`;
}

function connect(self: AppContainerSelf, call: OutgoingCall): CallEnd | undefined {
  const { host, method } = call.target;
  if (call.client.isRoundRobin && !isAddress(host)) return sendToNext(self, call);
  if (isBackingOff(self, poolOf(self), hostOf(call.target)))
    return endTry(self, call, { isGood: false, failure: 'refused' });
  const known = isAddress(host) ? [host] : method === 'NAME' ? undefined : hostsEntry(self, host);
  if (known !== undefined) return useAddresses(self, call, known);
  // A command waits for the resolver as long as that takes, and only then for the server.
  if (call.target.waitsForResolver) dropTask(self, call.timer);
  call.lookup = lookUp(self, call.target, call.number);
  call.lastLookup = call.lookup;
  return undefined;
}

/** Sends a call to the next of the servers that its name has. */
function sendToNext(self: AppContainerSelf, call: OutgoingCall): CallEnd | undefined {
  const { host, port } = call.target;
  const channel = hostOf(call.target);
  const lookup: CallAddress = { host, port: 0, method: 'HOST', path: '', timeoutMs: Number.POSITIVE_INFINITY };
  const failure = sendInTurn(self, poolOf(self), channel, call, {
    routeTo: (ip) => routeTo(self, ip, port),
    resolve: () => startCall(self, lookup, { program: '', note: undefined, asked: undefined }, singleRequest, channel),
  });
  return failure && endTry(self, call, { isGood: false, failure });
}

/** Ends the connections that have timed out, and sends the calls that have waited for one. Returns those that end. */
export function runConnections(self: AppContainerSelf): readonly CallEnd[] {
  const ends: (CallEnd | undefined)[] = [];
  const pool = poolOf(self);
  runPool<OutgoingCall>(self, pool, {
    requests: self.state.outgoing ?? new Map(),
    resume: (call) =>
      ends.push(noted(self, call, sendOnPool(self, pool, hostOf(call.target), call) ? undefined : connect(self, call))),
    fail: (call) => ends.push(endTry(self, call, { isGood: false, failure: 'timeout' })),
  });
  return ends.filter((end) => end !== undefined);
}

/** Goes on with a call whose name is resolved. It ends if it was only about the name. */
function useAddresses(
  self: AppContainerSelf,
  call: OutgoingCall,
  addresses: readonly string[],
  name = call.target.host,
): CallEnd | undefined {
  const { method } = call.target;
  if (method === 'NAME' || method === 'HOST') return endTry(self, call, { isGood: true, name, addresses });
  if (call.target.waitsForResolver) {
    dropTask(self, call.timer);
    startTimer(self, call, call.target.connectTimeoutMs);
  }
  return openCall(self, call, pickAddress(self, call.client, call.target.host, addresses));
}

/** Opens a connection for a call. Without a free port the call ends. */
function openCall(self: AppContainerSelf, call: OutgoingCall, ip: string): CallEnd | undefined {
  const { target, client } = call;
  const pool = poolOf(self);
  // Another call may have opened the shared connection while the name was resolved.
  if (client.isHttp2 && sendOnPool(self, pool, hostOf(target), call)) return undefined;
  if (openConnection(self, pool, hostOf(target), call, routeTo(self, ip, target.port))) return undefined;
  return endTry(self, call, { isGood: false, failure: 'no-port' });
}

/** Returns where a packet to an address goes first, and its source. */
export function routeTo({ address, state: { input } }: AppContainerSelf, ip: string, port: number): ConnectionRoute {
  const network = nodeAddress(clusterOf(address), nodeOf(address) ?? '', 'network');
  return { source: isLoopback(ip) ? '127.0.0.1' : input.ip, dst: { ip, port }, to: input.pause, network };
}

/** Handles the DNS reply. The call continues, or ends if the name was not found. */
export function handleDnsReply(self: AppContainerSelf, event: NameResolved | NameRefused): CallEnd | undefined {
  const call = self.state.outgoing?.get((event.note as LookupNote).call);
  const found = event.type === 'name.resolved' && event.body.addresses.length > 0 ? event.body : undefined;
  if (call === undefined) return undefined;
  call.lookup = 0;
  if (event.type === 'name.refused' && event.body.code === 'UNREACHABLE')
    return repeatCallLookup(self, call, event.note);
  if (event.body.response !== undefined) return endTry(self, call, { isGood: true, dns: event.body.response });
  if (found === undefined) {
    const text = event.type === 'name.refused' ? event.body.code : 'NOERROR';
    return endTry(self, call, { isGood: false, failure: 'unknown-name', text });
  }
  // The C library and Go keep no names: each new connection asks again.
  return noted(self, call, useAddresses(self, call, found.addresses, found.name));
}

/** Handles a look-up without an answer. It is repeated, unless no server is there or all have been silent. */
export function handleDnsSilence(self: AppContainerSelf, { note, body }: RequestExpired): CallEnd | undefined {
  const lookup = note as LookupNote;
  const call = self.state.outgoing?.get(lookup.call);
  if (call === undefined) return undefined;
  if (body.reason !== 'refused') return repeatCallLookup(self, call, lookup);
  return endLookup(self, call);
}

function repeatCallLookup(self: AppContainerSelf, call: OutgoingCall, lookup: unknown): CallEnd | undefined {
  call.lookup = repeatLookup(self, lookup as LookupNote);
  return call.lookup === 0 ? endLookup(self, call) : undefined;
}

function endLookup(self: AppContainerSelf, call: OutgoingCall): CallEnd | undefined {
  call.lookup = 0;
  return endTry(self, call, { isGood: false, failure: call.target.method === 'NAME' ? 'timeout' : 'unknown-name' });
}

/** Handles a packet from a server. Returns the calls that it ends. */
export function handleReply(self: AppContainerSelf, packet: Packet): readonly CallEnd[] {
  const { flow, payload } = packet;
  // The client knows the address that it has called, and not the one behind a Service.
  const src = packet.originalDst ?? packet.src;
  const { outgoing } = self.state;
  const pool = poolOf(self);
  if (payload.kind === 'accepted') {
    for (const number of pool.opening.get(flow)?.waiting ?? []) setConnecting(self, outgoing?.get(number), false);
    if (payload.connection.isRaw) trackServer(self, payload.connection);
    const tests = handleAccepted(self, pool, packet, outgoing);
    return tests.flatMap((call) => endTry(self, call, { isGood: true, status: 200, addresses: [src.ip] }) ?? []);
  }
  if (payload.kind === 'reset') {
    const refused = handleRefused(self, pool, flow).flatMap((number) => outgoing?.get(number) ?? []);
    if (refused.length > 0) return failCalls(self, refused, payload.reason, src.ip);
  }
  const call = requestOf(outgoing, packet);
  if (call === undefined) return breakCalls(self, handleStray(self, pool, packet, outgoing), false);
  if (payload.kind === 'reset') return breakCalls(self, [call], payload.message === undefined);
  if (payload.kind !== 'response') return [];
  const { status, body = '', content, closes } = payload;
  const text = content ?? `${body}\n`;
  const accepted = payload.continues && detachRequest(self, pool, call);
  releaseRequest(self, pool, call, closes);
  const end = endTry(self, call, { isGood: status < 500, status, text, addresses: [src.ip] });
  if (end === undefined) return [];
  end.response = payload;
  end.accepted = accepted;
  return [end];
}

function failCalls(
  self: AppContainerSelf,
  calls: readonly OutgoingCall[],
  failure: 'refused' | 'unreachable',
  ip: string,
): readonly CallEnd[] {
  return calls.flatMap((call) => endTry(self, call, { isGood: false, failure, addresses: [ip] }) ?? []);
}

/** Handles the end of a server's connections. Returns the calls that end with them. */
export function handleEndedConnections(self: AppContainerSelf, event: ConnectionsEnded): readonly CallEnd[] {
  const broken = handleEnded(self, poolOf(self), event, self.state.outgoing?.values() ?? []);
  return breakCalls(self, broken, false);
}

/** Handles calls whose connection broke. They fail, unless the client repeats them by itself. */
function breakCalls(self: AppContainerSelf, calls: readonly OutgoingCall[], isUnread: boolean): readonly CallEnd[] {
  return calls.flatMap((call) => {
    if (!breakRequest(self, poolOf(self), call, isUnread))
      return endTry(self, call, { isGood: false, failure: 'refused' }) ?? [];
    noteFailedCall(self, call, { failure: 'refused' }, false);
    dropTask(self, call.timer);
    return tryCall(self, call) ?? [];
  });
}

/** Handles a packet that the kernel could not deliver. Returns the calls that end with it. */
export function handleLostPacket(self: AppContainerSelf, { body }: SendFailed): readonly CallEnd[] {
  if (body.type !== 'packet.forward') return [];
  const packet = body.body as Packet;
  if (!isToServer(packet)) return [];
  if (packet.connection === undefined) return handleReply(self, resetOf(packet, 'refused'));
  if (body.reason === 'refused') return handleReply(self, answerTo(packet, { kind: 'reset', reason: 'refused' }));
  return breakCalls(self, endFlow(self, poolOf(self), packet.flow, self.state.outgoing), false);
}

/** Handles a call without an answer. */
export function timeOutCall(self: AppContainerSelf, number: number): CallEnd | undefined {
  const call = self.state.outgoing?.get(number);
  return call === undefined ? undefined : endTry(self, call, { isGood: false, failure: 'timeout' });
}

/** Tries a call again after its pause. */
export function retryCall(self: AppContainerSelf, number: number): CallEnd | undefined {
  const call = self.state.outgoing?.get(number);
  return call === undefined ? undefined : tryCall(self, call);
}

/** Ends a try of a call. The call ends with it, unless the client tries again. */
function endTry(
  self: AppContainerSelf,
  call: OutgoingCall,
  result: Omit<CommandAnswer, 'tookMs'>,
): CallEnd | undefined {
  const mayRetry = !result.isGood && call.tries <= call.client.retries;
  const at = mayRetry ? self.monotonic() + pauseBefore(self, call.client, call.tries) : Number.POSITIVE_INFINITY;
  const isRetried = at < (call.target.deadlineMs ?? Number.POSITIVE_INFINITY);
  if (!result.isGood) noteFailedCall(self, call, result, !isRetried);
  stopTry(self, call);
  if (isRetried) {
    call.timer = { at, kind: 'retry', call: call.number };
    addTask(self, call.timer);
    return undefined;
  }
  if (call.channel !== undefined) {
    const isUnknown = result.text === 'NXDOMAIN' || result.text === 'NOERROR';
    setAddresses(self, poolOf(self), call.channel, isUnknown ? [] : result.addresses);
    dropCall(self, call);
    return undefined;
  }
  self.state.outgoing?.delete(call.number);
  const answer = { tookMs: self.monotonic() - call.startedAt, ...result };
  return { purpose: call.purpose, answer, isUnsent: call.isConnecting === true };
}

function stopTry(self: AppContainerSelf, call: OutgoingCall): void {
  dropTask(self, call.timer);
  abandonRequest(self, poolOf(self), call);
  if (call.lookup !== 0) self.forget(call.lookup);
  call.lookup = 0;
}

/** Cancels a call. */
export function dropCall(self: AppContainerSelf, call: OutgoingCall): void {
  self.state.outgoing?.delete(call.number);
  stopTry(self, call);
}

/** Closes all connections when the process ends. */
export function closeConnections(self: AppContainerSelf): void {
  if (self.state.connections !== undefined) closeIdle(self, self.state.connections);
  self.state.connections = undefined;
}
