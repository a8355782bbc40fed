/**
 * The details of one run, for its drawing in a report. Runs are repeatable, so a trial is run again only to record
 * them.
 */

import type { Engine } from '../../../engine/engine.ts';
import type { InjectedFault, RunOutcome } from '../../../story/outcome.ts';
import type { RunObserver } from '../../../story/play/run-observer.ts';
import { type PreparedStory, replayCommand } from '../../../story/prepared-story.ts';
import type { TimelineLine } from '../../../story/timeline/timeline-grouping.ts';
import { reasonsOf } from '../trial/reasons.ts';
import { runOnce } from '../trial/run-once.ts';
import { type FlowChart, FlowRecorder } from './run-details/flow-charts.ts';
import { NodesAndPods, type PodCount } from './run-details/nodes-and-pods.ts';
import { ProcessTracks } from './run-details/process-tracks.ts';
import type { StateSpan, StateTrack } from './run-details/state-tracks.ts';

/** Holds the details of a run. Times are ms since its start. */
export interface RunDetails {
  /** The title, such as `seed 4`. */
  readonly name: string;
  readonly seed: PreparedStory['seed'];
  /** The reasons why the run was chosen, such as `slowest to recover`. */
  readonly why: readonly string[];
  readonly passed: boolean;
  /** The failure reasons, in the order in which they occurred. */
  readonly reasons: readonly string[];
  readonly fingerprint: string;
  /** The command that runs it again. */
  readonly replay: string;
  readonly endMs: number;
  /** The faults, in the order in which they were injected. */
  readonly faults: readonly InjectedFault[];
  /** The timeline of the run, in words. */
  readonly lines: LimitedList<TimelineLine>;
  readonly components: LimitedList<StateTrack>;
  readonly nodes: LimitedList<StateTrack>;
  readonly pods: LimitedList<StateTrack>;
  readonly podCounts: readonly PodCount[];
  readonly flows: readonly FlowChart[];
}

/** Observes a detailed run, with its sentences. */
export interface DetailObserver extends RunObserver {
  addLine(line: TimelineLine): void;
  /** Set when the run has ended. */
  outcome?: RunOutcome | undefined;
}

/** Runs a story again and records its details. `isWatched` is as in `ObserverOptions`. */
export function recordDetails(
  story: PreparedStory,
  { name, why }: Pick<RunDetails, 'name' | 'why'>,
  { isWatched, watch }: { isWatched: boolean; watch: ((story: PreparedStory) => DetailObserver) | undefined },
): RunDetails {
  const witness = watch?.(story);
  const lines: TimelineLine[] = [];
  const reporter = {
    begin: () => {},
    line: (line: TimelineLine) => {
      lines.push(line);
      witness?.addLine(line);
    },
    table: () => {},
    end: () => {},
  };
  const processes = new ProcessTracks();
  const objects = new NodesAndPods();
  const requests = new FlowRecorder();
  const endObserver = new EndObserver();
  const observers = [processes, objects, requests, endObserver, ...(witness === undefined ? [] : [witness])];
  const attempt = runOnce(story, reporter, { observers, isWatched });
  if (witness !== undefined) witness.outcome = attempt.outcome;
  const reasons = reasonsOf(attempt).map(({ what }) => what);
  const { endMs } = endObserver;
  const kubelets = processes.kubeletsUntil(endMs);
  const nodes = objects.nodesUntil(endMs).map(([node, spans]) => {
    return { name: node, spans, down: gapsOf(kubelets.get(node) ?? [], endMs) };
  });
  return {
    name,
    seed: story.seed,
    why,
    passed: attempt.outcome?.passed === true,
    reasons,
    fingerprint: attempt.fingerprint,
    replay: replayCommand(story),
    endMs,
    faults: attempt.outcome?.faults ?? [],
    lines: limitLines(lines),
    components: limitTracks(processes.componentsUntil(endMs).map(([component, spans]) => ({ name: component, spans }))),
    nodes: limitTracks(nodes),
    pods: limitTracks(objects.podsUntil(endMs)),
    podCounts: objects.countsUntil(endMs),
    flows: endObserver.engine === undefined ? [] : requests.flows(endObserver.engine),
  };
}

/** Records the end of the run. */
class EndObserver implements RunObserver {
  engine: Engine | undefined;
  endMs = 0;

  begin(): object {
    return {};
  }

  end(engine: Engine): void {
    this.engine = engine;
    this.endMs = Math.round(engine.now() - engine.epochMs);
  }
}

/** Returns the times after the first span that no span covers. */
function gapsOf(spans: readonly StateSpan[], endMs: number): { fromMs: number; toMs: number }[] {
  const ends = [...spans.slice(1).map(({ fromMs }) => fromMs), endMs];
  return spans.flatMap(({ toMs }, i) => {
    const next = ends[i] ?? endMs;
    return next > toMs ? [{ fromMs: toMs, toMs: next }] : [];
  });
}

/** Holds the most important items, and the number of all others. */
interface LimitedList<T> {
  readonly told: readonly T[];
  readonly more: number;
}

const tracksMax = 150;
const linesMax = 600;

const byName = new Intl.Collator('en', { numeric: true }).compare;

/** Keeps the tracks with the most events, sorted by name. */
function limitTracks(tracks: readonly StateTrack[]): LimitedList<StateTrack> {
  const eventful = tracks.toSorted((a, b) => importanceOf(b) - importanceOf(a)).slice(0, tracksMax);
  return { told: eventful.sort((a, b) => byName(a.name, b.name)), more: tracks.length - eventful.length };
}

/** Returns how eventful a track is. A problem counts more than a mere change. */
function importanceOf({ spans, down = [] }: StateTrack): number {
  return spans.length + 10 * (down.length + spans.filter(({ mood }) => mood === 'wrong').length);
}

/** Keeps the lines about the story's actions and about good or bad results, and drops ordinary lines first. */
function limitLines(lines: readonly TimelineLine[]): LimitedList<TimelineLine> {
  if (lines.length <= linesMax) return { told: lines, more: 0 };
  let room = linesMax - lines.filter(({ weight }) => weight !== 'plain').length;
  const kept = lines.filter(({ weight }) => weight !== 'plain' || room-- > 0).slice(0, linesMax);
  return { told: kept, more: lines.length - kept.length };
}
