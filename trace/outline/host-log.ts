/** Finds out what happened to the hosts of a merged trace: which ones died, stalled, lost their link, or came back. */

import { messageId } from '../../protocol/message.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import {
  hostStopped,
  type MessageDelivered,
  type MessageDropped,
  type TraceRecord,
} from '../../protocol/trace/records.ts';
import { hostNoteIn } from '../hosts/host-notes.ts';
import { lossReasons } from '../hosts/loss-reasons.ts';
import { stallIn } from '../stall-watch.ts';
import { findFaults, includes } from './network-faults.ts';
import { NetworkLog } from './network-log.ts';
import { faultOfHost, type HostAbsence, type HostFault } from './outage.ts';

/** Returns whether the actors of a host have outlived its outage. */
export function keepsActors({ how }: Pick<HostAbsence, 'how'>): boolean {
  return how !== 'died' && how !== 'stopped' && how !== 'silent';
}

/** One process of a host. */
interface HostLife {
  readonly epochMs: number;
  /** When it started, which may be before the trace, and when it last did something. */
  readonly fromMs: number;
  lastMs: number;
  /** Why its records end, if the trace says so. */
  why: string | undefined;
}

/** A message between two hosts. */
interface Crossing {
  readonly hosts: readonly [from: string, to: string];
  readonly sentMs: number;
}

/** A shorter silence, or a shorter delay, is taken for load. In ms. */
const outageMinMs = 3_000;
/** The same for hosts that wait for each other, among which load delays no message that long. */
const pacedOutageMinMs = 1_500;
/** A host without traffic renews the leases of its nodes every 10 s, and may do nothing else. */
const idleMsMax = 12_000;
/** An address of a node or a replica, up to where it says whose it is. */
const ownerForm = /^[^.]+\.(node\.[^.]+|master\.[^.]+\.\d+|host\.[^.]+)/;

/** The hosts of a trace. It handles the records in their order. */
export class HostLog {
  /** The host of each node, replica and host address: `node.b-1`, `master.etcd.0`. */
  readonly #owners = new Map<string, string>();
  readonly #nodes = new Map<string, string>();
  readonly #lives = new Map<string, HostLife[]>();
  /** The messages that have not arrived yet, by ID. */
  readonly #underway = new Map<string, { host: string; to: string; sentMs: number }>();
  /** The hosts that were dead when the trace began. */
  readonly #deadBefore = new Set<string>();
  readonly #late: Crossing[] = [];
  /** By host: the tenths of seconds in which a message from or to it was sent that arrived in time. */
  readonly #contacts = new Map<string, Set<number>>();

  /** The stalls that the hosts have noticed themselves, and the gaps after which the same process went on. */
  readonly #absences: (HostAbsence & { readonly toMs: number })[] = [];
  readonly #network = new NetworkLog();
  /** Whether the first records of a host are lost. Its messages then look like those of others that never arrived. */
  #lacksBeginning = false;
  #lateMinMs = pacedOutageMinMs;

  get hosts(): string[] {
    return [...this.#lives.keys()].sort();
  }

  /** The hosts that were dead throughout. The trace does not say what had run on them. */
  get deadHosts(): string[] {
    return [...this.#deadBefore].filter((host) => !this.#lives.has(host));
  }

  /** Returns the nodes of a host, and its replicas as `master.etcd.0`. */
  partOf(host: string): { nodes: string[]; replicas: string[] } {
    const own = (all: ReadonlyMap<string, string>) => [...all.keys()].filter((one) => all.get(one) === host);
    return { nodes: own(this.#nodes), replicas: own(this.#owners).filter((one) => one.startsWith('master.')) };
  }

  /** Handles a record; `atMs` is its time on the common clock. */
  handleRecord(record: TraceRecord, atMs: number): void {
    const { host } = record;
    if (record.what === 'records.lost') {
      if (record.why === lossReasons.dead) this.#deadBefore.add(host);
      if (record.why !== lossReasons.killed && record.why !== lossReasons.gone) return;
    }
    if (record.what === 'host.begun') {
      const { epochMs, actors, version = '' } = record.about;
      if (!isPacedVersion(version)) this.#lateMinMs = outageMinMs;
      this.#network.handleBeginning(host, atMs);
      const lives = this.#lives.getOrInsert(host, []);
      const last = lives.at(-1);
      if (last?.epochMs === epochMs && last.why === lossReasons.gone)
        this.#absences.push({ host, how: 'unreachable', fromMs: last.lastMs, toMs: atMs });
      if (last?.epochMs !== epochMs)
        lives.push({ epochMs, fromMs: atMs - (record.atMs - epochMs), lastMs: atMs, why: undefined });
      for (const [address] of actors) this.#place(address, host);
    }
    const life = this.#lives.get(host)?.at(-1);
    this.#lacksBeginning ||= life === undefined && record.what === 'message.sent';
    if (life === undefined) return;
    life.lastMs = Math.max(life.lastMs, atMs);
    life.why = record.what === 'host.ended' || record.what === 'records.lost' ? record.why : undefined;
    const note = hostNoteIn(record);
    if (note !== undefined) this.#network.handleNote(host, note, atMs);
    else if (record.what === 'actor.spawned') this.#place(record.address, host);
    else if (record.what === 'fault.told') this.#addStall(host, record.fault, atMs);
    else if (record.what === 'message.sent')
      this.#underway.set(messageId(record.message), { host, to: record.message.to, sentMs: atMs });
    else if (record.what === 'message.delivered' || record.what === 'message.dropped')
      this.#handleArrival(record, atMs);
  }

  /** Returns all outages in order. `isDelayed` tells whether a fault that delays messages was in force at a time. */
  outages(beginMs: number, endMs: number, isDelayed: (atMs: number) => boolean): HostFault[] {
    const ends = this.hosts.flatMap((host) => this.#endsOf(host, endMs));
    const absences = this.#absences.map((one) => (one.toMs < endMs ? one : { ...one, toMs: undefined }));
    const noted = findFaults(this.#network, {
      absences: [...ends, ...absences],
      isControl: (host) => this.#replicas(host) > 0,
      isRecorded: (host, atMs) =>
        (this.#lives.get(host) ?? []).some(({ fromMs, lastMs }) => fromMs <= atMs && atMs <= lastMs),
    });
    // Where the hosts have kept notes, late messages around a fault are its effect.
    const known = noted
      .flatMap((fault) => fault.absences)
      .filter(({ host, how }) => how !== 'unwritable' && this.#network.hosts.includes(host));
    const isExplained = ({ hosts, sentMs }: Crossing) =>
      known.some((one) => hosts.includes(one.host) && includes(one, sentMs, outageMinMs));
    const guessed = this.#lostLinks(
      beginMs,
      endMs,
      (one) => this.#lacksBeginning || isDelayed(one.sentMs) || isExplained(one),
    );
    return [...noted, ...guessed.map(faultOfHost)].sort((a, b) => a.fromMs - b.fromMs);
  }

  /** Returns the host of an address, or one with a member of a group such as `c.master.apiserver`. */
  hostOf(address: string): string | undefined {
    return this.#owners.get((ownerForm.exec(address) ?? ownerForm.exec(`${address}.0`))?.[1] ?? '');
  }

  #addStall(host: string, words: string, atMs: number): void {
    const stall = stallIn(words);
    if (stall === undefined) return;
    const fromMs = atMs - stall.agoMs;
    this.#absences.push({ host, how: 'stalled', fromMs, toMs: fromMs + stall.ms });
  }

  /** To the others, a host that stands still looks like one that is cut off. */
  #isInAbsence({ hosts, sentMs }: Crossing): boolean {
    return this.#absences.some(
      ({ host, fromMs, toMs }) => hosts.includes(host) && fromMs - this.#lateMinMs <= sentMs && sentMs <= toMs,
    );
  }

  #place(address: string, host: string): void {
    const owner = ownerForm.exec(address)?.[1];
    const node = nodeOf(address);
    if (owner !== undefined) this.#owners.set(owner, host);
    if (node !== undefined) this.#nodes.set(node, host);
  }

  #handleArrival(record: MessageDelivered | MessageDropped, atMs: number): void {
    const { message, host } = record;
    const sent = this.#underway.get(messageId(message));
    this.#underway.delete(messageId(message));
    const isSendMissing = record.what === 'message.delivered' && record.isUnordered;
    const sender = sent?.host ?? (isSendMissing ? this.hostOf(message.from) : host) ?? host;
    if (sender === host) return;
    const crossing = { hosts: [sender, host], sentMs: sent?.sentMs ?? atMs } as const;
    if (atMs - crossing.sentMs >= this.#lateMinMs) this.#late.push(crossing);
    else
      for (const one of crossing.hosts)
        this.#contacts.getOrInsertComputed(one, () => new Set()).add(Math.floor(atMs / 100));
  }

  #endsOf(host: string, endMs: number): HostAbsence[] {
    const lives = this.#lives.get(host) ?? [];
    const ends = lives.flatMap(({ lastMs, why }, i): HostAbsence[] => {
      const toMs = lives[i + 1]?.fromMs;
      const outage = { host, fromMs: Math.min(lastMs, toMs ?? lastMs), toMs };
      // Hosts that are stopped together at the end are no incident.
      if (why === hostStopped) return (toMs ?? endMs - outageMinMs) > lastMs ? [{ ...outage, how: 'stopped' }] : [];
      if (why === lossReasons.killed || toMs !== undefined) return [{ ...outage, how: 'died' }];
      // A host whose recording ended for another reason went on.
      const isSilent =
        (why ?? lossReasons.gone) === lossReasons.gone && endMs - lastMs >= this.#silenceMsMax(host, lastMs);
      return isSilent ? [{ ...outage, how: 'silent' }] : [];
    });
    const earlier = { host, how: 'died', fromMs: Number.NEGATIVE_INFINITY, toMs: lives[0]?.fromMs } as const;
    return this.#deadBefore.has(host) ? [earlier, ...ends] : ends;
  }

  /** Returns how long a living host can be without records: not long, if messages were sent to it. */
  #silenceMsMax(host: string, lastMs: number): number {
    const isAsked = [...this.#underway.values()].some(({ to, sentMs }) => sentMs > lastMs && this.hostOf(to) === host);
    return isAsked ? outageMinMs : idleMsMax;
  }

  /**
   * A host has lost contact where messages from or to it were lost or late, and none got through. Such a message has
   * two hosts, so the period that explains the most of them is taken first. They do not tell what has failed.
   */
  #lostLinks(beginMs: number, endMs: number, isExplained: (crossing: Crossing) => boolean): HostAbsence[] {
    const lost = [...this.#underway.values()].flatMap(({ host, to, sentMs }): Crossing[] => {
      const receiver = this.hostOf(to);
      return receiver === undefined || receiver === host ? [] : [{ hosts: [host, receiver], sentMs }];
    });
    const isUp = (host: string, atMs: number) =>
      this.#lives.get(host)?.some(({ fromMs, lastMs }) => fromMs + outageMinMs < atMs && atMs + outageMinMs < lastMs);
    let open = [...lost, ...this.#late].filter(
      (one) => !isExplained(one) && !this.#isInAbsence(one) && one.hosts.every((host) => isUp(host, one.sentMs)),
    );
    const silences = this.hosts.flatMap((host) => this.#silencesOf(host, beginMs, endMs));
    const found: HostAbsence[] = [];
    for (;;) {
      const [best] = silences
        .map((silence) => ({ ...silence, explained: open.filter((one) => isWithin(one, silence)) }))
        .filter(({ explained, toMs }) => explained.length > 1 && toMs - firstOf(explained) >= this.#lateMinMs)
        // Of two hosts that only talk to each other, the one without the control plane is cut off.
        .sort((a, b) => b.explained.length - a.explained.length || this.#replicas(a.host) - this.#replicas(b.host));
      if (best === undefined) return joinOutages(found);
      const { host, toMs, explained } = best;
      found.push({ host, how: 'no contact', fromMs: firstOf(explained), toMs: toMs < endMs ? toMs : undefined });
      open = open.filter((one) => !isWithin(one, best));
    }
  }

  #replicas(host: string): number {
    return this.partOf(host).replicas.length;
  }

  #silencesOf(host: string, beginMs: number, endMs: number): Silence[] {
    const times = [...(this.#contacts.get(host) ?? [])].map((tenth) => tenth * 100).sort((a, b) => a - b);
    return [beginMs, ...times]
      .map((fromMs, i) => ({ host, fromMs, toMs: times[i] ?? endMs }))
      .filter(({ fromMs, toMs }) => toMs - fromMs >= this.#lateMinMs);
  }
}

/** Joins the outages of a host that follow each other closely. While a link comes back, single messages get through. */
function joinOutages(outages: readonly HostAbsence[]): HostAbsence[] {
  const joined: HostAbsence[] = [];
  for (const outage of outages.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const i = joined.findLastIndex(({ host }) => host === outage.host);
    const last = joined[i];
    if (last?.toMs !== undefined && outage.fromMs - last.toMs < outageMinMs) joined[i] = { ...last, toMs: outage.toMs };
    else joined.push(outage);
  }
  return joined;
}

/** Hosts wait for each other from 0.5.0 on. */
const isPacedVersion = (version: string) => /^(0\.([5-9]|\d\d)|[1-9])/.test(version);

/** A period in which a host had no contact with others. */
interface Silence {
  readonly host: string;
  readonly fromMs: number;
  readonly toMs: number;
}

function isWithin({ hosts, sentMs }: Crossing, { host, fromMs, toMs }: Silence): boolean {
  return fromMs <= sentMs && sentMs < toMs && hosts.includes(host);
}

function firstOf(crossings: readonly Crossing[]): number {
  return crossings.reduce((least, { sentMs }) => Math.min(least, sentMs), Number.POSITIVE_INFINITY);
}
