/** Follows a request without an answer from server to server, to the one that holds it up. It only reads states. */

import type { ClientConnection } from '../../../actors/network/http/balanced-way.ts';
import { findWait, measureDelay } from '../../../actors/node/container/app/explain-wait.ts';
import type { AppContainerSelf, AppContainerState, OutgoingCall } from '../../../actors/node/container/app/state.ts';
import { proxy } from '../../../actors/programs/ingress/proxy.ts';
import type { PassedRequest } from '../../../actors/programs/ingress/proxy-process.ts';
import type { Engine } from '../../../engine/engine.ts';
import { SavableWeakMap } from '../../../engine/savable-weak-map.ts';
import type { ContainerInput } from '../../../protocol/messages/container.ts';
import type { Packet } from '../../../protocol/messages/network.ts';
import { type Bottleneck, bottleneckOf } from '../../../protocol/reasons/cause.ts';
import { pastCauses } from '../../../protocol/reasons/cause-words.ts';
import { nodeOf } from '../../../protocol/subjects.ts';
import { type FailureCause, heldUp, waitsFor } from './cause-counts.ts';

/** A request on its way to a server. */
export interface Hop {
  /** The names of its client, if that is a program in the cluster, and of what it has called. */
  readonly caller: string | undefined;
  readonly target: string;
  readonly number: number;
  readonly connection: ClientConnection | undefined;
}

// Finding a request takes time in proportion to the requests that its server works on. So what was found stands for those
// of the next ms: at least `reuseMs`, and longer for a crowded server.
const reuseMs = 50;
const reuseMsPerRequest = 0.5;
/** Programs can call each other in a circle. */
const depthMax = 100;

/** Finds the ends of chains of calls. */
export class WaitChains {
  /** Why the last call for a request has failed, by the request. A proxy passes the same object on. */
  readonly failedCalls = new SavableWeakMap<object, FailureCause>();
  readonly #engine: Engine;
  /** The nodes without power that connections were opened to. */
  private readonly deadEnds = new SavableWeakMap<ClientConnection, string>();
  private readonly recent = new SavableWeakMap<
    AppContainerState,
    { readonly atMs: number; readonly cause: FailureCause }
  >();
  private readonly delays = new SavableWeakMap<AppContainerState, AppContainerState['delay']>();

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Records that the opening of a connection was lost on its way to an address. */
  noteLostOpening(connection: ClientConnection, receiver: string): void {
    const node = this.#findDeadNode(receiver);
    if (node !== undefined) this.deadEnds.set(connection, node);
  }

  /** Returns what the call of a program waits for. */
  followCall(caller: AppContainerState, call: OutgoingCall, depth = 0): FailureCause {
    const { purpose, timer, lookup, number, connection } = call;
    const target = targetOf(call);
    if (lookup !== 0) return waitsFor('dns', `the address of ${target}`);
    if (call.isQueued) return waitsFor('client', `a free connection from ${workloadOf(caller.input)} to ${target}`);
    if (timer.kind === 'retry' && purpose.asked !== undefined)
      return this.failedCalls.get(purpose.asked.packet.payload) ?? waitsFor('client', `another try to reach ${target}`);
    return this.follow({ caller: workloadOf(caller.input), target, number, connection }, depth);
  }

  /** Returns what a request waits for. */
  follow({ caller, target, number, connection }: Hop, depth = 0): FailureCause {
    const from = caller === undefined ? '' : ` from ${caller}`;
    const awaited = caller === undefined ? target : `a call${from} to ${target}`;
    const accepted = connection?.accepted?.payload;
    const open = accepted?.kind === 'accepted' ? accepted.connection : undefined;
    const deadEnd = open ? this.#findDeadNode(open.server) : connection && this.deadEnds.get(connection);
    // Requests from outside enter the cluster by any node, which need not be that of their server.
    const deadEntry = connection && this.#findDeadNode(connection.network);
    if (deadEntry !== undefined && (open === undefined || deadEnd === undefined))
      return heldUp('the node by which they entered the cluster', pastCauses.nodeDown(deadEntry));
    if (deadEnd !== undefined) return heldUp(awaited, pastCauses.nodeDown(deadEnd));
    if (connection === undefined || open === undefined) return waitsFor('network', `a connection${from} to ${target}`);
    const { server, process } = open;
    const summary = this.#engine.summarizeActor(server);
    if (summary !== undefined && summary.kind !== 'container') return waitsFor('component', target);
    const self = summary && (this.#engine.selfOf(server) as AppContainerSelf);
    if (self === undefined || self.state.input.containerId !== process)
      return heldUp(
        target,
        pastCauses.keptConnection(caller ?? 'The client', `a container on ${nodeOf(server)} that was gone`),
      );
    if (JSON.stringify(summary?.stateValue).includes('"hung"')) return heldUp(target, pastCauses.hung());
    const atMs = this.#engine.now();
    const recent = this.recent.get(self.state);
    const validMs = Math.max(reuseMs, reuseMsPerRequest * self.state.active);
    if (recent !== undefined && atMs - recent.atMs < validMs) return recent.cause;
    const cause = this.#findInServer(self, { flow: connection.flow, exchange: number }, depth);
    if (cause === undefined) return waitsFor('network', `the network between ${caller ?? 'the client'} and ${target}`);
    this.recent.set(self.state, { atMs, cause });
    return cause;
  }

  /** Returns what a request waits for in its server; undefined if it is not there. */
  #findInServer(self: AppContainerSelf, request: Pick<Packet, 'flow' | 'exchange'>, depth: number) {
    const { state, address } = self;
    const name = containerTitleOf(state.input);
    const waitsAt = (code: Bottleneck) => waitsFor(code, bottleneckOf(code, name).text);
    if (state.accepted?.waiting.has(request.flow)) return waitsAt('connections');
    const wait = findWait(self, request);
    if (typeof wait === 'object')
      return depth < depthMax
        ? this.followCall(state, wait, depth + 1)
        : waitsFor('call', `calls in a circle through ${name}`);
    if (wait === 'processor') {
      const reading = this.#engine.readProcessor(nodeOf(address) ?? '');
      const usage = reading?.delays.get(state.input.containerId) ?? { waitedMs: 0, throttledMs: 0 };
      const delay = measureDelay(self, name, this.delays.get(state), usage);
      this.delays.set(state, delay);
      return waitsFor(delay.code ?? 'program', delay.waitsFor);
    }
    // It is in the queue, or a full queue has dropped it.
    if (state.queue.length > 0) return waitsAt('threads');
    return state.plan?.workload.forward === undefined ? undefined : waitsAt('program');
  }

  #findDeadNode(address: string): string | undefined {
    const node = nodeOf(address);
    return node === undefined || this.#engine.isUp(node) ? undefined : node;
  }
}

/** Returns the name of what a program calls. A proxy calls the address of a pod, which says nothing to people. */
export function targetOf({ purpose, target }: OutgoingCall): string {
  return purpose.program === proxy.name ? (purpose.note as PassedRequest).backend.service : target.host;
}

/** Returns the name of a container's pod without what its controllers have generated. */
export function workloadOf({ pod }: ContainerInput): string {
  return workloadOfPod(pod);
}

/** Returns the same for the name of a pod. */
export function workloadOfPod(pod: string): string {
  return pod.replace(/(?:-[bcdfghjklmnpqrstvwxz2456789]{6,10})?-[bcdfghjklmnpqrstvwxz2456789]{5}$/, '');
}

/** Returns the name of a container, with its workload where it has another one: many are only called `app`. */
export function containerTitleOf(input: ContainerInput): string {
  const workload = workloadOf(input);
  const { name } = input.config;
  return workload === name || workload.startsWith(`${name}-`) ? name : `${workload}/${name}`;
}
