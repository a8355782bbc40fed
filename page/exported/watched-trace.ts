/** What the page shows of a cluster, from the records of its trace. */

import type { TraceRecord } from '../../protocol/trace/records.ts';
import type { TraceHeader } from '../../trace/format/header.ts';
import type { TraceOutline } from '../../trace/outline/trace-outline.ts';
import { TraceFeed } from '../recorded/watch-trace.ts';
import type { ClusterChange, TrackLine } from '../snapshot/cluster-change.ts';
import { ClusterSnapshot } from '../snapshot/cluster-snapshot.ts';
import { RunHistory } from '../snapshot/run-history.ts';
import { watchOptionsOfTrace } from '../watch/node-patience.ts';
import { RunSentences } from '../watch/run-sentences.ts';
import { RunWatcher } from '../watch/run-watcher.ts';

/** The times are in ms since the Unix epoch. */
export interface TracePartOptions {
  readonly outline: TraceOutline;
  readonly startMs: number;
  /** The beginning of the exported part. */
  readonly fromMs: number;
  /** Whether the sentences are known from elsewhere. */
  readonly hasLines: boolean;
  /** What was used on the nodes, as far as it is known. */
  readonly uses?: readonly ClusterChange[];
}

/** Watches all records from the first one on. */
export class WatchedTrace {
  readonly #cluster: string;
  readonly #window: HistoryWindow;
  readonly #watcher: RunWatcher;
  readonly #sentences: RunSentences | undefined;
  readonly #feed: TraceFeed;
  readonly #uses: readonly ClusterChange[];
  #usesAdded = 0;

  constructor(header: TraceHeader | undefined, { outline, startMs, fromMs, hasLines, uses = [] }: TracePartOptions) {
    this.#cluster = header?.cluster?.name ?? 'c';
    this.#window = new HistoryWindow(fromMs - startMs);
    this.#uses = uses;
    this.#watcher = new RunWatcher({ epochMs: startMs, ...watchOptionsOfTrace(header) }, (change) => {
      this.#addUses(change.atMs);
      this.#window.add(change);
    });
    this.#sentences = hasLines ? undefined : new RunSentences(startMs, (line) => this.#watcher.addLine(line));
    if (this.#sentences !== undefined) this.#watcher.onWrite = this.#sentences.handleWrite;
    this.#feed = new TraceFeed(outline, startMs, this.#watcher, this.#sentences);
  }

  /** Adds what was used before a time, in ms since the start. */
  #addUses(beforeMs: number): void {
    for (; this.#usesAdded < this.#uses.length; this.#usesAdded++) {
      const change = this.#uses[this.#usesAdded]!;
      if (change.atMs >= beforeMs) break;
      this.#window.add(change);
    }
  }

  handle(record: TraceRecord): void {
    this.#feed.handle(record);
  }

  /** Ends the part. `lines` are its sentences, if they are known. Returns it with the addresses of its pods. */
  end(toMs: number, lines: readonly TrackLine[] | undefined): { history: RunHistory; pods: string[] } {
    this.#sentences?.flush();
    this.#watcher.flush(toMs);
    if (lines === undefined) this.#window.begin();
    else this.#window.addLines(lines);
    const pods: string[] = [];
    for (let id = 1; ; id++) {
      const address = this.#watcher.podActor(id, this.#cluster);
      if (address === undefined) return { history: this.#window.history, pods };
      pods.push(address);
    }
  }
}

/** Collects the changes of a run, and keeps those of its later part, which begins with a snapshot of its first moment. */
class HistoryWindow {
  readonly history = new RunHistory();
  readonly #fromMs: number;
  /** The run before the window; undefined once the window has begun. */
  #before: ClusterSnapshot | undefined;
  /** Begins before the window and reaches into it. */
  #chapter: TrackLine | undefined;

  /** `fromMs` is in ms since the start of the run. */
  constructor(fromMs: number) {
    this.#fromMs = fromMs;
    if (fromMs > 0) this.#before = new ClusterSnapshot();
  }

  readonly add = (change: ClusterChange): void => {
    if (this.#before === undefined || change.atMs >= this.#fromMs) {
      this.begin();
      this.history.add(change);
      return;
    }
    this.#before.apply(change);
    this.#before.changedNodes.clear();
    this.#chapter = change.lines?.findLast(isChapter) ?? this.#chapter;
  };

  /** Begins the window, even if nothing changes in it. */
  begin(): void {
    if (this.#before === undefined) return;
    this.history.add({ ...this.#before.toChange(), atMs: this.#fromMs });
    this.#before = undefined;
    if (this.#chapter !== undefined) this.history.add({ atMs: this.#fromMs, lines: [this.#chapter] });
  }

  /** Adds sentences that are known from elsewhere. Those outside of the window are left out. */
  addLines(lines: readonly TrackLine[]): void {
    this.begin();
    const { endMs } = this.history.track;
    const chapter = lines.findLast((line) => isChapter(line) && line.atMs < this.#fromMs);
    const inside = lines.filter(({ atMs }) => atMs >= this.#fromMs && atMs <= endMs);
    this.history.add({ atMs: endMs, lines: chapter === undefined ? inside : [chapter, ...inside] });
  }
}

function isChapter({ weight }: TrackLine): boolean {
  return weight === 'chapter';
}
