/** Runs the statechart of a server on a site, and says what its state means for its host and its peers. */

import { type Actor, createActor, type SnapshotFrom, waitFor } from 'xstate';
import { HostsError } from '../../nats/hosts-error.ts';
import { reportUnexpected } from '../../nats/unexpected-errors.ts';
import type { Admissions } from '../admissions.ts';
import type { StoreReport } from '../store-recovery.ts';
import { isLasting } from './decisions.ts';
import type { ServerContext, ServerInput } from './events.ts';
import { serverMachine } from './machine.ts';
import { type ServerSite, tasksOf } from './tasks.ts';

type ServerSnapshot = SnapshotFrom<typeof serverMachine>;
type StatePath = Parameters<ServerSnapshot['matches']>[0];

const unsettled = (state: 'waiting' | 'electing' | 'stuck' | 'refilling'): StatePath => ({
  running: { role: { member: { unsettled: state } } },
});

/** The states for people. The first one that matches counts, so what stops the process comes before its role. */
const namedStates = {
  superseded: 'superseded',
  revoked: 'revoked',
  'disk-full': { running: { process: 'diskFull' } },
  'cut-off': { running: { process: 'cutOff' } },
  rebuilding: { running: { role: { member: 'rebuilding' } } },
  alone: { running: { role: 'alone' } },
  forming: { running: { role: 'forming' } },
  'standing-by': { running: { role: 'standingBy' } },
  serving: { running: { role: { member: 'serving' } } },
  waiting: unsettled('waiting'),
  electing: unsettled('electing'),
  stuck: unsettled('stuck'),
  refilling: unsettled('refilling'),
} satisfies Record<string, StatePath>;

/** The state of a server, as `troupe cluster hosts` names it. */
export type ServerState = keyof typeof namedStates | 'starting' | 'checking' | 'failing';

/** A server, from `start` to `stop`. */
export class ServerLife {
  readonly #site: ServerSite;
  readonly #actor: Actor<typeof serverMachine>;

  constructor(site: ServerSite, input: ServerInput) {
    this.#site = site;
    this.#actor = createActor(serverMachine.provide({ actors: tasksOf(site) }), { input });
    const report = reportUnexpected(site.warn, 'noting that the store of NATS is filled');
    this.#actor.on('print', ({ line }) => site.print(line));
    this.#actor.on('warn', ({ line }) => site.warn(line));
    this.#actor.on('resumeServer', () => site.resume());
    this.#actor.on('markRefilled', () => {
      try {
        site.markRefilled();
      } catch (error) {
        report(error);
      }
    });
  }

  get state(): ServerState {
    const snapshot = this.#actor.getSnapshot();
    const [name] = Object.entries(namedStates).find(([, path]) => snapshot.matches(path)) ?? [];
    if (!snapshot.matches('running')) return (name ?? 'starting') as ServerState;
    const isStopped = name === 'disk-full' || name === 'cut-off';
    return !isStopped && isLasting(snapshot.context.repairs) ? 'failing' : ((name ?? 'checking') as ServerState);
  }

  get context(): ServerContext {
    return this.#actor.getSnapshot().context;
  }

  /** What it tells the other servers about its store. */
  get report(): StoreReport {
    const { generation, isEmptied } = this.#site.record();
    const works = this.#isIn('serving') || this.#isIn('refilling');
    return {
      generation,
      state: works ? 'works' : this.#isIn('stuck') ? 'stuck' : 'waits',
      ...(isEmptied && { isEmptied }),
    };
  }

  /** Whether a host can use the store. That of a server that is not one of three yet is the first one's. */
  get isUsable(): boolean {
    const snapshot = this.#actor.getSnapshot();
    return snapshot.matches({ running: { role: 'member' } }) ? this.#isIn('serving') : snapshot.matches('running');
  }

  /** Returns when the process runs, which in a superseded cluster is up to the operator. @throws why it cannot */
  start(signal: AbortSignal): Promise<void> {
    this.#actor.start();
    return this.until(() => this.#actor.getSnapshot().matches('running'), signal);
  }

  stop(): void {
    this.#actor.stop();
  }

  /** Waits for a condition on this server. @throws why it will never hold; the reason of the signal */
  async until(holds: () => boolean, signal: AbortSignal): Promise<void> {
    const isOver = (snapshot: ServerSnapshot) => snapshot.matches('failed') || snapshot.matches('revoked');
    const snapshot = await waitFor(this.#actor, (one) => isOver(one) || holds(), { signal });
    if (snapshot.matches('failed')) throw snapshot.context.error;
    if (!snapshot.matches('revoked')) return;
    const fix = 'join again with the line that troupe cluster token control prints on a control machine';
    throw new HostsError('lost', `machine ${snapshot.context.host}`, 'has been revoked', fix);
  }

  /** Calls a function after each step. */
  subscribe(listener: () => void): void {
    this.#actor.subscribe(listener);
  }

  /** Tells it of admissions that have come into force. */
  handleAdmissions(admissions: Admissions): void {
    this.#actor.send({ type: 'admissions.changed', admissions });
  }

  /** Lets a superseded cluster go on, also after a restart. @throws HostsError, DataError */
  keepCluster(): void {
    const { successor, host } = this.context;
    if (successor === undefined)
      throw new HostsError(
        'bad-ask',
        `host ${host}`,
        'knows of no restore of its cluster',
        'there is nothing to decide',
      );
    this.#site.storeSuccessor({ ...successor, isOverruled: true });
    this.#actor.send({ type: 'cluster.kept' });
  }

  #isIn(name: keyof typeof namedStates): boolean {
    return this.#actor.getSnapshot().matches(namedStates[name]);
  }
}
