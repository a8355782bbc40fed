/** Plays the inputs that another version recorded with this one, whether the same run comes of them or not. */

import { version } from '../../engine/process/version.ts';
import { type RecordingOptions, RunRecorder } from '../../trace/run-recorder.ts';
import { withNewerFlags } from '../actor/migrations/saved-actor.ts';
import { describeVersions, isOneOfHosts, recorderOf } from '../rerun/other-troupe.ts';
import type { RecordedRun } from '../rerun/recorded-run.ts';
import type { RunChange } from './change.ts';
import { describeMissed, runWithChange } from './what-if.ts';

/** Records the inputs' run as one of this version, whose header says where they are from. Returns a note for the user. */
export function recordOtherRun(run: RecordedRun, recording: RecordingOptions): string {
  const change: RunChange = {
    option: `the inputs of a run of Troupe ${recorderOf(run.header)}`,
    make: () => () => true,
    adaptInput: (entry) => {
      if (!('deed' in entry) || !('do' in entry.deed) || entry.deed.do !== 'spawn') return entry;
      const [address, kind, input, options] = entry.deed.args;
      return { ...entry, deed: { do: 'spawn', args: [address, kind, withNewerFlags(kind, input), options] } };
    },
  };
  const period = { atMs: 0, untilMs: (run.entries.at(-1)?.atUs ?? 0) / 1000 };
  const begin: Parameters<typeof runWithChange>[3] = (header) =>
    new RunRecorder(recording, { ...header, version: version() });
  const { failure, missed } = runWithChange(run, change, period, begin);
  return [
    `${run.path} was ${describeVersions(run.header)}. Its inputs were replayed with this version, so the run may differ.`,
    'Faults and requests miss their targets if pods now have different names or start at different times.',
    ...(missed.length === 0 ? [] : [`These did: ${describeMissed(missed)}.`]),
    ...(isOneOfHosts(run) ? ['The other hosts only repeat what they sent then.'] : []),
    ...(failure === undefined ? [] : [`It ends early: ${failure.message.split('\n')[0]}`]),
  ].join(' ');
}
