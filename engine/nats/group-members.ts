/**
 * The live members of queue groups. A machine without power cannot leave its groups, so NATS keeps giving it its share
 * for minutes. The same goes for the old subscriptions of a host whose server has lost power.
 *
 * So a sender keeps probing each group that it uses, and a host answers only while its lease is valid. As long as some
 * probes get no answer, the sender picks a member itself, among those that do answer. As with `HostRoutes`, an answer
 * proves that NATS lets that host receive the group's messages.
 */

import { randomInt } from 'node:crypto';
import { isBundleSubject, unguessableNumber } from './host-routes.ts';

/** NATS gives each probe to one member, so it takes several to find them all. */
const probesPerRound = { healthy: 2, suspect: 12, first: 36 };
/** For how many rounds an answer is awaited, and then counts. */
const answerRounds = 2;
/** By this round, the first probes are judged. */
const firstRounds = answerRounds + 1;
/** A group is healthy again after so many rounds in which every probe was answered. */
const suspectRounds = 10;
/** A group is forgotten after so many rounds without a message. */
const unusedRounds = 3_600;

interface ProbedGroup {
  /** The round of each member's last answer, by its subject for bundles. */
  readonly members: Map<string, number>;
  suspectUntil: number;
  usedIn: number;
}

/** The groups that one transport sends to. */
export class GroupMembers {
  readonly #inbox: string;
  readonly #probe: (group: string, reply: string) => void;
  readonly #groups = new Map<string, ProbedGroup>();
  readonly #probes = new Map<number, { readonly group: ProbedGroup; readonly round: number }>();
  #round = 0;

  /** The groups in `usual` are probed even before their first message, and are suspect until their first probes are answered. */
  constructor(inbox: string, usual: readonly string[], probe: (group: string, reply: string) => void) {
    this.#inbox = inbox;
    this.#probe = probe;
    for (const subject of usual)
      this.#groups.set(subject, {
        members: new Map(),
        suspectUntil: firstRounds,
        usedIn: Number.POSITIVE_INFINITY,
      });
  }

  /** Returns the subject of the member that gets the next frame; undefined to let NATS choose. */
  choose(subject: string): string | undefined {
    const group = this.#groups.getOrInsertComputed(subject, () => ({ members: new Map(), suspectUntil: 0, usedIn: 0 }));
    group.usedIn = Math.max(group.usedIn, this.#round);
    if (this.#round >= group.suspectUntil || group.members.size === 0) return undefined;
    return [...group.members.keys()][randomInt(group.members.size)];
  }

  /** Handles a member's subject, or an empty one if NATS knows of no member. Returns whether it answers a probe. */
  handleAnswer(number: number, member: string): boolean {
    const { group } = this.#probes.get(number) ?? {};
    if (isBundleSubject(member, this.#inbox)) group?.members.set(member, this.#round);
    else if (member === '') group?.members.clear();
    const isProbe = this.#probes.delete(number);
    if (group?.suspectUntil === firstRounds && !this.#isAwaited(group)) group.suspectUntil = 0;
    return isProbe;
  }

  /** Forgets a member whose host has left. */
  forget(member: string): void {
    for (const { members } of this.#groups.values()) members.delete(member);
  }

  /** Judges the earlier probes, and sends new ones. Call it about once a second. */
  nextRound(): void {
    const round = ++this.#round;
    for (const [number, probe] of this.#probes) {
      if (round - probe.round < answerRounds) break;
      probe.group.suspectUntil = round + suspectRounds;
      this.#probes.delete(number);
    }
    for (const [subject, group] of this.#groups) {
      for (const [member, answeredIn] of group.members)
        if (round - answeredIn > answerRounds) group.members.delete(member);
      if (round - group.usedIn > unusedRounds) this.#groups.delete(subject);
      else this.#sendProbes(subject, group);
    }
  }

  #isAwaited(group: ProbedGroup): boolean {
    return [...this.#probes.values()].some((probe) => probe.group === group);
  }

  #sendProbes(subject: string, group: ProbedGroup): void {
    const health = this.#round < group.suspectUntil ? 'suspect' : 'healthy';
    const count = probesPerRound[this.#round === 1 ? 'first' : health];
    const numbers = Array.from({ length: count }, unguessableNumber);
    for (const number of numbers) this.#probes.set(number, { group, round: this.#round });
    for (const number of numbers) this.#probe(subject, `${this.#inbox}.${number}`);
  }
}
