/** The page of a story on a live cluster. It is made from what the hosts record, and is served after the story, too. */

import type { BegunStory } from '../../story/live/story-protocol.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import type { TimelineLine } from '../../story/timeline/timeline-grouping.ts';
import { CausalMerge } from '../../trace/hosts/causal-merge.ts';
import { lossReasons } from '../../trace/hosts/loss-reasons.ts';
import { type PublishedBlock, ReceivedBlocks } from '../../trace/hosts/received-blocks.ts';
import { LiveDiagrams } from '../diagram/live-diagrams.ts';
import { watchRecords } from '../recorded/watch-trace.ts';
import { isDiagramRequest } from '../snapshot/diagram-requests.ts';
import { PageThread } from '../thread/page-thread.ts';
import type { PageListener } from '../thread/thread-messages.ts';
import { watchOptionsOf } from '../watch/node-patience.ts';
import { RunWatcher } from '../watch/run-watcher.ts';
import { trackLineOf } from '../watch/track-lines.ts';

/** Serves the page of one run. */
export class LiveStoryPage {
  #thread!: PageThread;
  #live: LiveDiagrams | undefined;
  #watcher!: RunWatcher;
  readonly #merge = new CausalMerge();
  readonly #received = new ReceivedBlocks();
  /** Up to when each host has sent its records, in ms since the Unix epoch. */
  readonly #reached = new Map<string, number>();
  /** The lines of the story that the records have not reached yet. */
  readonly #lines: TimelineLine[] = [];
  #startMs = 0;

  private constructor() {}

  /** Starts to serve before the story is played. @throws Error where the port is taken */
  static async start(
    { story, seed, command }: PreparedStory,
    version: string,
    listener: PageListener,
  ): Promise<{ page: LiveStoryPage; url: string }> {
    const run = { name: story.name, seed, version, epochMs: 0, source: 'story', command } as const;
    const page = new LiveStoryPage();
    const answer = (request: unknown) => page.#answer(request);
    const { thread, url } = await PageThread.start({ run, ...listener }, { answer }, clusterSpecOf(story));
    page.#thread = thread;
    return { page, url };
  }

  /** Begins with what the cluster has already. */
  begin({ spec, hosts, startMs, objects, actors }: BegunStory): void {
    this.#startMs = startMs;
    this.#live = new LiveDiagrams(startMs, spec);
    this.#live.diagrams.openWith(objects);
    for (const host of hosts) {
      this.#reached.set(host, startMs);
      this.#merge.reached(host, Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY);
    }
    this.#watcher = new RunWatcher(
      { epochMs: startMs, ...watchOptionsOf(spec), onSecret: this.#thread.addSecret },
      this.#thread.add,
    );
    this.#watcher.begin(startMs);
    for (const { address, stateValue } of actors) {
      this.#watcher.setProcess(address, true, startMs);
      if (stateValue !== undefined) this.#watcher.stepped?.(address, { type: '' }, true, stateValue, startMs);
    }
    for (const object of objects) this.#watcher.handleStored(object, startMs);
  }

  addBlock(block: PublishedBlock): void {
    const { host, reachedMs } = block;
    this.#merge.add(host, this.#received.decodeBlock(block, 0));
    this.#merge.reached(host, reachedMs, reachedMs);
    this.#reached.set(host, reachedMs);
    this.#tell(false);
  }

  /** Stops waiting for a host, until it sends blocks again. */
  loseHost(host: string): void {
    this.#merge.add(host, this.#received.handleLostHost(host, lossReasons.gone));
    this.#merge.end(host);
    this.#reached.delete(host);
  }

  addLine(line: TimelineLine): void {
    this.#lines.push(line);
  }

  end(outcome: RunOutcome): void {
    this.#tell(true);
    this.#thread.tell({ is: 'verdict', outcome });
    this.#thread.complete();
  }

  close(): Promise<void> {
    return this.#thread.close();
  }

  /** @throws Error unless the request is for a diagram */
  #answer(request: unknown): unknown {
    if (!isDiagramRequest(request)) throw new Error('the page of a live story is read-only');
    if (this.#live === undefined) throw new Error('The story has not begun yet.');
    return this.#live.diagrams.answerWithPauses(request);
  }

  #tell(isOver: boolean): void {
    const records = [...this.#merge.take(isOver)];
    const reachedMs = (isOver ? Math.max : Math.min)(...this.#reached.values());
    this.#live?.add(records);
    watchRecords(records, [this.#watcher]);
    const later = isOver ? -1 : this.#lines.findIndex(({ atMs }) => this.#startMs + atMs > reachedMs);
    for (const line of this.#lines.splice(0, later < 0 ? this.#lines.length : later))
      this.#watcher.addLine(trackLineOf(line));
    this.#watcher.flush(reachedMs);
    this.#thread.flush();
  }
}
