/** Keeps when the containers of each pod have run, and finds the members of the system that clients call. */

import type { EndedActor, SpawnedActor } from '../../../engine/core/recorder.ts';
import { hostOf } from '../../../protocol/client-history.ts';
import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import { matchesLabels, selectorFromLabels } from '../../../protocol/kubernetes/selectors/label-selectors.ts';
import { getOrCreate } from '../../../protocol/memoize.ts';
import type { Pod, Service } from '../../../protocol/objects.ts';
import { podOf, unescapeToken } from '../../../protocol/subjects.ts';
import { podUidOf } from '../cluster/pod-process.ts';
import type { StoredObjects } from '../cluster/stored-objects.ts';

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
  /** When the others may not have known it: it had a new address, or a new volume and was not replaced yet. */
  readonly unknownAt: { readonly fromMs: number; untilMs: number }[];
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
}

/** For how long the cluster's DNS keeps an answer, also one that a name does not exist. */
const dnsCacheMs = 30_000;
const never = Number.POSITIVE_INFINITY;

export class PodLives {
  private readonly byUid = new Map<string, PodLife>();
  /** The latest pod of each name. */
  private readonly byName = new Map<string, PodLife>();
  /** By server. */
  private readonly replacingSinceMs = new Map<string, number>();
  private readonly controlMachines = new Set<string>();

  handlePod(pod: Pod, isGone: boolean, nowMs: number): void {
    const { name, uid = '', deletionTimestamp } = pod.metadata;
    const life = getOrCreate(this.byUid, uid, () => {
      const created = { party: newParty(name, uid, '', nowMs), pod, running: new Set<string>() };
      this.byName.set(name, created);
      return created;
    });
    life.pod = pod;
    life.party.machine = pod.spec.nodeName ?? '';
    const hasEnded = pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
    if (isGone || hasEnded || deletionTimestamp !== undefined)
      life.party.deletedMs = Math.min(life.party.deletedMs, nowMs);
  }

  handleSpawned({ address, kind, machine }: SpawnedActor, nowMs: number): void {
    if (address.split('.')[1] === 'master') this.controlMachines.add(machine);
    const life = this.#lifeAt(address);
    if (life === undefined) return;
    const { party, pod, running } = life;
    if (kind === 'pause') party.unknownAt.push({ fromMs: nowMs, untilMs: nowMs + dnsCacheMs });
    if (kind !== 'container' || !pod.spec.containers.some(({ name }) => name === containerAt(address))) return;
    running.add(address);
    if (running.size === pod.spec.containers.length)
      party.runs.push({ fromMs: nowMs, untilMs: never, hasExited: false });
  }

  handleEnded({ address, reason }: EndedActor, nowMs: number): void {
    const life = this.#lifeAt(address);
    const run = life?.party.runs.at(-1);
    if (!life?.running.delete(address) || run?.untilMs !== never) return;
    run.untilMs = nowMs;
    run.hasExited = reason !== 'crashed';
  }

  /** A server that has answered under its name can be found. */
  handleServed(server: string, nowMs: number): void {
    const last = this.byName.get(hostOf(server))?.party.unknownAt.at(-1);
    if (last !== undefined && last.untilMs > nowMs) last.untilMs = nowMs;
  }

  /** A member with a new volume takes part only once the adapter has replaced it. */
  handleReplacing(server: string, nowMs: number): void {
    getOrCreate(this.replacingSinceMs, server, () => nowMs);
  }

  handleReplaced(server: string, untilMs: number): void {
    const fromMs = this.replacingSinceMs.get(server) ?? untilMs;
    this.replacingSinceMs.delete(server);
    this.byName.get(hostOf(server))?.party.unknownAt.unshift({ fromMs, untilMs });
  }

  /** The members are the pods that the servers name, or that their Services select, and the other replicas of those. */
  findSystem(servers: readonly string[], clientsAddress: string, objects: StoredObjects): ServedSystem {
    const hosts = new Set(servers.map(hostOf));
    const selectors = [...objects.of<Service>('services').values()]
      .filter(({ metadata, spec }) => hosts.has(metadata.name) && spec.selector !== undefined)
      .map(({ spec }) => selectorFromLabels(spec.selector));
    const isCalled = ({ metadata }: Pod) =>
      hosts.has(metadata.name) || selectors.some((selector) => matchesLabels(selector, metadata.labels));
    const ownerOf = (pod: Pod) => controllerOf(pod)?.uid ?? pod.metadata.uid;
    const clients = this.#lifeAt(clientsAddress);
    const lives = [...this.byUid.values()].filter((life) => life !== clients);
    const owners = new Set(lives.flatMap(({ pod }) => (isCalled(pod) ? [ownerOf(pod)] : [])));
    const members = lives.filter(({ pod }) => owners.has(ownerOf(pod)));
    const isBystander = ({ pod }: PodLife) => ['DaemonSet', 'Job'].includes(controllerOf(pod)?.kind ?? '');
    const others = lives.filter((life) => !owners.has(ownerOf(life.pod)) && !isBystander(life));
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

  #lifeAt(address: string): PodLife | undefined {
    return podOf(address) === undefined ? undefined : this.byUid.get(podUidOf(address));
  }
}

function newParty(name: string, podUid: string, machine: string, createdMs: number): Party {
  return { name, podUid, machine, createdMs, deletedMs: never, runs: [], unknownAt: [] };
}

function containerAt(address: string): string {
  return unescapeToken(address.slice(address.lastIndexOf('.') + 1));
}
