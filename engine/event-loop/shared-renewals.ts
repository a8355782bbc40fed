/**
 * Shared renewals: one actor sends its heartbeat for others whose own would fare the same way, and these leave theirs out.
 *
 * A group has the actors that use one server and renew within the same second. Each time its sender renews, it names the
 * members that are alive and that no fault can reach. Any other member leaves the group and renews by itself at once, and
 * so do all if the sender fails. So nothing has to predict what a fault would do.
 */

import { delayOf } from '../../protocol/fast-forward.ts';
import type { RenewalsShared } from '../../protocol/messages/system.ts';
import type { ActorInstance } from '../core/actor-slot.ts';
import type { EngineCore } from '../core/engine-core.ts';
import { makeSystemEnvelope } from '../core/envelope.ts';
import type { SharedRenewalHooks } from '../core/fast-forward-hooks.ts';
import type { CancellableTask, Timer } from '../core/queued-event.ts';
import { deliver } from './delivery.ts';
import { recordLeftOutRead } from './left-out-streams.ts';
import { farUs } from './skipped-timers.ts';

/** The most members of a group. Their names are part of each renewal. */
const membersMax = 500;
/** µs after its sender's renewal in which others can join a group. Their heartbeats move by at most this much. */
const joinUs = 1_000_000;

/** An actor with the timer of its renewals. */
interface Renewer {
  readonly instance: ActorInstance;
  readonly timer: Timer;
}

/** The groups of a run. */
export class SharedRenewals implements SharedRenewalHooks {
  private readonly core: EngineCore;
  /** The group of each sender and member. */
  private readonly groups = new Map<ActorInstance, RenewalGroup>();
  /** The group with room that has renewed last, by its server. */
  private readonly open = new Map<string, RenewalGroup>();

  constructor(core: EngineCore) {
    this.core = core;
  }

  leavesOut(timer: Timer, instance: ActorInstance): boolean {
    const { renews } = instance.definition.fastForward ?? {};
    if (renews?.sharing === undefined || renews.delay !== delayOf(timer.name)) return false;
    const { core, groups } = this;
    const server = undisturbedServer(core, instance);
    const group = groups.get(instance);
    if (group !== undefined && group.sender.instance !== instance) {
      core.schedule(timer, core.nowUs + farUs, instance.slot);
      return true;
    }
    if (group !== undefined && group.server === server && group.members.length > 0) this.#renew(group);
    else {
      group?.dissolve();
      if (server !== undefined) this.#join({ instance, timer }, server);
    }
    return false;
  }

  /** Adds an actor to the open group, or begins one. It still sends the renewal that is due now. */
  #join(renewer: Renewer, server: string): void {
    const { core, groups } = this;
    const open = this.open.get(server);
    const group = open?.isOpen ? open : new RenewalGroup(core, groups, renewer, server);
    groups.set(renewer.instance, group);
    if (group === open) group.add(renewer);
    else this.#renew(group);
  }

  #renew(group: RenewalGroup): void {
    group.renew();
    if (group.isOpen) this.open.set(group.server, group);
  }
}

/** A sender and the members that it renews for. As a task it checks that the sender goes on. */
class RenewalGroup implements CancellableTask {
  handle = -1;
  readonly sender: Renewer;
  readonly server: string;
  members: Renewer[] = [];
  private readonly core: EngineCore;
  private readonly groups: Map<ActorInstance, RenewalGroup>;
  private renewedUs = 0;
  /** Whether the sender knows the present members. */
  private isTold = true;

  constructor(core: EngineCore, groups: Map<ActorInstance, RenewalGroup>, sender: Renewer, server: string) {
    this.core = core;
    this.groups = groups;
    this.sender = sender;
    this.server = server;
  }

  get isOpen(): boolean {
    return this.handle >= 0 && this.members.length < membersMax && this.core.nowUs - this.renewedUs < joinUs;
  }

  add(member: Renewer): void {
    this.members.push(member);
    this.isTold = false;
  }

  /** Decides whom the renewal that is due now stands for. */
  renew(): void {
    const { core } = this;
    const { instance } = this.sender;
    this.renewedUs = core.nowUs;
    this.#keep(({ instance, timer }) => timer.handle >= 0 && undisturbedServer(core, instance) === this.server);
    this.#checkAt(
      core.nowUs + Math.ceil((instance.definition.fastForward?.renews?.everyMs(instance.self) ?? 0) * 1000),
    );
  }

  /** A period has passed. Unless the sender is about to renew again, the members have to. */
  fire(): void {
    this.handle = -1;
    const { core } = this;
    const { instance, timer } = this.sender;
    const waits = timer.handle >= 0 && undisturbedServer(core, instance) === this.server;
    const dueUs = waits ? core.queue.timeOf(timer.handle) : Number.POSITIVE_INFINITY;
    if (dueUs < core.nowUs + joinUs) this.#checkAt(dueUs + 1);
    else this.dissolve();
  }

  dissolve(): void {
    this.core.cancel(this);
    this.groups.delete(this.sender.instance);
    this.#keep(() => false);
  }

  /** The check belongs to no process, so that a pause of the sender does not hold it up. */
  #checkAt(atUs: number): void {
    this.core.cancel(this);
    this.core.schedule(this, atUs, this.core.slotOf('shared-renewals'));
  }

  /** Lets the other members go, and tells the sender who is left. */
  #keep(stays: (member: Renewer) => boolean): void {
    const kept: Renewer[] = [];
    for (const member of this.members) {
      if (stays(member)) kept.push(member);
      else this.#release(member);
    }
    this.members = kept;
    if (!this.isTold) this.#tellSender();
  }

  #release({ instance, timer }: Renewer): void {
    const { core } = this;
    this.isTold = false;
    this.groups.delete(instance);
    if (!instance.isLiving || timer.handle < 0 || core.queue.timeOf(timer.handle) < farUs) return;
    // It would have read the answer to its last renewal, from which the health check of its connection counts.
    recordLeftOutRead(instance.connection, this.sender.instance.connection?.lastReadUs ?? 0);
    core.cancel(timer);
    core.schedule(timer, core.nowUs, instance.slot);
  }

  #tellSender(): void {
    const { core } = this;
    const { address, slot, isLiving } = this.sender.instance;
    this.isTold = true;
    const body: RenewalsShared['body'] = { addresses: this.members.map(({ instance }) => instance.address) };
    const notice = { type: 'renewals.shared', body, from: address, to: address, causeFrom: '', causeSeq: 0 };
    if (isLiving) deliver(core, makeSystemEnvelope({ atMs: core.nowMs, ...notice }), slot);
  }
}

/** Returns the server of an actor whose renewals fare like those of any other client of that server; else undefined. */
function undisturbedServer(core: EngineCore, instance: ActorInstance): string | undefined {
  const { isLiving, pausedUntilUs, connection, slot, definition } = instance;
  const { sharing } = definition.fastForward?.renews ?? {};
  if (!isLiving || pausedUntilUs > core.nowUs || !connection?.isEstablished || !sharing?.isAllowed(instance.self))
    return undefined;
  const { machine } = slot;
  if (machine !== undefined && (Number.isFinite(machine.clockSetMs) || machine.certificates.size > 0)) return undefined;
  const { server, group } = connection;
  if (!core.faults.isActive) return server;
  const serverMachine = core.machineOf(core.slotOf(server));
  const request = { type: sharing.request, from: slot.address, to: group.subject };
  const reply = { type: sharing.reply, from: server, to: slot.address };
  const isReached =
    core.faults.mayAffect(request, { from: machine, to: serverMachine, receiver: server }) ||
    core.faults.mayAffect(reply, { from: serverMachine, to: machine, receiver: slot.address });
  return isReached ? undefined : server;
}
