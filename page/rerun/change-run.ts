/** Plays a recorded run with the change that the viewer has chosen, as `troupe trace whatif` does. */

import { InputError } from '../../protocol/text/input-error.ts';
import type { RecordedRun } from '../../replay/rerun/recorded-run.ts';
import { type RunChange, settingChange, stepChange } from '../../replay/whatif/change.ts';
import { definedObjects, nodeNames } from '../../replay/whatif/names.ts';
import { readSetting, readStep } from '../../replay/whatif/requested-change.ts';
import { runWithChange } from '../../replay/whatif/what-if.ts';
import { withoutFault } from '../../replay/whatif/without-fault.ts';
import type { RecordedSetUp, RunRecording } from '../../trace/run-recorder.ts';
import type { ChangeRequest } from '../snapshot/recording-requests.ts';

/** The set-up of a run and its inputs: enough to play it again. */
export type RunInputs = Pick<RecordedRun, 'header' | 'entries'>;

/** The change as it was made. */
interface MadeChange {
  readonly atMs: number;
  readonly option: string;
  readonly text: string;
}

/** Plays the run to its end, and records it. @throws InputError, ReplayDivergedError */
export function changeRun(
  run: RunInputs,
  request: ChangeRequest,
  lastedMs: number,
  begin: (header: RecordedSetUp) => RunRecording,
): MadeChange {
  if (!(request.atMs >= 0 && request.atMs < lastedMs)) {
    const fix = `choose a time before ${(lastedMs / 1000).toFixed(1)}s`;
    throw new InputError([{ file: 'the run', what: 'has not reached that time', fix }]);
  }
  const { change, atMs } = changeOf(run, request);
  const { descriptions, failure } = runWithChange(run, change, { atMs, untilMs: lastedMs }, begin);
  const text = descriptions.length === 0 ? change.option.replace(/^--\S+ |^--/, '') : descriptions.join('; ');
  const end = failure === undefined ? '' : `; it ends early: ${failure.message.split('\n')[0]}`;
  return { atMs, option: change.option, text: text + end };
}

function changeOf(run: RunInputs, { atMs, fault, set, without }: ChangeRequest): { change: RunChange; atMs: number } {
  const { cluster } = run.header;
  if (set !== undefined) {
    return { atMs, change: settingChange(`--set ${set}`, readSetting(set, cluster), cluster) };
  }
  if (without === true) {
    const found = withoutFault('--without-fault', run, atMs);
    if (found !== undefined) return found;
    throw new InputError([{ file: 'the run', what: 'has no fault that starts then', fix: 'choose one of its faults' }]);
  }
  return {
    atMs,
    change: stepChange(
      `--fault ${fault}`,
      readStep(fault ?? '', cluster, nodeNames(run, atMs), definedObjects(run, atMs)),
    ),
  };
}
