/** `troupe run`: runs a story, or applies manifests to a cluster. */

import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Log } from '../deploy/log/log.ts';
import { version } from '../engine/process/version.ts';
import { reasonsOf } from '../lab/runs/trial/reasons.ts';
import { type RunResult, runOnce } from '../lab/runs/trial/run-once.ts';
import type { PageRecording } from '../page/snapshot/recording-requests.ts';
import { sentencesOf } from '../protocol/reasons/answer-lines.ts';
import { shellQuote } from '../protocol/text/shell-quote.ts';
import { explainRecorded, explainStory, repeatedMessagesMax } from '../replay/why/explain-run.ts';
import { hasClients } from '../replay/why/reruns/story-reruns.ts';
import { hasSymptoms } from '../replay/why/symptoms/story-symptoms.ts';
import { consentOptionsOf } from '../runtimes/linux/modules.ts';
import { findSuite, loadStory } from '../story/load-story.ts';
import type { RunOutcome } from '../story/outcome.ts';
import { parseStory } from '../story/parse-story.ts';
import type { RunObserver } from '../story/play/run-observer.ts';
import { type RunReporter, silentReporter } from '../story/play/run-reporter.ts';
import { type PreparedStory, replayCommand } from '../story/prepared-story.ts';
import { StoryRecorder } from '../story/record.ts';
import { consoleReporter } from '../story/report/console-reporter.ts';
import { describeCause } from '../story/report/incomplete-lines.ts';
import { jsonReporter } from '../story/report/json-reporter.ts';
import { clusterSpecOf, nodeCountOf } from '../story/story-cluster.ts';
import { choiceOf, fixedVariant } from '../story/variant-choice.ts';
import { hasFailed, verdictOf } from '../story/verdict.ts';
import type { RecordingOptions } from '../trace/run-recorder.ts';
import { runArgs } from './live/find-runs.ts';
import { inspectArgs, parseInspectOptions } from './live/inspect-options.ts';
import type { Inspector } from './live/inspector.ts';
import { type PageAccess, pageArgs, parsePageAccess } from './live/page-access.ts';
import { natsArgs, secretsOf } from './nats/options.ts';
import type { ClusterArgs } from './nats/reach-cluster.ts';
import { isTurnedOff, UsageError } from './shared/arguments.ts';
import { defineCommand, flag, input, option, positional, under } from './shared/cli-command.ts';
import { logArgs, runWithLog } from './shared/command-log.ts';
import { describeError } from './shared/describe-error.ts';
import { exitCodeOf } from './shared/exit-codes.ts';
import { prepareHeapFor } from './shared/larger-heap.ts';
import { parseRecordingOptions, recordingArgs } from './shared/recording.ts';
import { changesOf, storyArgs } from './shared/story-changes.ts';
import { StoryLog } from './shared/story-log.ts';
import { printStoryWarnings } from './shared/story-warnings.ts';
import { printJson, printLine, printNote, printWarning, terminalOutput } from './shared/terminal.ts';

/** The command. */
export const command = defineCommand({
  description:
    'Runs a story and checks its expectations. Manifests are applied to five nodes, and must become ready and answer requests. Exit code: 0 passed, 1 failed or bad input, 2 bad usage, 3 incomplete.',
  examples: `EXAMPLES

  troupe run guestbook                            a shipped experiment
  troupe run experiments/guestbook.yaml --seed 7  a story file, with another seed
  troupe run guestbook --set cluster.nodes=20     with more nodes
  troupe run guestbook --record run.troupe        records it for troupe trace
  troupe run guestbook --page                     shows it in a browser
  troupe run guestbook --live                     on the cluster of troupe up
  troupe run guestbook --nats nats://10.0.0.1:4222
                                                  on a cluster of several hosts
  troupe run manifests/ extra.yaml --quiet        do these become ready and keep running?
  troupe run explored/findings/                   all findings, as regression tests
`,
  commonOptions: ['seed', 'set', 'variant', 'page', 'record', 'quiet', 'json'],
  args: {
    story: input(
      positional('A story file, the name of a shipped experiment, or files and folders with manifests or findings', {
        isList: true,
      }),
    ),
    ...under('story', {
      seed: option('N', 'The random seed; the same seed gives the same run'),
      ...storyArgs,
      check: flag('Validates the story and its manifests without running it'),
    }),
    ...pageArgs,
    ...under('output', {
      json: flag('Prints JSON, one object per line; the last one is the outcome'),
      quiet: flag('Prints only the result'),
    }),
    ...recordingArgs,
    ...inspectArgs,
    ...logArgs,
    ...under('live cluster', {
      live: flag('Runs the story on a running cluster, not in virtual time; implied by the options that select one'),
      keep: flag('Leaves the objects that the story has created in that cluster'),
      ...runArgs,
    }),
    ...natsArgs,
  },
  async run({ args, rawArgs }) {
    const changes = { set: changesOf(args, rawArgs), ...(args.seed !== undefined && { seed: args.seed }) };
    const suite = findSuite(args._);
    if (suite !== undefined) return (await import('./run/run-suite.ts')).runSuite(suite, changes, args);
    const script = loadStory(args._, changes);
    const recording = parseRecordingOptions(args);
    const inspect = parseInspectOptions(args.inspect, rawArgs);
    const liveFlags = liveFlagsOf(args, recording);
    if (!args.check && liveFlags === undefined) prepareHeapFor(nodeCountOf(script.story));
    const asJson = args.json === true;
    if (args.check) {
      printStoryWarnings(script, { asJson });
      if (asJson) printJson(JSON.stringify({ type: 'check', file: script.file, passed: true }));
      else printLine(`${script.file} is valid`);
      return 0;
    }
    if (!asJson) printStoryWarnings(script);
    const logOptions = { fields: { story: script.file, seed: script.seed }, isVirtual: true, secrets: secretsOf(args) };
    const options: PlayOptions = {
      asJson,
      isQuiet: args.quiet === true,
      isWatched: !isTurnedOff(args, 'invariants'),
      recording,
      access: parsePageAccess(args),
    };
    return runWithLog(args, logOptions, async ({ log }) => {
      if (liveFlags !== undefined) {
        const live = { ...script, command: `${script.command} ${liveFlags}` };
        return playOnCluster(live, args, { ...options, keepsObjects: args.keep === true }, log);
      }
      const inspector =
        inspect && (await (await import('./live/inspector.ts')).Inspector.connect(inspect, printWarning));
      return play(script, { ...options, inspector }, log).finally(() => inspector?.close());
    });
  },
});

/** How a story is played, and for whom. */
interface PlayOptions {
  readonly asJson: boolean;
  readonly isQuiet: boolean;
  readonly isWatched: boolean;
  readonly recording: RecordingOptions | undefined;
  /** Where the live page is served; undefined for none. */
  readonly access: PageAccess | undefined;
  readonly inspector?: Inspector | undefined;
}

/** Returns the options that choose a live cluster, without secrets; undefined for virtual time. @throws UsageError */
function liveFlagsOf(
  args: ClusterArgs & { live?: boolean | undefined; keep?: boolean | undefined; inspect?: unknown },
  recording: RecordingOptions | undefined,
): string | undefined {
  const named = (['nats', 'cluster', 'kubeconfig', 'port', 'data-dir'] as const).filter(
    (name) => args[name] !== undefined,
  );
  if (args.live !== true && named.length === 0) {
    if (args.keep === true) throw new UsageError('--keep needs a live cluster', 'add --live, or --nats URL');
    return undefined;
  }
  if (args.inspect !== undefined)
    throw new UsageError('--inspect cannot be used with a live cluster here', 'pass it to troupe up');
  if (recording?.level === 'inputs')
    throw new UsageError('--level inputs needs a whole run', 'use messages or full here, or troupe up --record');
  const textOf = (name: (typeof named)[number]) =>
    shellQuote(name === 'nats' ? withoutPasswords(String(args[name])) : String(args[name]));
  return named.map((name) => `--${name} ${textOf(name)}`).join(' ') || '--live';
}

/** Removes the user and the password from each URL of a list. */
function withoutPasswords(text: string): string {
  const urls = text.split(',');
  return urls
    .map((url) => (url.includes('@') ? (/^\w+:\/\//.exec(url)?.[0] ?? '') + url.slice(url.lastIndexOf('@') + 1) : url))
    .join();
}

/** Plays a story on a live cluster and reports it. Returns the exit code. */
async function playOnCluster(
  script: PreparedStory,
  args: ClusterArgs,
  options: PlayOptions & { readonly keepsObjects: boolean },
  log: Log,
): Promise<number> {
  const { asJson, isQuiet } = options;
  const output = terminalOutput();
  const printed = asJson ? jsonReporter(output.print) : consoleReporter(output, { quiet: isQuiet });
  const begin = () => {
    printed.begin(script);
    if (asJson) printStoryWarnings(script, { asJson });
  };
  const report = (outcome: RunOutcome) =>
    reportResult(script, printed, { outcome, error: undefined, fingerprint: '' }, log, options.recording);
  const { runLive } = await import('./run/run-live.ts');
  return runLive(script, args, { ...options, reporter: { ...printed, begin }, report }, log);
}

/** Plays a story and reports it. Returns the exit code. */
async function play(script: PreparedStory, options: PlayOptions, log: Log): Promise<number> {
  const { asJson, isQuiet, isWatched, recording, access, inspector } = options;
  const output = terminalOutput();
  const storyLog = new StoryLog(log);
  const reporter = storyLog.reportingTo(
    asJson ? jsonReporter(output.print) : consoleReporter(output, { quiet: isQuiet }),
  );
  const record = recording && new StoryRecorder(script, recording, version());
  reporter.begin(script);
  if (asJson) printStoryWarnings(script, { asJson });
  const observers: RunObserver[] = record === undefined ? [] : [record];
  if (log.isOn('error')) observers.push(storyLog);
  if (inspector) observers.push({ begin: () => inspector.recorderFor(clusterSpecOf(script.story).name) });
  const playFor = (to: RunReporter, all: readonly RunObserver[]) =>
    reportResult(
      script,
      to,
      runOnce(script, to, { observers: all, isWatched, measuresComputing: true }),
      log,
      recording,
    );
  if (access === undefined) return playFor(reporter, observers);
  const { showStory } = await import('./live/show-story.ts');
  const inputs = new PageInputs(script, recording?.path);
  try {
    return await showStory(script, { ...access, recording: inputs.recording }, (page) =>
      playFor(page.reportingTo(reporter), [...observers, ...inputs.observers, page]),
    );
  } finally {
    inputs.remove();
  }
}

/** Reports the end of a run. Returns the exit code. */
function reportResult(
  script: PreparedStory,
  reporter: RunReporter,
  result: RunResult,
  log: Log,
  recording: RecordingOptions | undefined,
): number {
  const { outcome, error, fingerprint } = result;
  const reasons = reasonsOf(result).map(({ what }) => what);
  for (const { name, text } of outcome?.assumptions ?? [])
    log.write('info', `not simulated: ${text}`, { assumption: name });
  for (const { name, text } of outcome?.warnings ?? []) log.write('warn', text, { warning: name });
  const causes = outcome?.incomplete?.causes.map(describeCause);
  if (causes !== undefined) log.write('error', `incomplete: ${causes.join('; ')}`, { fingerprint });
  else if (reasons.length === 0) log.write('info', 'passed', { fingerprint });
  else log.write('error', `failed: ${reasons.join('; ')}`, { fingerprint });
  if (outcome === undefined) {
    // An actor threw an error, which is a bug of Troupe. The error names the actor; the command repeats the run.
    printNote(`${describeError(error)}\nfingerprint ${fingerprint}\nrepeat: ${replayCommand(script)}`);
    return 1;
  }
  reporter.end({ ...outcome, ...playFix(script, outcome), ...explainFailure(script, outcome, recording) });
  return exitCodeOf[verdictOf(outcome)];
}

/** Explains the claims that have failed. */
function explainFailure(
  script: PreparedStory,
  outcome: RunOutcome,
  recording: RecordingOptions | undefined,
): Pick<RunOutcome, 'why' | 'causes' | 'whyHint'> {
  if (!hasSymptoms(outcome)) return {};
  const trace = recording?.path;
  const consent = consentOptionsOf(script.story.cluster?.addons ?? [])
    .map((option) => ` ${option}`)
    .join('');
  const asking = `${trace === undefined ? `Record the run with --record ${exampleFile}, and ` : ''}troupe trace why ${shellQuote(trace ?? exampleFile)}${consent}`;
  if (outcome.live || outcome.messages > repeatedMessagesMax) {
    const lost = outcome.verdicts.find(({ asks }) => asks?.some(({ about }) => about === 'failures'))?.lost;
    return lost === undefined ? {} : { why: [`Most failed requests ${lost.cause}.`, `${asking} tells why.`] };
  }
  const hasMessages =
    trace !== undefined && recording?.level !== 'inputs' && statSync(trace, { throwIfNoEntry: false })?.isFile();
  const causes = hasMessages && !hasClients(script) ? explainRecorded(trace, outcome) : explainStory(script, outcome);
  const [first] = causes;
  const isOpen = !first?.trigger.length && Boolean(script.story.story?.length);
  return {
    ...(first && { causes, why: sentencesOf(first) }),
    ...(isOpen && { whyHint: `${asking} looks for the trigger.` }),
  };
}

/** Plays the fix of an outage that has happened, so that the verdict can compare both. */
function playFix(script: PreparedStory, played: RunOutcome): Pick<RunOutcome, 'withFix'> {
  const { impact, live } = played;
  const { text, file, folder, seed, set, story } = script;
  // A change of the command line could undo the fix, and a live run cannot be compared with one in virtual time.
  if (
    !hasFailed(played) ||
    live ||
    impact === undefined ||
    story.variants?.[fixedVariant] === undefined ||
    set.length > 0
  )
    return {};
  const fixed = parseStory(text, { file, folder }, { seed, set: [choiceOf(fixedVariant)] });
  const { outcome } = runOnce(fixed, silentReporter, { isWatched: false });
  // A run that stopped early has not seen the whole outage.
  if (outcome?.impact === undefined || outcome.stop !== undefined) return {};
  const { passed, incomplete } = outcome;
  return { withFix: { impact: outcome.impact, passed, ...(incomplete && { incomplete }) } };
}

/** The file that commands name where there is none. */
const exampleFile = 'run.troupe';

/** Keeps the recording until `remove`. */
class PageInputs {
  readonly recording: PageRecording;
  /** Records the story; nobody where `--record` does. */
  readonly observers: readonly RunObserver[];
  readonly #folder: string | undefined;

  /** `recorded` is the file of `--record`. */
  constructor(story: PreparedStory, recorded: string | undefined) {
    if (recorded !== undefined) {
      this.recording = { path: recorded, file: recorded };
      this.observers = [];
      return;
    }
    this.#folder = mkdtempSync(join(tmpdir(), 'troupe-inputs-'));
    const path = join(this.#folder, exampleFile);
    this.recording = { path, file: exampleFile, madeBy: `${replayCommand(story)} --record ${exampleFile}` };
    this.observers = [new StoryRecorder(story, { path, level: 'inputs' }, version())];
  }

  remove(): void {
    if (this.#folder !== undefined) rmSync(this.#folder, { recursive: true, force: true });
  }
}
