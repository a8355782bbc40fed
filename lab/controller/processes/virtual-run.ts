/** Plays a run of `troupe test controller --virtual`. */

import { writeOutput } from '../../../cluster/files/output-file.ts';
import { outputKinds } from '../../../engine/disk/output-kinds.ts';
import { version } from '../../../engine/process/version.ts';
import { RunRecorder } from '../../../trace/run-recorder.ts';
import { judgeRun } from '../judge.ts';
import type { Reference } from '../learn.ts';
import type { TestPlan } from '../plan.ts';
import type { RecordedRun } from '../recorded-run.ts';
import type { ControllerProgram } from '../virtual/program-log.ts';
import { SeededTrials } from '../virtual/seeded-trials.ts';
import type { VirtualTrial } from '../virtual/virtual-trial.ts';
import type { ControllerTest, RunRequest } from './controller-test.ts';

/** Those of the one test that this process plays. They are the same in each process. */
let trials: SeededTrials | undefined;

/** Plays an undisturbed run, or one plan. Only a plan that finds something gets its trace. */
export function playVirtualRun(
  { command, workload, ignored, settleMs, reference }: ControllerTest & { readonly command: ControllerProgram },
  { plans: [plan], seed, record, log }: RunRequest,
): RecordedRun {
  trials ??= new SeededTrials({ controller: command, workload, ignored, settleMs });
  const trial = trials.of(seed);
  const { output, ...run } = plan && reference ? trial.play(plan, reference) : trial.undisturbed;
  if (log !== undefined) writeOutput(log, outputKinds.programLog, output.map((line) => `${line}\n`).join(''));
  if (record !== undefined && plan && reference && run.isPlayed && judgeRun(reference, run).length > 0)
    writeTrace(trial, plan, reference, record);
  return run;
}

function writeTrace(trial: VirtualTrial, plan: TestPlan, reference: Reference, path: string): void {
  let trace: RunRecorder | undefined;
  try {
    const end = trial.playAnew(plan, reference, ({ seed, epochMs }, cluster) => {
      const header = { version: version(), seed, epochMs, cluster, boots: 0, isSupervised: false, disks: new Map() };
      trace = new RunRecorder({ path, level: 'messages' }, header);
      return trace.recorder;
    });
    trace?.recordCheckpoint(end);
  } finally {
    trace?.close();
  }
}
