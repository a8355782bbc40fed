/**
 * The engine on which a story plays when the actors run on live hosts. It runs no actor: its time is that of the hosts,
 * its recorders get their events, and its commands go to them.
 */

import type { FaultBoundary } from '../../../engine/core/faults.ts';
import type { ActorInspection, ActorSummary } from '../../../engine/core/inspection.ts';
import type { MachineSummary } from '../../../engine/core/machines.ts';
import type { Recorder } from '../../../engine/core/recorder.ts';
import { Engine } from '../../../engine/engine.ts';
import type { BeforeEventHook } from '../../../engine/event-loop/before-event-hooks.ts';
import type { ExternalActor, ExternalActorHandler } from '../../../engine/external-actor.ts';
import type { Self } from '../../../protocol/actor.ts';
import type { Message } from '../../../protocol/message.ts';
import { matchesSubject } from '../../../protocol/subjects.ts';
import { StoryError } from '../../play/story-error.ts';
import type { TimedEvent } from '../story-protocol.ts';
import type { ClusterMirror } from './cluster-mirror.ts';
import type { HostFeed } from './host-feed.ts';
import { RemoteActor } from './remote-actor.ts';

/** The real time between two polls. */
const pollMs = 25;
/** The same while a request of the story waits for its reply. */
const hurriedPollMs = 1;
// How far the hosts may run between those polls, in ms of the cluster's time.
const aheadMs = 300;
const hurriedAheadMs = 20;
/** For how many polls after a request the runner hurries. */
const hurriedPolls = 20;
/** The members of an engine that need no actors. */
const inherited = ['seed', 'epochMs', 'isFastForwarding'];

/** An engine whose actors are on live hosts. What it cannot do there stops the story, and never gives a wrong answer. */
export class RemoteEngine extends Engine {
  /** Called when the story's time has reached the loss or the return of a host. */
  onHost = (_host: string, _is: 'lost' | 'back') => {};
  readonly #feed: HostFeed;
  readonly #mirror: ClusterMirror;
  /** The host of the story's own actors, and what their addresses begin with. */
  readonly #home: { readonly host: string; readonly prefix: string };
  readonly #recorders = new Set<Recorder>();
  readonly #hooks = new Set<BeforeEventHook>();
  readonly #externalActors = new Map<string, RemoteActor>();
  #nowMs: number;
  #hurriedPolls = 0;

  constructor(seed: number | string, feed: HostFeed, mirror: ClusterMirror, home: { host: string; prefix: string }) {
    super({ seed, definitions: [], epochMs: Math.floor(feed.firstMs) });
    this.#feed = feed;
    this.#mirror = mirror;
    this.#home = home;
    this.#nowMs = this.epochMs;
    refuseOtherMethods(this);
  }

  // Time.

  override now(): number {
    return this.#nowMs;
  }

  override runFor(ms: number): void {
    this.runUntil(() => false, { withinMs: ms });
  }

  /** @throws StoryError where a host is lost that the story needs */
  override runUntil(until: number | (() => boolean), { withinMs = 3_600_000 } = {}): boolean {
    const feed = this.#feed;
    const endMs = typeof until === 'number' ? until : this.#nowMs + withinMs;
    const isOver = typeof until === 'number' ? () => this.#nowMs >= until : until;
    while (!isOver()) {
      feed.throwFailure();
      const next = feed.take(Math.min(endMs, feed.nowMs));
      if (next !== undefined) this.#handleEvent(next);
      else if (Math.max(feed.nowMs, this.#nowMs) >= endMs || feed.failure !== undefined) {
        this.#nowMs = Math.max(this.#nowMs, endMs);
        return isOver();
      } else {
        const isHurried = this.#hurriedPolls-- > 0;
        feed.rest(isHurried ? hurriedPollMs : Math.min(pollMs, aheadMs / 2 / feed.speed));
        feed.poll(true, isHurried ? hurriedAheadMs : aheadMs);
      }
    }
    return true;
  }

  /** Goes to the present of the hosts, so that the story sees what a command has just done there. */
  override catchUp(): void {
    const feed = this.#feed;
    feed.lagMs = Math.max(feed.lagMs, feed.nowMs - this.#nowMs);
    // The story's time becomes that of the command, and no later one: a fault must not have effects before its time.
    const atMs = Math.max(this.#nowMs, feed.nowMs);
    feed.poll(false);
    const take = () => feed.take(Number.POSITIVE_INFINITY, ({ event }) => event.is !== 'stopped');
    for (let next = take(); next !== undefined; next = take())
      this.#handleEvent({ ...next, atMs: Math.min(next.atMs, atMs) });
    this.#nowMs = atMs;
  }

  // Observers.

  override record(recorder: Recorder): () => void {
    this.#recorders.add(recorder);
    return () => this.#recorders.delete(recorder);
  }

  /** The hook sees only the events at which a host has stopped. */
  override beforeEachEvent(hook: BeforeEventHook): () => void {
    this.#hooks.add(hook);
    return () => this.#hooks.delete(hook);
  }

  /** A live run cannot be repeated from its seed, so it has no fingerprint. */
  override fingerprint(): string {
    return '';
  }

  override get statistics(): Engine['statistics'] {
    return { ...super.statistics, sent: this.#feed.sentCount };
  }

  // Reading.

  override actors(pattern = '>'): string[] {
    return [...this.#mirror.actors.keys()].filter((address) => matchesSubject(pattern, address)).sort();
  }

  override processOf(address: string): string {
    return this.#mirror.actors.get(address)?.process ?? '';
  }

  override summarizeActor(address: string): ActorSummary | undefined {
    return this.#mirror.actors.get(address) as ActorSummary | undefined;
  }

  override inspectActor(address: string): ActorInspection | undefined {
    return firstDefined(this.#feed.call(undefined, 'inspect', address)) as ActorInspection | undefined;
  }

  override inputOf(address: string): unknown {
    const { inputs } = this.#mirror;
    if (!inputs.has(address)) inputs.set(address, firstDefined(this.#feed.call(undefined, 'inputOf', address)));
    return inputs.get(address);
  }

  override read(address: string, reading: string): unknown {
    return firstDefined(this.#feed.read('read', address, reading));
  }

  override machines(): MachineSummary[] {
    const byName = new Map<string, MachineSummary>();
    for (const machine of this.#feed.read('machines').flatMap((all) => all ?? [])) {
      // Only the host of a machine knows that it is off.
      const { isUp = true, zone = '' } = byName.get(machine.name) ?? {};
      byName.set(machine.name, { ...machine, isUp: isUp && machine.isUp, zone: zone || machine.zone });
    }
    return [...byName.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  override isUp(machine: string): boolean {
    return this.machines().some(({ name, isUp }) => name === machine && isUp);
  }

  /** Returns the parts of a state that stories read. */
  override selfOf(address: string): Self<unknown, unknown> {
    const kind = address.startsWith(this.#home.prefix) ? 'traffic' : this.#mirror.actors.get(address)?.kind;
    const cacheOf = (resource: string) => {
      const entries = firstDefined(this.#feed.read('cached', address, resource));
      return entries && { entries: new Map(entries) };
    };
    const selfWith = (state: object) => ({ state }) as Self<unknown, unknown>;
    // A member on a lost host has not ended. Its store stays as it was last seen.
    if (/\.master\.etcd\.\d+$/.test(address)) return selfWith({ store: { mvcc: this.#mirror.storeOf(address) } });
    if (kind === 'traffic') return selfWith(this.#mirror.flowOf(address));
    if (kind === 'kube-apiserver') return selfWith({ caches: { get: cacheOf } });
    throw new StoryError(`the state of ${address} cannot be read on a live cluster`);
  }

  // Commands.

  override spawn(address: string, kind: string, input: unknown, options: { machine?: string } = {}): void {
    if (address.startsWith(this.#home.prefix)) this.#feed.call(this.#home.host, 'addActor', address, kind, input);
    else this.#feed.call(undefined, 'respawn', address, kind, input, options);
    this.catchUp();
  }

  override stop(address: string): void {
    this.#feed.call(undefined, 'stop', address);
    this.catchUp();
  }

  override inject<M extends Message>(to: string, type: M['type'], body: M['body']): void {
    this.#feed.call(undefined, 'inject', to, type, body);
  }

  override addExternalActor(address: string, handler?: ExternalActorHandler): ExternalActor {
    const actor = new RemoteActor(this.#feed, this.#home.host, address, () => {
      this.#hurriedPolls = hurriedPolls;
    });
    actor.handler = handler;
    this.#externalActors.set(address, actor);
    return actor as unknown as ExternalActor;
  }

  override dropNextMessage(from: string, seq: number): boolean {
    return this.#feed.call(undefined, 'dropNextMessage', from, seq).includes(true);
  }

  override reportFault(description: string, boundary: FaultBoundary): void {
    this.#feed.call(this.#home.host, 'reportFault', description, boundary);
    this.catchUp();
  }

  #handleEvent({ atMs, event }: TimedEvent): void {
    const nowMs = Math.max(this.#nowMs, atMs);
    this.#nowMs = nowMs;
    this.#mirror.handleEvent(event);
    if (event.is === 'received') {
      this.#hurriedPolls = 0;
      this.#externalActors.get(event.receiver)?.receive(event.message);
    } else if (event.is === 'lost' || event.is === 'back') this.onHost(event.host, event.is);
    else if (event.is === 'stopped') for (const hook of [...this.#hooks]) hook(event.message, event.receiver);
    else for (const recorder of [...this.#recorders]) tell(recorder, event, nowMs);
  }
}

function tell(recorder: Recorder, event: TimedEvent['event'], atMs: number): void {
  if (event.is === 'spawned') recorder.spawned?.(event.actor, atMs);
  else if (event.is === 'ended') recorder.ended?.(event.actor, atMs);
  else if (event.is === 'sent') recorder.sent?.(event.message, atMs);
  else if (event.is === 'delivered') recorder.delivered?.(event.message, event.receiver, atMs, () => undefined);
  else if (event.is === 'stepped') recorder.stepped?.(event.address, { type: '' }, true, event.value, atMs);
  else if (event.is === 'logged') recorder.logged?.(event.address, event.level, event.text, event.fields, atMs);
  else if (event.is === 'reported') recorder.reported?.(event.address, event.evidence, atMs);
  else if (event.is === 'fault') recorder.faultReported?.(event.what, atMs, event.boundary);
}

function firstDefined<Value>(values: readonly Value[]): Value | undefined {
  return values.find((value) => value !== undefined);
}

/** Makes every method that is not overridden throw. It would work on an engine without actors. */
function refuseOtherMethods(engine: RemoteEngine): void {
  for (let base = Engine.prototype; base !== Object.prototype; base = Object.getPrototypeOf(base)) {
    for (const name of Object.getOwnPropertyNames(base)) {
      if (inherited.includes(name) || Object.hasOwn(RemoteEngine.prototype, name)) continue;
      const refuse = () => {
        throw new StoryError(`this needs the engine's "${name}", which a live cluster does not offer to a story`);
      };
      Object.defineProperty(engine, name, { get: refuse, configurable: true });
    }
  }
}
