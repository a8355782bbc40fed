/**
 * Finds the cause of each request that times out or gets a server error, at the end of its chain of calls. It sees an
 * event before its actor does, while the calls that fail with it are still there, and changes nothing in the run.
 */

import { requestOf } from '../../../actors/network/http/connection-pool.ts';
import type { ConnectionPool, PooledRequest } from '../../../actors/network/http/pool-state.ts';
import {
  type AppContainerSelf,
  type LookupNote,
  type OutgoingCall,
  timerToleranceMs,
} from '../../../actors/node/container/app/state.ts';
import { answerOfProxy, isRepeatedByProxy } from '../../../actors/outside/traffic/load-balancers.ts';
import type { TrafficRequest, TrafficSelf } from '../../../actors/outside/traffic/state.ts';
import { isAddress } from '../../../actors/outside/traffic/target.ts';
import { proxy } from '../../../actors/programs/ingress/proxy.ts';
import type { DependencyCall } from '../../../actors/programs/workload/described-workload.ts';
import type { Recorder } from '../../../engine/core/recorder.ts';
import type { Engine } from '../../../engine/engine.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ContainerInput } from '../../../protocol/messages/container.ts';
import type { ConnectionsEnded, NameResolved, Packet, PacketForward } from '../../../protocol/messages/network.ts';
import type { FailureKind } from '../../../protocol/messages/traffic.ts';
import { pastCauses } from '../../../protocol/reasons/cause-words.ts';
import { type RequestNotes, requestKey } from '../../../protocol/trace/request-notes.ts';
import { addCauses, because, type CauseCounts, type FailureCause, waitsFor } from './cause-counts.ts';
import { targetOf, WaitChains, workloadOf } from './wait-chain.ts';

/** How a try fails. `explain` gets the name of what was called. */
type FailedTry = [kind: FailureKind, status: number, explain: (target: string) => FailureCause];

/** A traffic generator or a program, with its requests. */
interface Caller {
  readonly pool: ConnectionPool | undefined;
  readonly requests: ReadonlyMap<number, PooledRequest> | undefined;
  fail(request: PooledRequest, ...failure: FailedTry): void;
}

/** Some answers never arrive, or are no failures. */
const refusalsMax = 2000;

/** Counts the causes of failed requests, for each flow and second. It must observe a run from its start. */
export class FailureCauses implements Recorder {
  readonly #engine: Engine;
  private readonly chains: WaitChains;
  private readonly kinds = new Map<string, 'traffic' | 'container'>();
  private readonly counts = new Map<string, Map<number, CauseCounts>>();
  /** Why proxies have answered requests themselves, until their clients get the answers. */
  private readonly refusals = new Map<string, FailureCause>();

  constructor(engine: Engine) {
    this.#engine = engine;
    this.chains = new WaitChains(engine);
  }

  /** Returns the causes of the requests that a flow has sent in a second. */
  countsOf(flow: string, second: number): CauseCounts | undefined {
    return this.counts.get(flow)?.get(second);
  }

  readonly spawned: NonNullable<Recorder['spawned']> = ({ address, kind }) => {
    if (kind === 'traffic' || kind === 'container') this.kinds.set(address, kind);
  };

  readonly ended: NonNullable<Recorder['ended']> = ({ address }) => {
    this.kinds.delete(address);
  };

  readonly timerFired = (address: string, { name }: { name: string }): void => {
    const kind = this.kinds.get(address);
    if (kind === 'traffic' && name.includes('untilDue'))
      this.#timeOutRequests(this.#engine.selfOf(address) as TrafficSelf);
    if (kind === 'container' && name.includes('untilNextDue'))
      this.#timeOutCalls(this.#engine.selfOf(address) as AppContainerSelf);
  };

  readonly delivered = (message: Message, receiver: string): void => {
    const { type } = message;
    if (type === 'packet.forward') this.#handlePacket((message as PacketForward).body, message.from, receiver);
    else if (type === 'connections.ended') this.#handleEnded(message as ConnectionsEnded, receiver);
    else if (
      type === 'name.refused' ||
      (type === 'name.resolved' && (message as NameResolved).body.addresses.length === 0)
    )
      this.#handleUnknownName(message, receiver);
  };

  readonly dropped = ({ type, body }: Message, receiver: string): void => {
    const packet = body as Packet;
    if (type !== 'packet.forward' || packet.payload.kind !== 'open') return;
    const connection = this.#callerAt(packet.origin)?.pool?.opening.get(packet.flow);
    if (connection !== undefined) this.chains.noteLostOpening(connection, receiver);
  };

  readonly logged: NonNullable<Recorder['logged']> = (address, _level, text, fields) => {
    if (text !== 'request not passed on' || this.kinds.get(address) !== 'container') return;
    const { serves, why } = fields as RequestNotes[typeof text];
    const name = workloadOf(this.#engine.inputOf(address) as ContainerInput);
    this.refusals.set(serves, because(pastCauses.notPassedOn(name, why)));
    if (this.refusals.size > refusalsMax) this.refusals.delete(this.refusals.keys().next().value as string);
  };

  #takeRefusal(response: Packet): FailureCause | undefined {
    const key = requestKey(response);
    const cause = this.refusals.get(key);
    this.refusals.delete(key);
    return cause;
  }

  #timeOutRequests(self: TrafficSelf): void {
    for (const request of self.state.pending.values()) {
      if (request.deadlineMs > self.monotonic()) break;
      const { number, connection } = request;
      this.#failRequest(self, request, 'timeout', 0, (target) =>
        connection === undefined
          ? waitsFor(
              request.isQueued ? 'client' : 'dns',
              `${request.isQueued ? 'a free connection to' : 'the address of'} ${target}`,
            )
          : this.chains.follow({ caller: undefined, target, number, connection }),
      );
    }
  }

  #timeOutCalls(self: AppContainerSelf): void {
    const { state } = self;
    for (const task of state.due) {
      if (task.at > self.monotonic() + timerToleranceMs) break;
      const call = task.kind === 'timeout' ? state.outgoing?.get(task.call) : undefined;
      if (call !== undefined) this.#failCall(self, call, () => this.chains.followCall(state, call));
    }
  }

  #handlePacket(packet: Packet, from: string, receiver: string): void {
    const { payload } = packet;
    const isFailure = payload.kind === 'reset' || (payload.kind === 'response' && payload.status >= 500);
    const caller = isFailure && packet.origin === receiver ? this.#callerAt(receiver) : undefined;
    if (caller === undefined) return;
    const request = requestOf(caller.requests, packet);
    if (payload.kind === 'response' && request !== undefined)
      caller.fail(
        request,
        'http-error',
        payload.status,
        (target) => this.#takeRefusal(packet) ?? this.#explainError(from, request, payload.status, target),
      );
    if (payload.kind !== 'reset') return;
    if (request !== undefined) caller.fail(request, 'refused', 0, (target) => because(pastCauses.closed(target)));
    const explain = (target: string) =>
      because(
        payload.reason === 'refused'
          ? pastCauses.refused(target)
          : { code: 'network', text: `${target} was unreachable` },
      );
    for (const number of caller.pool?.opening.get(packet.flow)?.waiting ?? []) {
      const waiting = caller.requests?.get(number);
      if (waiting !== undefined) caller.fail(waiting, payload.reason, 0, explain);
    }
  }

  #handleEnded({ body: { process, isIdleOnly } }: ConnectionsEnded, receiver: string): void {
    const caller = isIdleOnly ? undefined : this.#callerAt(receiver);
    for (const request of caller?.requests?.values() ?? []) {
      const accepted = request.connection?.accepted?.payload;
      if (accepted?.kind === 'accepted' && accepted.connection.process === process)
        caller?.fail(request, 'refused', 0, (target) => because(pastCauses.closed(target)));
    }
  }

  #handleUnknownName({ note }: Message, receiver: string): void {
    if (this.kinds.get(receiver) !== 'container') return;
    const self = this.#engine.selfOf(receiver) as AppContainerSelf;
    const call = self.state.outgoing?.get((note as LookupNote | undefined)?.call ?? 0);
    if (call !== undefined) this.#failCall(self, call, (target) => because(pastCauses.unresolved(target)));
  }

  /** Returns why a server has answered a request with an error: for a call that has failed, or by itself. */
  #explainError(server: string, { payload }: PooledRequest, status: number, target: string): FailureCause {
    const own = because(pastCauses.httpError(target, status));
    if (this.kinds.get(server) !== 'container') return own;
    const { programs, plan, connections, ringHost } = (this.#engine.selfOf(server) as AppContainerSelf).state;
    const passedUp = this.chains.failedCalls.get(payload);
    this.chains.failedCalls.delete(payload);
    if (programs?.[proxy.name] !== undefined) return passedUp ?? own;
    // A program answers 502 when a call that it needs has failed.
    if (status !== 502 || (plan?.workload.dependencies ?? []).length === 0) return own;
    if (passedUp === undefined && ringHost !== undefined)
      return because({ code: 'call', text: `The calls to ${ringHost} form a ring` });
    // A client that was refused fails its calls for a while without trying.
    const paused = plan?.targets.find(({ host, port }) => connections?.pauses?.has(`${host}:${port}`));
    return (
      passedUp ??
      because(paused ? pastCauses.refused(paused.host) : { code: 'call', text: `A call from ${target} failed` })
    );
  }

  #callerAt(address: string): Caller | undefined {
    const kind = this.kinds.get(address);
    if (kind === undefined) return undefined;
    if (kind === 'traffic') {
      const self = this.#engine.selfOf(address) as TrafficSelf;
      const { connections, pending } = self.state;
      return {
        pool: connections,
        requests: pending,
        fail: (request, ...failure) => this.#failRequest(self, request as TrafficRequest, ...failure),
      };
    }
    const self = this.#engine.selfOf(address) as AppContainerSelf;
    const { connections, outgoing } = self.state;
    return {
      pool: connections,
      requests: outgoing,
      fail: (call, _kind, _status, explain) => this.#failCall(self, call as OutgoingCall, explain),
    };
  }

  /** Remembers why a call has failed, until its program answers the request that it was made for. */
  #failCall({ state }: AppContainerSelf, call: OutgoingCall, explain: (target: string) => FailureCause): void {
    const { purpose } = call;
    if (purpose.asked === undefined) return;
    const { dependency = -1 } = purpose.note as Partial<DependencyCall>;
    if (state.plan?.workload.dependencies?.[dependency]?.required === false) return;
    this.chains.failedCalls.set(purpose.asked.packet.payload, explain(targetOf(call)));
  }

  /** Counts the cause of a request whose last try fails. A refusal that the client sees itself needs no explanation. */
  #failRequest(self: TrafficSelf, request: TrafficRequest, ...[kind, code, explain]: FailedTry): void {
    const { failure, status } = answerOfProxy(self, request, kind, code);
    const hasTime = self.monotonic() < request.sentMs + (request.client.deadlineMs ?? Number.POSITIVE_INFINITY);
    const isRetried =
      (request.tries <= request.client.retries && hasTime) || isRepeatedByProxy(self.state, request, status);
    if (isRetried || request.question !== undefined || (failure !== 'timeout' && failure !== 'http-error')) return;
    const { name } = self.state.input;
    const cause = explain(this.#serverOf(request));
    const seconds = this.counts.get(name) ?? new Map<number, CauseCounts>();
    this.counts.set(name, seconds);
    const second = Math.floor(request.sentAt / 1000) * 1000;
    const counts = seconds.get(second) ?? {};
    seconds.set(second, counts);
    addCauses(counts, { [cause.kind]: { [cause.text]: 1 } });
  }

  /** Returns the name of the server of a request: the host in its URL, or the workload behind an address. */
  #serverOf({ destination: { host }, connection }: TrafficRequest): string {
    const unknown = connection?.balanced === undefined ? host : `a target of the load balancer ${host}`;
    const accepted = connection?.accepted?.payload;
    if (!isAddress(host)) return host;
    if (accepted?.kind !== 'accepted') return unknown;
    const input = this.#engine.inputOf(accepted.connection.server) as Partial<ContainerInput> | undefined;
    return input?.pod === undefined ? unknown : workloadOf(input as ContainerInput);
  }
}
