/** Plays a story on the hosts of a live cluster: checks that it fits, plays it with the one story runner, and cleans up. */

import { hostname } from 'node:os';
import type { Recorder } from '../../../engine/core/recorder.ts';
import type { KubernetesEvent } from '../../../protocol/objects.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import type { PublishedBlock } from '../../../trace/hosts/received-blocks.ts';
import { safetyInvariants } from '../../invariants/cluster/built-in.ts';
import { cacheConsistency } from '../../invariants/cluster/cache-consistency.ts';
import type { RunOutcome } from '../../outcome.ts';
import { calmRunOf } from '../../play/calm-run.ts';
import { ClusterInvariants, withoutInvariants } from '../../play/cluster-invariants.ts';
import { StoryRun } from '../../play/play-story.ts';
import { addToTimeline, type RunContext } from '../../play/run-context.ts';
import type { RunReporter } from '../../play/run-reporter.ts';
import { setUpRun } from '../../play/set-up-run.ts';
import { StoryError } from '../../play/story-error.ts';
import type { PreparedStory } from '../../prepared-story.ts';
import { allConditions } from '../../story-conditions.ts';
import { Drill } from '../drill/drill.ts';
import type { DrillPlan } from '../drill/drill-plan.ts';
import type { BegunStory, HostDescription, StoryPlan } from '../story-protocol.ts';
import { cleanUp } from './clean-up.ts';
import { clusterOf, findDifferences, findMisfits } from './cluster-fit.ts';
import { refusalOf } from './fitting-commands.ts';
import { HostFeed } from './host-feed.ts';
import { type BlockingTransport, HostError, HostLink } from './host-link.ts';
import { caveatsOf } from './live-caveats.ts';
import { type FoundCluster, LiveSite, needsOf } from './live-site.ts';

/** How a story is played on a live cluster. */
export interface LiveStoryOptions extends Pick<StoryPlan, 'level'> {
  /** Whether the invariants are checked. */
  readonly isWatched: boolean;
  /** Whether the objects that the story has created stay. */
  readonly keepsObjects: boolean;
  readonly isOnNats: boolean;
  /** Present where people act during the story. It needs `isWatched` to be false. */
  readonly drill?: DrillPlan;
}

/** Is told of a run, besides what a reporter is. */
export interface LiveReporter extends Pick<RunReporter, 'line' | 'table'> {
  /** Called when the hosts have accepted the story, before its first action. */
  begin(story: BegunStory): void;
  /** Called with what a host has recorded. */
  block(block: PublishedBlock): void;
  /** Called when no more blocks are to be expected of a host, unless it comes back. */
  loseHost(host: string): void;
  /** Called with the outcome, before the cluster is cleaned up. */
  end(outcome: RunOutcome): void;
  warn(text: string): void;
}

/**
 * Plays a story. Its faults and its traffic end with it, however it ends.
 *
 * @throws InputError where it cannot begin; what the transport throws
 */
export function playOnHosts(
  story: PreparedStory,
  transport: BlockingTransport,
  reporter: LiveReporter,
  options: LiveStoryOptions,
): void {
  const link = new HostLink(transport);
  try {
    const found = clusterOf(link.ask<HostDescription>(() => ({ do: 'describe' })));
    const misfits = findMisfits(story.story, found);
    if (misfits.length > 0) throw refusalOf(story, misfits, options.isOnNats);
    if (found.hosts.some(({ isPaused }) => isPaused))
      reporter.warn('the cluster is paused, and the story waits for it: run troupe cluster resume');
    let feed: HostFeed | undefined;
    try {
      feed = new HostFeed(link, planOf(story, found, options), needsOf(found));
      play(story, found, feed, reporter, options);
    } finally {
      if (feed === undefined) link.tryAll(transport.hosts, () => ({ do: 'end' }));
      else feed.end();
    }
  } catch (error) {
    if (error instanceof StoryError)
      throw new InputError([{ file: story.file, what: `has no verdict: ${error.message}` }]);
    if (!(error instanceof HostError)) throw error;
    const fix =
      error.code === 'busy'
        ? 'wait until it ends: only one story can run at a time'
        : 'check with troupe status that it runs, with this version of Troupe';
    throw new InputError([{ file: story.file, what: `cannot begin: ${error.message}`, fix }]);
  }
}

function planOf(
  { story, seed }: PreparedStory,
  { spec, etcd, hosts }: FoundCluster,
  options: LiveStoryOptions,
): StoryPlan {
  return {
    name: story.name,
    by: `process ${process.pid} on ${hostname()}`,
    seed,
    revision: etcd.revision,
    countedTypes: allConditions(story).flatMap(({ messages }) => (messages ? [messages.type ?? '*'] : [])),
    images: [...(story.cluster?.images ?? []), ...spec.images],
    checksInvariants: options.isWatched,
    level: options.level,
    hasCertificates: story.cluster?.certificates !== undefined,
    isOnlyHost: hosts.length === 1,
  };
}

function play(
  story: PreparedStory,
  found: FoundCluster,
  feed: HostFeed,
  reporter: LiveReporter,
  options: LiveStoryOptions,
) {
  const site = new LiveSite(found, feed, story.seed);
  const { engine } = site;
  const invariants = options.isWatched
    ? new ClusterInvariants(story.story, {
        invariants: safetyInvariants.filter((one) => one !== cacheConsistency),
        playCalm: calmRunOf(story),
      })
    : undefined;
  let isOver = false;
  const lines: RunReporter = { ...reporter, begin: () => {}, line: (line) => isOver || reporter.line(line) };
  const { stage, flush } = setUpRun(story, lines, { site, observer: invariants });
  const followed = {
    ...lines,
    flush,
    measures: () => run.findMeasures(),
    isHostLost: () => feed.failure !== undefined,
  };
  const drill = options.drill && new Drill(stage, options.drill, followed);
  const run: StoryRun = new StoryRun(story, stage, lines, { flush, witness: drill ?? invariants });
  // The objects that are there come as writes in an order in which no cluster has had them.
  engine.catchUp();
  invariants?.afterEvent(engine);
  invariants?.violations.splice(0);
  addStartEvents(stage, found);
  feed.lagMs = 0;
  const otherFaults = watchOtherFaults(stage);
  const hosts = found.hosts.map(({ host }) => host);
  const actors = engine
    .actors()
    .map((address) => ({ address, stateValue: engine.summarizeActor(address)?.stateValue }));
  reporter.begin({
    spec: found.spec,
    hosts,
    startMs: engine.epochMs,
    objects: found.etcd.versions,
    actors,
  } as BegunStory);
  feed.onBlock = (block) => reporter.block(block);
  feed.onLoss = (host) => reporter.loseHost(host);
  // The invariants need to see all actors, so what they find after the loss of a host does not count.
  let violationCount = Number.POSITIVE_INFINITY;
  engine.onHost = (host, is) => {
    violationCount = Math.min(violationCount, invariants?.violations.length ?? 0);
    addToTimeline(
      stage,
      'fault',
      is === 'lost' ? `host ${host} is lost; the story goes on without it` : `host ${host} is back`,
    );
  };
  try {
    let outcome = run.play();
    feed.endRecordings();
    const caveats = [...findDifferences(story.story, found), ...caveatsOf(feed, site, outcome, otherFaults)];
    if (drill !== undefined) outcome = drill.complete(outcome, caveats);
    const live = { hosts, speed: feed.speed, lagMs: Math.round(feed.lagMs) };
    if (invariants !== undefined) {
      const isHostLost = feed.failure !== undefined || feed.losses.length > 0;
      untilHostIsLost(() => invariants.end(engine, isHostLost, run.context.faults));
      // The history of an adapter's clients comes from one host, and is judged only while it is whole.
      const late = invariants.violations.splice(violationCount);
      invariants.violations.push(...late.filter(({ calls }) => calls !== undefined));
      const unchecked = feed.losses.length > 0 ? '; nor any other after a host was lost' : '';
      caveats.push({ name: 'invariants', text: `not checked on a live cluster: ${cacheConsistency.name}${unchecked}` });
    }
    const stop = outcome.stop ?? (feed.failure && { atMs: engine.now() - engine.epochMs, what: feed.failure.message });
    const played = { ...outcome, stop, passed: outcome.passed && stop === undefined, live: { ...live, caveats } };
    reporter.end(invariants?.addResults(played) ?? withoutInvariants(played, story.story));
  } finally {
    isOver = true;
    feed.endRecordings();
    feed.call(undefined, 'heal');
    const lostNodes = feed.losses.flatMap(({ nodes, toMs }) => (toMs === undefined ? nodes : []));
    const left =
      options.keepsObjects || feed.failure ? undefined : untilHostIsLost(() => cleanUp(stage, site, found, lostNodes));
    if (left !== undefined) reporter.warn(left);
    if (feed.failure !== undefined && !options.keepsObjects)
      reporter.warn('the objects of the story were not deleted, since a host was lost');
  }
}

/** The reasons of the Events that every cluster has from its start. */
const startReasons = ['LeaderElection', 'Starting', 'RegisteredNode', 'NodeReady'];

/** Gives a story the last of each Event of a start, as it has them in virtual time. Other earlier Events do not count. */
function addStartEvents({ events, startMs }: RunContext, { etcd }: FoundCluster): void {
  const stored = etcd.versions.filter(({ key }) => key.startsWith('/registry/events/'));
  const ofStart = stored
    .map(({ value }) => value as KubernetesEvent)
    .filter(({ reason = '' }) => startReasons.includes(reason));
  const last = new Map(
    ofStart.map((one) => [`${one.reason} ${one.involvedObject.name} ${one.source?.component}`, one]),
  );
  for (const event of last.values())
    events.handleMessage(
      { type: 'object.create', body: { resource: 'events', object: { ...event, count: 1 } } },
      startMs,
    );
}

function untilHostIsLost<Result>(task: () => Result): Result | undefined {
  try {
    return task();
  } catch (error) {
    if (!(error instanceof StoryError)) throw error;
    return undefined;
  }
}

/** Collects the lasting faults that others begin during the story. */
function watchOtherFaults({ engine, faults }: RunContext): ReadonlySet<string> {
  const all = new Set<string>();
  const isOwn = (id: string) =>
    id.startsWith('down/') || faults.some(({ effects }) => effects.some(({ traced }) => traced?.id === id));
  const faultReported: Recorder['faultReported'] = (what, _atMs, boundary) => {
    if (boundary?.is === 'begin' && !isOwn(boundary.id)) all.add(what);
  };
  engine.record({ faultReported });
  return all;
}
