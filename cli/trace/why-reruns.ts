/** Decides whether and how `troupe trace why` can play the run of a trace again. */

import { runOnce } from '../../lab/runs/trial/run-once.ts';
import { parseRecordedStory } from '../../replay/incident/recorded-story.ts';
import { describeVersions, isOneOfHosts, playsSameRun } from '../../replay/rerun/other-troupe.ts';
import { problemOfAddons } from '../../replay/rerun/recorded-addons.ts';
import { type RecordedRun, readRecordedRun } from '../../replay/rerun/recorded-run.ts';
import { repeatedMessagesMax } from '../../replay/why/explain-run.ts';
import type { FailedRequests } from '../../replay/why/failed-requests.ts';
import { InputReruns } from '../../replay/why/reruns/input-reruns.ts';
import { unlessActorFails } from '../../replay/why/reruns/rerun-reader.ts';
import type { Reruns } from '../../replay/why/reruns/reruns.ts';
import { StoryReruns } from '../../replay/why/reruns/story-reruns.ts';
import type { IncompleteRun } from '../../story/outcome.ts';
import { silentReporter } from '../../story/play/run-reporter.ts';
import type { TraceReader } from '../../trace/trace-reader.ts';
import { printNote, printProgress } from '../shared/terminal.ts';

/** Returns the run of a trace; undefined if several hosts had a part in it. */
export function singleRunOf({ path, header }: TraceReader): RecordedRun | undefined {
  const run = header === undefined || header.source === 'hosts' ? undefined : readRecordedRun(path);
  return run === undefined || isOneOfHosts(run) ? undefined : run;
}

/** Returns the run that is repeated without `--prove`: one that this version plays alike, and that is not too long. */
export function cheapRunOf(given: TraceReader, { facts }: FailedRequests): RecordedRun | undefined {
  if (!given.isComplete) return undefined;
  if (facts.messageCount > repeatedMessagesMax) {
    printNote(
      'This run is long, so it is not repeated to check its expectations and test its causes; --prove does that.',
    );
    return undefined;
  }
  const run = singleRunOf(given);
  if (run !== undefined && playsSameRun(run)) return run;
  printNote(`No rerun checks the claims or tests the causes: ${whyNotRepeated(run)}.`);
  return undefined;
}

function whyNotRepeated(run: RecordedRun | undefined): string {
  if (run === undefined)
    return 'a run of several hosts cannot be repeated. --prove tests them on a story that is made from it';
  const [mistake] = problemOfAddons(run.header)?.mistakes ?? [];
  if (mistake !== undefined) return `${mistake.file}: ${mistake.what}; ${mistake.fix}`;
  return `the trace was ${describeVersions(run.header)}, which plays another run. --prove tests them on that one`;
}

/** Returns reruns of the story of a run, if that gives the recorded run, and otherwise of its inputs. */
export function rerunsOf(run: RecordedRun, failed: FailedRequests): Reruns {
  const { header, entries } = run;
  if (header.story === undefined || header.isSupervised) return new InputReruns(run, failed);
  const script = header.changes?.length ? undefined : parseRecordedStory(header);
  // A file of changes is one step, so only the inputs tell its edits apart.
  if (script !== undefined && script.changes.size > 0) return new InputReruns(run, failed);
  printProgress('Playing the story again');
  const reruns = script && unlessActorFails(() => new StoryReruns(script, failed.facts));
  printProgress('');
  const last = entries.at(-1);
  if (last && 'fingerprint' in last && last.fingerprint === reruns?.recorded.outcome.fingerprint) return reruns;
  printNote(`The story in ${run.path} cannot be played as it was recorded, so its expectations are not checked.`);
  return new InputReruns(run, failed);
}

/** Returns why the story of a run was incomplete. A trace has no verdict, so the story is played again. */
export function findIncomplete({ header, entries }: RecordedRun): IncompleteRun | undefined {
  if (header.story === undefined || header.isSupervised || header.changes?.length) return undefined;
  const script = parseRecordedStory(header);
  const outcome = script && runOnce(script, silentReporter).outcome;
  const last = entries.at(-1);
  return last && 'fingerprint' in last && last.fingerprint === outcome?.fingerprint ? outcome.incomplete : undefined;
}
