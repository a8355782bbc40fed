/** What can be seen of an actor from outside, between any two of its steps. */

import type { Activity } from '../../protocol/actor.ts';
import type { Message } from '../../protocol/message.ts';
import type { StateValue } from '../statechart/chart.ts';
import type { ActorInstance, ActorSlot } from './actor-slot.ts';
import type { EngineCore } from './engine-core.ts';
import { Envelope } from './envelope.ts';
import { isUnder } from './subscription-table.ts';

/** The current state of an actor. Its state, context and messages are the actor's own objects: do not change them. */
export interface ActorInspection {
  readonly address: string;
  readonly kind: string;
  readonly isAlive: boolean;
  readonly incarnation: number;
  /** Empty when it has no machine. */
  readonly machine: string;
  readonly parent: string;
  readonly input: unknown;
  /** Undefined when no actor lives there or it has not taken its first step; so is the context. */
  readonly stateValue: StateValue | undefined;
  readonly context: unknown;
  readonly state: unknown;
  /** The syncs or requests that it works on, with the stage of each. */
  readonly activities: readonly Activity[];
  readonly timers: readonly { name: string; dueMs: number; event: unknown }[];
  /** Its requests that wait for a reply. */
  readonly requests: readonly { number: number; to: string; type: string; note: unknown; deadlineMs: number }[];
  /** The streams it has opened; `server` is empty until the first message has arrived. */
  readonly clientStreams: readonly { stream: number; to: string; type: string; server: string; lastPlace: number }[];
  /** The streams it serves. */
  readonly serverStreams: readonly { from: string; stream: number; place: number }[];
  readonly subscriptions: readonly string[];
  readonly children: readonly string[];
  /** The messages on their way to it. They are found when this is read, among all events of the run. */
  readonly inbox: readonly { message: Message; dueMs: number }[];
  readonly disk: Readonly<Record<string, readonly unknown[]>>;
}

/** A short summary of an actor: cheap enough for all actors, while `ActorInspection` shows everything of one. */
export type ActorSummary = Pick<
  ActorInspection,
  'address' | 'kind' | 'incarnation' | 'machine' | 'stateValue' | 'activities'
>;

/** Returns a short summary of a living actor; undefined when none lives there. */
export function summarizeActor(core: EngineCore, address: string): ActorSummary | undefined {
  const slot = core.slots.get(address);
  const instance = slot?.instance;
  if (slot === undefined || instance === undefined) return undefined;
  const { kind, incarnation, machine } = slot;
  const stateValue = instance.chartState === undefined ? undefined : instance.chart.value(instance);
  return { address, kind, incarnation, machine: machine?.name ?? '', stateValue, activities: activitiesOf(instance) };
}

function activitiesOf({ definition, state }: ActorInstance): readonly Activity[] {
  return definition.activities?.(state) ?? [];
}

/** Returns all there is to see of the actor that is, or was, at an address; undefined when there never was one. */
export function inspectActor(core: EngineCore, address: string): ActorInspection | undefined {
  const slot = core.slots.get(address);
  if (slot === undefined || slot.incarnation === 0) return undefined;
  const { instance } = slot;
  return {
    address,
    kind: slot.kind,
    isAlive: instance !== undefined,
    incarnation: slot.incarnation,
    machine: slot.machine?.name ?? '',
    parent: slot.parent,
    input: slot.input,
    stateValue: instance?.chartState === undefined ? undefined : instance.chart.value(instance),
    context: instance?.context,
    state: instance?.state,
    activities: instance === undefined ? [] : activitiesOf(instance),
    timers: timersOf(core, instance),
    requests: requestsOf(core, instance),
    clientStreams: [...(instance?.clientStreams?.values() ?? [])].map(({ stream, to, type, server, lastPlace }) => ({
      stream,
      to,
      type,
      server,
      lastPlace,
    })),
    serverStreams: [...(instance?.serverStreams?.values() ?? [])].flatMap((streams) =>
      [...streams.values()].map(({ client, stream, place }) => ({ from: client, stream, place })),
    ),
    subscriptions: [...(instance?.subscriptions?.keys() ?? [])],
    children: [...(instance?.children ?? [])].map((child) => child.address),
    get inbox() {
      return inboxOf(core, slot);
    },
    disk: slot.disk?.contents() ?? {},
  };
}

function timersOf(core: EngineCore, instance: ActorInstance | undefined): ActorInspection['timers'] {
  const armed = [...(instance?.timers?.values() ?? [])].filter((timer) => timer.handle >= 0);
  return armed.map(({ name, event, handle }) => ({ name, dueMs: core.toMs(core.queue.timeOf(handle)), event }));
}

function requestsOf(core: EngineCore, instance: ActorInstance | undefined): ActorInspection['requests'] {
  return [...(instance?.pendingRequests?.values() ?? [])].map(({ number, to, type, options, deadlineUs }) => ({
    number,
    to,
    type,
    note: options?.note,
    deadlineMs: core.toMs(deadlineUs),
  }));
}

function inboxOf(core: EngineCore, slot: ActorSlot): ActorInspection['inbox'] {
  const found: { message: Message; dueMs: number }[] = [];
  core.queue.visit((timeUs, event, receiver) => {
    if (receiver === slot && event instanceof Envelope) found.push({ message: event, dueMs: core.toMs(timeUs) });
  });
  return found.sort((a, b) => a.dueMs - b.dueMs);
}

/** Returns the addresses of the living actors that match a subject pattern, sorted. */
export function livingActors(core: EngineCore, pattern: string): string[] {
  const found: string[] = [];
  const [start = ''] = pattern.split(/[*>]/, 1);
  for (const { address, instance } of core.slots.values()) {
    if (instance !== undefined && address.startsWith(start) && isUnder(pattern, address)) found.push(address);
  }
  return found.sort();
}

/** Returns how many actors are alive. */
export function countLivingActors(core: EngineCore): number {
  let living = 0;
  for (const { instance } of core.slots.values()) if (instance !== undefined) living++;
  return living;
}
