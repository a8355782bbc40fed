/** Keeps faults in force for as long as this process lives. If it is killed, the hosts end them. */

import { type Clock, every, systemClock } from '../../engine/event-loop/clock.ts';
import { askAllHosts, type FaultClient, type HostAnswers, prepareCommand } from './fault-client.ts';
import { commandRenewMs, type FaultCommand } from './fault-command.ts';

/** The faults of one commander, until `close`. */
export class LeasedFaults {
  readonly #hosts: FaultClient;
  readonly #held = new Map<string, FaultCommand>();
  readonly #stopRenewing: () => void;

  constructor(hosts: FaultClient, clock: Clock = systemClock) {
    this.#hosts = hosts;
    this.#stopRenewing = every(clock, commandRenewMs, () => {
      // While the hosts cannot be listed, nothing is renewed; the next round tries again.
      for (const command of this.#held.values()) this.#send(command).catch(() => {});
    });
  }

  /** Sends a fault to all hosts. It lasts for its `forMs`, or until it is healed. @throws FaultError */
  async begin({ isForever: _, ...given }: FaultCommand): Promise<HostAnswers> {
    const command = await prepareCommand(this.#hosts, given);
    const leased = command.forMs === undefined ? command : { ...command, isLeased: true };
    this.#held.set(command.id, leased);
    return this.#send(leased);
  }

  heal(ids: readonly string[]): Promise<HostAnswers> {
    for (const id of ids) this.#held.delete(id);
    return askAllHosts(this.#hosts, { do: 'heal', ids });
  }

  /** Heals all faults that are still in force. */
  async close(): Promise<void> {
    this.#stopRenewing();
    if (this.#held.size > 0) await this.heal([...this.#held.keys()]);
  }

  async #send(command: FaultCommand): Promise<HostAnswers> {
    const replies = await askAllHosts(this.#hosts, { do: 'fault', command });
    const isInForce = replies.answers.some(({ did }) => did === 'begun' || did === 'known');
    if (!isInForce && replies.unansweredHosts.length === 0) this.#held.delete(command.id);
    return replies;
  }
}
