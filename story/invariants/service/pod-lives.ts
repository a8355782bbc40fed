/** Keeps when the containers of each pod have run and what Kubernetes has needed for them, and finds the members of a system. */

import { findDescription } from '../../../actors/outside/registry/catalogue.ts';
import type { EndedActor, SpawnedActor } from '../../../engine/core/recorder.ts';
import { hostOf } from '../../../protocol/client-history.ts';
import type { RegistryImage } from '../../../protocol/container-program.ts';
import { conditionOf, isReady } from '../../../protocol/kubernetes/conditions.ts';
import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import { matchesLabels, selectorFromLabels } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Pod, Service } from '../../../protocol/objects.ts';
import { podOf, unescapeToken } from '../../../protocol/subjects.ts';
import type { FaultEnd } from '../../play/fault-record.ts';
import { podUidOf } from '../cluster/pod-process.ts';
import type { StoredObjects } from '../cluster/stored-objects.ts';
import type { Period } from './periods.ts';

/** A member of a system, or something else that its service may depend on. Times are in ms since the start. */
export interface Party {
  readonly name: string;
  /** Empty for a machine of the control plane. */
  readonly podUid: string;
  machine: string;
  createdMs: number;
  /** When its deletion has begun. */
  deletedMs: number;
  /** When all its containers have run. */
  readonly runs: { readonly fromMs: number; untilMs: number; hasExited: boolean }[];
  /** When it could not serve through no fault of its own: the DNS did not know it yet, or its probe had not been made. */
  readonly delays: Period[];
  /** From each start until it was ready. */
  readonly starts: { readonly fromMs: number; untilMs: number }[];
}

export interface ServedSystem {
  readonly members: readonly Party[];
  readonly clients: Party | undefined;
  readonly others: readonly Party[];
}

interface PodLife {
  readonly party: Party;
  pod: Pod;
  readonly running: Set<string>;
  /** When it has last got an address, or become ready. */
  changedMs: number;
  unreadySinceMs: number;
}

/** For how long the cluster's DNS may keep an answer, also one that a name does not exist, with time for the change to reach it. */
const dnsCacheMs = 35_000;
const never = Number.POSITIVE_INFINITY;

export class PodLives {
  private readonly byUid = new Map<string, PodLife>();
  /** The latest pod of each namespace and name. */
  private readonly byName = new Map<string, PodLife>();
  /** By server. */
  private readonly replacingSinceMs = new Map<string, number>();
  private readonly controlMachines = new Set<string>();
  /** The namespaces and names of the pods whose files a fault has damaged. */
  private readonly damaged = new Set<string>();
  private readonly objects: StoredObjects;
  readonly #images: readonly RegistryImage[];

  constructor(objects: StoredObjects, images: readonly RegistryImage[] = []) {
    this.objects = objects;
    this.#images = images;
  }

  handlePod(pod: Pod, isGone: boolean, nowMs: number): void {
    const { name, uid = '', deletionTimestamp } = pod.metadata;
    const life = this.byUid.getOrInsertComputed(uid, () => {
      const party = newParty(name, uid, '', nowMs);
      const created = { party, pod, running: new Set<string>(), changedMs: -never, unreadySinceMs: nowMs };
      this.byName.set(fullNameOf(pod), created);
      return created;
    });
    const before = life.pod;
    life.pod = pod;
    life.party.machine = pod.spec.nodeName ?? '';
    if (isReady(before) && !isReady(pod)) this.#handleUnready(life, nowMs);
    else if (!isReady(before) && isReady(pod)) this.#handleReady(life, before, nowMs);
    const hasEnded = pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
    if (isGone || hasEnded || deletionTimestamp !== undefined)
      life.party.deletedMs = Math.min(life.party.deletedMs, nowMs);
  }

  handleSpawned({ address, kind, machine }: SpawnedActor, nowMs: number): void {
    if (address.split('.')[1] === 'master') this.controlMachines.add(machine);
    const life = this.#lifeAt(address);
    if (life === undefined) return;
    const { party, pod, running } = life;
    const { containers } = pod.spec;
    if (kind === 'pause') life.changedMs = nowMs;
    if (kind !== 'container' || !containers.some(({ name }) => name === containerAt(address))) return;
    running.add(address);
    if (running.size < containers.length) return;
    party.runs.push({ fromMs: nowMs, untilMs: never, hasExited: false });
    if (!isReady(pod)) beginStart(party, nowMs);
    const startupMs = Math.max(
      ...containers.map(({ image = '' }) => findDescription(this.#images, image)?.workload?.startupMs ?? 0),
    );
    if (startupMs > 0) party.delays.push({ fromMs: nowMs, untilMs: nowMs + startupMs });
  }

  handleEnded({ address, reason }: EndedActor, nowMs: number): void {
    const life = this.#lifeAt(address);
    const run = life?.party.runs.at(-1);
    if (!life?.running.delete(address) || run?.untilMs !== never) return;
    run.untilMs = nowMs;
    run.hasExited = reason !== 'crashed';
  }

  /** Handles an answer of the DNS. One that lacks a pod which it should have is from before the pod's last change. */
  handleLookup(name: string, addresses: readonly string[], nowMs: number, caller = ''): void {
    const host = hostOf(name);
    const isRecent = ({ changedMs }: PodLife) => nowMs <= changedMs + dnsCacheMs;
    if (![...this.byName.values()].some(isRecent)) return;
    for (const life of this.#livesBehind(name, caller)) {
      const { party, pod, changedMs } = life;
      if (!this.#isLatest(life) || !isRecent(life) || addresses.includes(pod.status?.podIP ?? '')) continue;
      const isHeadless = ({ metadata, spec }: Service) => metadata.name === host && spec.clusterIP === 'None';
      const isNamed = host === party.name || this.#servicesOf(pod).some(isHeadless);
      if (!isNamed || (!isReady(pod) && this.#needsReadiness(pod))) continue;
      if (party.delays.at(-1)?.fromMs === changedMs) party.delays.pop();
      party.delays.push({ fromMs: changedMs, untilMs: nowMs });
    }
  }

  /** A member with a new volume takes part only once the adapter has replaced it. */
  handleReplacing(server: string, nowMs: number): void {
    this.replacingSinceMs.getOrInsertComputed(server, () => nowMs);
  }

  handleReplaced(server: string, untilMs: number, caller: string): void {
    const fromMs = this.replacingSinceMs.get(server) ?? untilMs;
    this.replacingSinceMs.delete(server);
    this.#lifeNamed(server, caller)?.party.delays.unshift({ fromMs, untilMs });
  }

  handleDamage(ends: readonly FaultEnd[]): void {
    for (const end of ends) {
      const life = end !== '*' && 'podUid' in end ? this.byUid.get(end.podUid) : undefined;
      if (life !== undefined) this.damaged.add(fullNameOf(life.pod));
    }
  }

  isDamaged(server: string, caller: string): boolean {
    return (
      this.damaged.size > 0 && this.#livesBehind(server, caller).some(({ pod }) => this.damaged.has(fullNameOf(pod)))
    );
  }

  /** Returns when the pods behind a server have last started. One that is named after a pod is gone once that pod is. */
  startOf(server: string, caller: string): number | undefined {
    const named = this.#lifeNamed(server, caller);
    const exists = (pod: Pod) => named !== undefined && fullNameOf(pod) === fullNameOf(named.pod);
    if (named !== undefined && ![...this.objects.of<Pod>('pods').values()].some(exists)) return undefined;
    return Math.max(0, ...this.#livesBehind(server, caller).map(({ party }) => party.runs.at(-1)?.fromMs ?? 0));
  }

  /** Returns the names of the pods that a server names, or that its Service selects. */
  namesBehind(server: string, caller: string): string[] {
    return [...new Set(this.#livesBehind(server, caller).map(({ party }) => party.name))];
  }

  /** The members are the pods behind the servers, and the other replicas of those. */
  findSystem(servers: readonly string[], clientsAddress: string): ServedSystem {
    const ownerOf = ({ pod }: PodLife) => controllerOf(pod)?.uid ?? pod.metadata.uid;
    const clients = this.#lifeAt(clientsAddress);
    const lives = [...this.byUid.values()].filter((life) => life !== clients);
    const called = servers.flatMap((server) => this.#livesBehind(server, clientsAddress));
    const owners = new Set(called.filter((life) => life !== clients).map(ownerOf));
    const members = lives.filter((life) => owners.has(ownerOf(life)));
    const isBystander = ({ pod, party }: PodLife) =>
      party.runs.length === 0 || ['DaemonSet', 'Job'].includes(controllerOf(pod)?.kind ?? '');
    const others = lives.filter((life) => !owners.has(ownerOf(life)) && !isBystander(life));
    const machines = [...this.controlMachines].map((machine) => ({
      ...newParty(machine, '', machine, 0),
      runs: [{ fromMs: 0, untilMs: never, hasExited: false }],
    }));
    return {
      members: members.map(({ party }) => party),
      clients: clients?.party,
      others: [...others.map(({ party }) => party), ...machines],
    };
  }

  /** The status of a pod tells of a restart a moment later. */
  #handleUnready(life: PodLife, nowMs: number): void {
    const startMs = life.party.runs.at(-1)?.fromMs ?? -never;
    life.unreadySinceMs = nowMs;
    if (nowMs - startMs < 5000) beginStart(life.party, startMs);
  }

  /** If clients reach only ready pods, they have waited for the probe: for its first time, and for the last one. */
  #handleReady(life: PodLife, before: Pod, nowMs: number): void {
    const { party, pod, unreadySinceMs } = life;
    const start = party.starts.at(-1);
    const startMs = start?.untilMs === never ? start.fromMs : undefined;
    if (start !== undefined) start.untilMs = Math.min(start.untilMs, nowMs);
    if (!this.#needsReadiness(pod)) return;
    life.changedMs = nowMs;
    // The pods of a silent node are marked unready, whatever their probes say.
    const isMarked = conditionOf(before.status?.conditions, 'ContainersReady')?.status === 'True';
    const probes = pod.spec.containers.flatMap(({ startupProbe, readinessProbe }) =>
      [startupProbe ?? [], readinessProbe ?? []].flat(),
    );
    const mostMs = (seconds: readonly number[]) => 1000 * Math.max(0, ...seconds);
    const firstMs = mostMs(probes.map(({ initialDelaySeconds = 0 }) => initialDelaySeconds));
    const lastMs = mostMs(
      probes.map(({ periodSeconds = 10, successThreshold = 1 }) => periodSeconds * successThreshold),
    );
    if (startMs !== undefined) party.delays.push({ fromMs: startMs, untilMs: Math.min(nowMs, startMs + firstMs) });
    party.delays.push({ fromMs: isMarked ? unreadySinceMs : Math.max(unreadySinceMs, nowMs - lastMs), untilMs: nowMs });
  }

  #needsReadiness(pod: Pod): boolean {
    return this.#servicesOf(pod).some(({ spec }) => !spec.publishNotReadyAddresses);
  }

  #servicesOf({ metadata: { namespace, labels } }: Pod): Service[] {
    return [...this.objects.of<Service>('services').values()].filter(
      ({ metadata, spec: { selector } }) =>
        metadata.namespace === namespace &&
        selector !== undefined &&
        matchesLabels(selectorFromLabels(selector), labels),
    );
  }

  /**
   * `caller` is the address of an actor in the pod that uses the server's name. A name without a namespace is sought in
   * that pod's. If nothing there has it, it may be an alias for any other.
   */
  #livesBehind(server: string, caller: string): PodLife[] {
    const [host, second, third] = domainLabelsOf(server);
    const own = this.#lifeAt(caller)?.pod.metadata.namespace;
    const isService = ({ metadata }: Service) => metadata.name === host;
    const all = [...this.byUid.values()].filter(
      ({ pod }) => pod.metadata.name === host || this.#servicesOf(pod).some(isService),
    );
    // `POD.SERVICE.NAMESPACE` or `SERVICE.NAMESPACE`.
    const near = all.filter(
      ({ pod: { metadata } }) => metadata.namespace === ((metadata.name === host ? third : second) ?? own),
    );
    return near.length > 0 ? near : all;
  }

  /** Returns the latest pod that a server is named after. */
  #lifeNamed(server: string, caller: string): PodLife | undefined {
    return this.#livesBehind(server, caller).findLast(({ party }) => party.name === hostOf(server));
  }

  #isLatest(life: PodLife): boolean {
    return this.byName.get(fullNameOf(life.pod)) === life;
  }

  #lifeAt(address: string): PodLife | undefined {
    return podOf(address) === undefined ? undefined : this.byUid.get(podUidOf(address));
  }
}

function fullNameOf({ metadata }: Pod): string {
  return `${metadata.namespace}/${metadata.name}`;
}

/** Returns `db-0` and `db` for `nats://db-0.db:4222`. */
function domainLabelsOf(server: string): string[] {
  return server.replace(/^\w+:\/\/|[:/].*/g, '').split('.');
}

function beginStart({ starts }: Party, fromMs: number): void {
  const last = starts.at(-1);
  if (last !== undefined) last.untilMs = Math.min(last.untilMs, fromMs);
  starts.push({ fromMs, untilMs: never });
}

function newParty(name: string, podUid: string, machine: string, createdMs: number): Party {
  return { name, podUid, machine, createdMs, deletedMs: never, runs: [], delays: [], starts: [] };
}

function containerAt(address: string): string {
  return unescapeToken(address.slice(address.lastIndexOf('.') + 1));
}
