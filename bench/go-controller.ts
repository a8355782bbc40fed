/** The row `go-controller`: the plans of a controller in Go in a processor second, in virtual time and as a real process. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { ControllerTest, RunRequest } from '../harness/controller/controller-test.ts';
import { playRun } from '../harness/controller/trial.ts';
import { playVirtualRun } from '../harness/controller/virtual-run.ts';
import { learnReference } from '../lab/controller/learn.ts';
import { makePlans } from '../lab/controller/plan.ts';
import { type PassedHandler, playPlans } from '../lab/controller/play.ts';
import type { RecordedRun } from '../lab/controller/recorded-run.ts';
import { buildController } from '../lab/controller/virtual/go-controller.ts';
import { loadWorkload } from '../lab/controller/workload.ts';
import type { Figures } from './shared/measure.ts';

type Play = (
  test: Omit<ControllerTest, 'command'>,
  request: RunRequest,
  onPassed?: PassedHandler,
) => Promise<RecordedRun>;

const folder = resolve('experiments/controller');
const { signal } = new AbortController();

/** Plays all plans of the Box controller both ways, with the defaults of the command. Building does not count. */
export async function measureGoController(): Promise<Figures> {
  const scratch = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  try {
    const workload = loadWorkload(join(folder, 'resize.yaml'), [join(folder, 'boxes.yaml')]);
    const test = { workload, speed: 10, settleMs: 2_000, patienceMs: 10_000, ignored: [] };
    const native = { program: join(scratch, 'manager'), args: [], env: {} };
    execFileSync('go', ['build', '-o', native.program, '.'], { cwd: join(folder, 'go') });
    const built = buildController({ ...native, program: join(folder, 'go') }, workload);
    // The virtual runs come first, so they pay for compiling the code that both use.
    const virtual = await measureTest(test, true, async (one, request) =>
      playVirtualRun({ ...one, command: built }, request),
    );
    const real = await measureTest(test, false, (one, request, onPassed) =>
      playRun({ ...one, command: native }, request, signal, onPassed),
    );
    return {
      plans: virtual.plans,
      virtualPerSecond: virtual.plans / virtual.planSeconds,
      realPerSecond: real.plans / real.planSeconds,
      ratio: virtual.plans / virtual.planSeconds / (real.plans / real.planSeconds),
      virtualLearningSeconds: virtual.learningSeconds,
      realLearningSeconds: real.learningSeconds,
    };
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

/** Returns how many plans have passed, and the processor time of the undisturbed runs and of the plans. */
async function measureTest(test: Parameters<Play>[0], isVirtual: boolean, play: Play) {
  const began = processorSeconds();
  const reference = learnReference(await Promise.all([1, 2].map((seed) => play(test, { plans: [], seed }))));
  const learnt = processorSeconds();
  let plans = 0;
  await playPlans(makePlans(reference, test.workload).plans, {
    reference: () => reference,
    learnMore: async () => {},
    jobs: isVirtual ? 1 : 3,
    sharesRuns: !isVirtual,
    isRepeatable: isVirtual,
    signal,
    playRun: (group, attempt, onPassed) => play({ ...test, reference }, { plans: group, seed: attempt + 1 }, onPassed),
    onResult: ({ verdict }) => {
      if (verdict === 'passed') plans++;
    },
  });
  return { plans, learningSeconds: learnt - began, planSeconds: processorSeconds() - learnt };
}

/** Returns the processor time of this process and of its children that have ended, as Linux counts it. */
function processorSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'latin1').split(') ').at(-1)?.split(' ') ?? [];
  return fields.slice(11, 15).reduce((ticks, field) => ticks + Number(field), 0) / 100;
}
