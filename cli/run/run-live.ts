/** `troupe run --live`: plays a story on a live cluster, and reports, records and shows it. */

import type { Log } from '../../deploy/log/log.ts';
import { currentCode } from '../../engine/process/code-version.ts';
import { version } from '../../engine/process/version.ts';
import { LiveStoryPage } from '../../page/live/live-story-page.ts';
import { type LiveStoryReporter, playLive, type StoryHosts } from '../../story/live/play-live.ts';
import type { LiveStoryOptions } from '../../story/live/runner/play-on-hosts.ts';
import { type BegunStory, recordingNameOf } from '../../story/live/story-protocol.ts';
import type { RunOutcome } from '../../story/outcome.ts';
import type { RunReporter } from '../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { lossReasons } from '../../trace/hosts/loss-reasons.ts';
import { MergedTrace } from '../../trace/hosts/merged-trace.ts';
import type { RecordingOptions } from '../../trace/run-recorder.ts';
import { openPage, type PageAccess } from '../live/page-access.ts';
import { whenAborted } from '../live/start-up.ts';
import { interruptedExitCode, untilSignal } from '../live/until-signal.ts';
import type { ClusterArgs } from '../nats/reach-cluster.ts';
import { printLine, printWarning } from '../shared/terminal.ts';
import { connectStoryHosts } from './story-hosts.ts';

/** How a story is played on a live cluster, and for whom. */
export interface LiveRunOptions extends Pick<LiveStoryOptions, 'isWatched' | 'keepsObjects'> {
  readonly reporter: RunReporter;
  readonly recording: RecordingOptions | undefined;
  /** Where the page is served; undefined for none. */
  readonly access: PageAccess | undefined;
  /** Reports the outcome. Returns the exit code. */
  readonly report: (outcome: RunOutcome) => number;
}

/** Plays a story on the cluster that the options choose. Returns the exit code. @throws InputError */
export function runLive(story: PreparedStory, args: ClusterArgs, options: LiveRunOptions, log: Log): Promise<number> {
  const run = async (signal: AbortSignal) => {
    const hosts = await connectStoryHosts(args, signal);
    const output = new LiveOutput(story, options);
    try {
      await output.play(hosts, hosts.isOnNats, signal).finally(() => hosts.close());
      if (output.page !== undefined && !signal.aborted) {
        printLine('\nThe page is served until Ctrl-C.');
        await whenAborted(signal);
      }
      return output.exitCode;
    } finally {
      await output.page?.close();
    }
  };
  return untilSignal(run, { log });
}

/** Takes what the runner says to the terminal, the trace and the page. */
export class LiveOutput implements LiveStoryReporter {
  exitCode = interruptedExitCode;
  page: LiveStoryPage | undefined;
  readonly #story: PreparedStory;
  readonly #options: LiveRunOptions;
  #trace: MergedTrace | undefined;
  #pageUrl = '';
  #hosts: readonly string[] = [];

  constructor(story: PreparedStory, options: LiveRunOptions) {
    this.#story = story;
    this.#options = options;
  }

  /** Plays the story until its end, or until the signal fires. */
  async play(hosts: StoryHosts, isOnNats: boolean, signal: AbortSignal): Promise<void> {
    const { isWatched, keepsObjects, recording, access } = this.#options;
    const level = recording?.level ?? (access && 'messages');
    // Before the story begins: its time would pass meanwhile.
    if (access !== undefined) {
      const { page, url } = await openPage(access.port, () => LiveStoryPage.start(this.#story, version(), access));
      this.page = page;
      this.#pageUrl = url;
    }
    try {
      await playLive(this.#story, hosts, this, { isWatched, keepsObjects, isOnNats, level }, signal);
    } finally {
      this.#closeTrace();
    }
  }

  begin(begun: BegunStory): void {
    const { reporter, recording } = this.#options;
    this.#hosts = begun.hosts;
    if (recording !== undefined) this.#trace = openTrace(recording, begun, this.#story.seed);
    this.page?.begin(begun);
    if (this.page !== undefined) printLine(`page  ${this.#pageUrl}\n`);
    reporter.begin(this.#story);
  }

  readonly line: LiveStoryReporter['line'] = (line) => {
    this.page?.addLine(line);
    this.#options.reporter.line(line);
  };

  readonly table: LiveStoryReporter['table'] = (table) => this.#options.reporter.table(table);

  readonly block: LiveStoryReporter['block'] = (block) => {
    this.#trace?.add(block, Date.now());
    this.page?.addBlock(block);
  };

  readonly loseHost: LiveStoryReporter['loseHost'] = (host) => {
    this.#trace?.handleLostHost(host, lossReasons.gone);
    this.page?.loseHost(host);
  };

  readonly warn = printWarning;

  end(outcome: RunOutcome): void {
    this.#closeTrace();
    this.page?.end(outcome);
    this.exitCode = this.#options.report(outcome);
  }

  #closeTrace(): void {
    // A host that has ended its recording has lost nothing.
    for (const host of this.#hosts) this.#trace?.handleLostHost(host, lossReasons.gone);
    this.#trace?.close();
    this.#trace = undefined;
  }
}

function openTrace({ path, level }: RecordingOptions, { spec, hosts, startMs }: BegunStory, seed: number | string) {
  const code = currentCode(version()).fingerprint;
  const run = { epochMs: startMs, seed, cluster: spec, boots: 0, isSupervised: true, disks: new Map() };
  const trace = new MergedTrace(path, { level, version: version(), code, source: 'hosts', ...run }, printWarning);
  const position = { blocks: 0, records: 0, lostRecords: 0, atMs: startMs };
  for (const host of hosts) trace.expect(host, { recording: recordingNameOf(host), ...position });
  return trace;
}
