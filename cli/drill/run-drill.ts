/** `troupe up --story`: starts the cluster of a story, plays the story while clients act, and reports the verdict. */

import { once } from 'node:events';
import { localHost } from '../../faults/make-inventory.ts';
import { shellQuote } from '../../protocol/text/shell-quote.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { refuseFastForward } from '../../story/fast-forward.ts';
import { playBaseline } from '../../story/live/drill/baseline.ts';
import { type DrillPlan, planDrill, signalDrill } from '../../story/live/drill/drill-plan.ts';
import { playLive } from '../../story/live/play-live.ts';
import { loadStory } from '../../story/load-story.ts';
import type { StoryOptions } from '../../story/parse-story.ts';
import type { RunReporter } from '../../story/play/run-reporter.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { consoleReporter } from '../../story/report/console-reporter.ts';
import { isEndedUndecided } from '../../story/report/drill-lines.ts';
import { jsonReporter } from '../../story/report/json-reporter.ts';
import { clusterSpecOf, nodeCountOf } from '../../story/story-cluster.ts';
import { verdictOf } from '../../story/verdict.ts';
import { type StartUpOutput, whenAborted } from '../live/start-up.ts';
import { interruptedExitCode, untilSignal } from '../live/until-signal.ts';
import { type DrillSite, type UpOptions, UpSession } from '../live/up-session.ts';
import { exitCodeOf } from '../shared/exit-codes.ts';
import { prepareHeapFor } from '../shared/larger-heap.ts';
import { printStoryWarnings } from '../shared/story-warnings.ts';
import { terminalOutput } from '../shared/terminal.ts';
import { describeChange } from './client-changes.ts';
import { DrillOutput } from './drill-output.ts';

/** What the command line says about a drill. */
export interface DrillOptions extends Pick<StoryOptions, 'seed' | 'set'> {
  readonly story: string;
  readonly isHidden: boolean;
  readonly asJson: boolean;
  readonly isQuiet: boolean;
  /** Whether a person is at the terminal, for whom the story waits. */
  readonly waitsForEnter: boolean;
  readonly endsWithInput: boolean;
}

/** Runs a drill. Returns the exit code. @throws InputError */
export function runDrill(options: DrillOptions, up: UpOptions, output: StartUpOutput): Promise<number> {
  const command = `troupe up --story ${shellQuote(options.story)}`;
  const story = { ...loadStory([options.story], options), command };
  refuseFastForward(story.file, story.story.cluster);
  prepareHeapFor(nodeCountOf(story.story));
  if (!options.asJson && !options.isHidden) printStoryWarnings(story);
  output.print('running the story in virtual time first, to learn what happens if nobody acts');
  const plan = planDrill(playBaseline(story));
  const run = (signal: AbortSignal) => new DrillSession(story, plan, options, up, output).run(signal);
  return untilSignal(run, { endsWithInput: options.endsWithInput, log: output.log });
}

/** One drill, from the start of its cluster to its verdict. */
class DrillSession {
  readonly #story: PreparedStory;
  readonly #plan: DrillPlan;
  readonly #options: DrillOptions;
  readonly #up: UpOptions;
  readonly #output: StartUpOutput;
  readonly #reporter: RunReporter;
  readonly #shown: DrillOutput;
  #site: DrillSite | undefined;

  constructor(story: PreparedStory, plan: DrillPlan, options: DrillOptions, up: UpOptions, output: StartUpOutput) {
    this.#story = story;
    this.#plan = plan;
    this.#options = options;
    this.#up = up;
    this.#output = output;
    const terminal = terminalOutput();
    const { asJson, isQuiet, isHidden } = options;
    this.#reporter = asJson ? jsonReporter(terminal.print) : consoleReporter(terminal, { quiet: isQuiet });
    const { log, warn } = output;
    const print = output.advise;
    this.#shown = new DrillOutput(story, { isHidden, reporter: this.#reporter, log, access: up.page, print, warn });
    if (up.manifests.length > 0) signalDrill(plan, 'acted');
  }

  async run(signal: AbortSignal): Promise<number> {
    try {
      await this.#runCluster(signal);
      const played = await this.#shown.reveal(!signal.aborted);
      if (played?.drill === undefined) return interruptedExitCode;
      const trace = this.#up.record?.path;
      const outcome = { ...played, drill: { ...played.drill, ...(trace !== undefined && { trace }) } };
      const code = !outcome.passed && isEndedUndecided(outcome) ? interruptedExitCode : exitCodeOf[verdictOf(outcome)];
      this.#output.log.write(
        code === 1 ? 'error' : 'info',
        code === interruptedExitCode ? 'ended before the verdict' : verdictOf(outcome),
      );
      this.#reporter.end(outcome);
      if (this.#shown.page === undefined || signal.aborted) return code;
      this.#output.advise('\nThe page is served until Ctrl-C.');
      await whenAborted(signal);
      return code;
    } finally {
      await this.#shown.page?.close();
    }
  }

  /** Starts the cluster, plays the story on it, and stops it. The cluster outlasts the signal, for the verdict so far. */
  async #runCluster(signal: AbortSignal): Promise<void> {
    const { story, seed } = this.#story;
    const ready = new AbortController();
    const ending = new AbortController();
    const drill: UpOptions['drill'] = {
      cluster: { requested: story.cluster ?? {}, spec: clusterSpecOf(story), seed, ...newCluster },
      attach: (site) => {
        this.#site = site;
      },
      noteRequest: (request, response) => {
        const what = describeChange(request, response);
        if (what === undefined) return;
        signalDrill(this.#plan, 'acted');
        this.#shown.addChange(what, this.#site?.engine.now() ?? 0);
      },
    };
    const output = { ...this.#output, ready: () => ready.abort() };
    const running = new UpSession({ ...this.#up, page: undefined, drill }, output, ending.signal).run();
    try {
      await Promise.race([running, whenAborted(ready.signal), whenAborted(signal)]);
      if (this.#site !== undefined && !signal.aborted)
        await Promise.race([running, this.#play(this.#site, signal, ending.signal)]);
    } finally {
      ending.abort();
      await running;
    }
  }

  async #play({ engine, stories }: DrillSite, signal: AbortSignal, ending: AbortSignal): Promise<void> {
    await this.#shown.openPage();
    this.#announce();
    if (this.#options.waitsForEnter) {
      // They must not expire before the drill.
      const pauses = this.#story.story.cluster?.certificates !== undefined;
      if (pauses) engine.time.pause();
      this.#output.advise(`Press Enter to begin${pauses ? '; until then the cluster is paused' : ''}.`);
      await Promise.race([once(process.stdin.resume(), 'data'), whenAborted(signal)]);
      process.stdin.pause();
      if (pauses) engine.time.resume();
    }
    if (signal.aborted) return;
    void whenAborted(signal).then(() => {
      signalDrill(this.#plan, 'ended');
      // The runner notices it as time passes.
      if (!ending.aborted) engine.time.resume();
    });
    const hosts = { names: [localHost], partBytes, request: (_: string, bytes: Uint8Array) => stories.request(bytes) };
    // The invariants are about Troupe, and a person may well leave a cluster that never converges.
    const options = { isWatched: false, keepsObjects: true, isOnNats: false, drill: this.#plan };
    const level = this.#up.page && 'messages';
    await playLive(this.#story, hosts, this.#shown, { ...options, level }, ending);
  }

  #announce(): void {
    const { speed, record } = this.#up;
    const { lengthMs } = this.#plan.baseline;
    const format = (ms: number) => formatElapsed(Math.ceil(ms / 1000) * 1000).slice(0, -2);
    const real =
      speed === 1 ? '' : ` of the cluster's time, which is ${format(lengthMs / Number(speed))} at speed ${speed}`;
    this.#output.print(`recording to ${record?.path}`);
    this.#output.print(`the story lasts about ${format(lengthMs)}${real}`);
  }
}

const newCluster = { starts: 0, dataVersion: undefined, differences: [] };
/** Within one process, an answer may be of any size. */
const partBytes = 64_000_000;
