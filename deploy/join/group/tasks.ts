/** The tasks that the statechart of a server runs while it is in a state. They look and act, and decide nothing. */

import { fromCallback } from 'xstate';
import { type Clock, sleep } from '../../../engine/event-loop/clock.ts';
import { reportUnexpected } from '../../nats/unexpected-errors.ts';
import type { Admissions } from '../admissions.ts';
import type { Sighting, Successor } from '../sightings.ts';
import type { StoreCheck, StoreRecord, StoreReport } from '../store-recovery.ts';
import type { LaunchPlan, ServerEvent, SightedPlace } from './events.ts';

/** What the peers that answer know. */
export interface PeerNews {
  /** The latest that any server has. */
  readonly admissions: Admissions;
  readonly stores: readonly StoreReport[];
}

/** The machine of a server, and its way to the others: `server-site.ts`, or a model in tests. */
export interface ServerSite {
  readonly clock: Clock;
  print(line: string): void;
  warn(line: string): void;
  /** Those that are in force. */
  admissions(): Admissions;
  record(): StoreRecord;

  /** Asks the other two servers directly, and gives them these admissions. */
  exchange(own: Admissions): Promise<PeerNews | 'revoked'>;
  /** Returns the servers of other clusters that answer at some addresses. */
  sight(at: SightedPlace, own: Admissions): Promise<Sighting[]>;
  findCutLink(known: string | undefined): Promise<string | undefined>;
  /** Makes the three servers one cluster. @throws why that is not possible yet */
  form(): Promise<void>;
  /** Returns whether the first server has the same admissions as this one. */
  agreesWithFirst(): Promise<boolean>;
  apply(admissions: Admissions): Promise<void>;
  followAdmissions(): Promise<void>;
  keepStreams(): Promise<void>;

  checkStore(): Promise<StoreCheck>;
  beginGeneration(generation: number): Promise<void>;
  markRefilled(): void;

  launch(plan: LaunchPlan): Promise<void>;
  /** Returns what is wrong with the process; undefined while it is down, or if that cannot be told now. */
  checkHealth(): Promise<{ problem: string | undefined } | undefined>;
  /** Whether the process runs on a full disk. */
  isDiskFull(): Promise<boolean>;
  findDiskProblem(): Promise<string | undefined>;
  restart(): Promise<void>;
  replaceStore(reason: string): Promise<void>;
  /** Stops the process until `resume`. */
  suspend(signal?: 'SIGKILL'): Promise<void>;
  resume(): void;
  storeSuccessor(successor: Successor): void;
  /** Shows the server's certificate at its address, and serves nobody, until the signal fires. */
  showCertificate(signal: AbortSignal): Promise<void>;
}

/** The pauses between two runs of each task, in ms. */
const pausesMs = {
  form: 500,
  admissions: 2_000,
  links: 250,
  streams: 2_000,
  unsettledStore: 500,
  settledStore: 2_500,
  health: 1_000,
  peers: 2_000,
  predecessor: 5_000,
  retry: 1_000,
};

/** What a task has. The signal fires when its state is left, and from then on its events go nowhere. */
interface TaskRun<Input> {
  readonly input: Input;
  readonly signal: AbortSignal;
  send(event: ServerEvent): void;
}

/** The tasks, by their names in the statechart. */
export type ServerTasks = ReturnType<typeof tasksOf>;

/** Returns the tasks of a site. */
export function tasksOf(site: ServerSite) {
  const { clock } = site;

  /** Makes a task that is tried again after each pause, until its state is left. */
  const repeated = (activity: string, pauseMs: number, step: (run: TaskRun<unknown>) => Promise<unknown>) => {
    const report = reportUnexpected(site.warn, activity);
    return task(async (run) => {
      while (!run.signal.aborted) {
        await step(run).catch((error) => run.signal.aborted || report(error));
        await sleep(clock, pauseMs, run.signal);
      }
    });
  };

  /** Makes a task that is tried once, and then sends an event, if it has one. */
  const attempt = <Input>(activity: string, act: (run: TaskRun<Input>) => Promise<unknown>, event?: ServerEvent) => {
    const report = reportUnexpected(site.warn, activity);
    return task<Input>(async (run) => {
      await act(run).catch((error) => {
        if (!run.signal.aborted) report(error);
        // The next attempt must not follow at once.
        return sleep(clock, pausesMs.retry, run.signal);
      });
      if (event !== undefined) run.send(event);
    });
  };

  /** Makes a task of the start, whose failure ends it. */
  const startStep = <Input>(act: (run: TaskRun<Input>) => Promise<void>) =>
    task<Input>((run) => act(run).catch((error) => run.send({ type: 'task.failed', error })));

  const meet = async (news: PeerNews | 'revoked', { send }: TaskRun<unknown>) =>
    send(news === 'revoked' ? { type: 'machine.revoked' } : { type: 'peers.met', ...news, record: site.record() });

  const checkStore = async ({ send }: TaskRun<unknown>) =>
    send({ type: 'store.checked', check: await site.checkStore(), record: site.record() });

  const watchAddresses = (at: SightedPlace) =>
    repeated('looking for other clusters', pausesMs[at], async ({ send }) =>
      send({ type: 'servers.sighted', at, sightings: await site.sight(at, site.admissions()) }),
    );

  const untilFormed = (step: (run: TaskRun<unknown>) => Promise<void>) =>
    repeated('forming the group of NATS servers', pausesMs.form, (run) =>
      step(run).catch(({ message }: Error) =>
        run.send({ type: 'forming.delayed', reason: message, atMs: clock.now() }),
      ),
    );

  const exchangeAndApply = async (run: TaskRun<unknown>) => {
    const news = await site.exchange(site.admissions());
    if (news !== 'revoked') await site.apply(news.admissions);
    await meet(news, run);
  };

  let knownCut: string | undefined;
  return {
    meetPeers: startStep<Admissions>(async (run) => {
      const { input: admissions } = run;
      const [sightings, news] = await Promise.all([
        site.sight('peers', admissions),
        admissions.isReplicated ? site.exchange(admissions) : { admissions, stores: [] },
      ]);
      run.send({ type: 'servers.sighted', at: 'peers', sightings });
      await meet(news, run);
    }),
    launch: startStep<LaunchPlan>(async ({ input, send }) => {
      await site.launch(input);
      send({ type: 'task.done' });
    }),

    form: untilFormed(() => site.form()),
    // If the first server has lost its power just after it has formed the cluster, the third may know that.
    standBy: untilFormed(async (run) => void ((await site.agreesWithFirst()) || (await exchangeAndApply(run)))),
    followAdmissions: repeated('following the list of machines', pausesMs.admissions, () => site.followAdmissions()),
    keepStreams: repeated('adding replicas in NATS', pausesMs.streams, () => site.keepStreams()),
    watchPeerAddresses: watchAddresses('peers'),
    watchPredecessor: watchAddresses('predecessor'),
    watchLinks: repeated('checking the links between the NATS servers', pausesMs.links, async ({ send }) => {
      knownCut = await site.findCutLink(knownCut);
      send({ type: 'links.checked', cutFrom: knownCut });
    }),

    watchStoreAndPeers: repeated('checking the store of NATS', pausesMs.unsettledStore, async (run) => {
      await exchangeAndApply(run);
      if (!run.signal.aborted) await checkStore(run);
    }),
    watchStore: repeated('checking the store of NATS', 0, async (run) => {
      await sleep(clock, pausesMs.settledStore, run.signal);
      if (!run.signal.aborted) await checkStore(run);
    }),
    beginGeneration: attempt<number>('rebuilding the store of NATS', ({ input }) => site.beginGeneration(input), {
      type: 'generation.begun',
    }),

    watchHealth: repeated('checking nats-server', 0, async ({ signal, send }) => {
      await sleep(clock, pausesMs.health, signal);
      if (!signal.aborted && (await site.isDiskFull())) send({ type: 'disk.filled' });
      const health = signal.aborted ? undefined : await site.checkHealth();
      if (health !== undefined) send({ type: 'health.checked', ...health });
    }),
    probeDisk: task(async ({ send }) => send({ type: 'disk.probed', problem: await site.findDiskProblem() })),
    restart: attempt('restarting nats-server', () => site.restart(), { type: 'server.restarted' }),
    replaceStore: attempt<string>(
      'replacing the store of NATS',
      ({ input }) => site.replaceStore(`a restart has not repaired nats-server (${input})`),
      { type: 'server.restarted' },
    ),
    // On a full disk, NATS 2.9.10 hangs without a word, and remains the leader of its streams.
    waitForSpace: attempt(
      'stopping nats-server',
      async ({ signal }) => {
        // A graceful stop would leave empty snapshots behind.
        await site.suspend('SIGKILL');
        while (!signal.aborted && (await site.findDiskProblem()) !== undefined)
          await sleep(clock, pausesMs.health, signal);
      },
      { type: 'disk.freed' },
    ),
    suspend: attempt('stopping nats-server', () => site.suspend()),
    standAside: attempt<Successor | undefined>('standing aside for the restored cluster', async ({ input, signal }) => {
      const suspended = site.suspend();
      if (input !== undefined) site.storeSuccessor(input);
      await suspended;
      if (!signal.aborted) await site.showCertificate(signal);
    }),
  };
}

function task<Input = unknown>(run: (context: TaskRun<Input>) => Promise<unknown>) {
  return fromCallback<{ type: string }, Input>(({ input, sendBack }) => {
    const ended = new AbortController();
    const { signal } = ended;
    // A state that is entered and left in one step starts nothing.
    queueMicrotask(() => signal.aborted || run({ input, signal, send: (event) => signal.aborted || sendBack(event) }));
    return () => ended.abort();
  });
}
