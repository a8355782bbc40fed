/**
 * The main module of a worker process. It receives a job once, then one seed after the other, and answers each with its
 * trial.
 */

import { isDeepStrictEqual } from 'node:util';
import { addonsOfModule } from '../../../cluster/addons/load-addons.ts';
import { tuneV8 } from '../../../engine/process/heap-limit.ts';
import { dieWithParent } from '../../../engine/process/parent-death.ts';
import { InputError, type Mistake } from '../../../protocol/text/input-error.ts';
import { languageOf } from '../../../runtimes/modules/addon-module.ts';
import type { Trial } from './run-trial.ts';
import type { TrialJob } from './trial-job.ts';
import { TrialPlayer } from './trial-player.ts';

export type { TrialJob };

/** A message to the worker: a job or a seed. */
export type WorkerMessage = TrialJob | { readonly seed: Trial['seed'] };

/** The answer to a seed of a job that this machine cannot play. */
export interface JobRefusal {
  readonly mistakes: readonly Mistake[];
}

const player = new TrialPlayer();
let job: TrialJob | undefined;

/** Each job arrives as a copy. What is remembered for the objects of a story, such as its calm run, needs the same ones. */
function withKnownObjects(next: TrialJob): TrialJob {
  const { script } = next;
  const first = job?.script.manifests.first;
  if (first === undefined || !isDeepStrictEqual(first, script.manifests.first)) return next;
  return { ...next, script: { ...script, manifests: { ...script.manifests, first } } };
}

function refusalOf({ isSent, script }: TrialJob): JobRefusal | undefined {
  if (!isSent) return undefined;
  try {
    for (const module of script.story.cluster?.addons ?? []) if (languageOf(module)) addonsOfModule(module);
    return undefined;
  } catch (error) {
    if (error instanceof InputError) return { mistakes: error.mistakes };
    throw error;
  }
}

tuneV8();
process.on('message', (message: WorkerMessage) => {
  if ('script' in message)
    job = { ...withKnownObjects(message), onRotated: (history) => process.send?.(history, () => {}) };
  // Sending fails if the parent was killed during the trial.
  else if (job !== undefined) process.send?.(refusalOf(job) ?? player.play(job, message.seed), () => {});
});
// Ctrl-C reaches all processes of a terminal, and SIGTERM all of a systemd unit. The parent decides when this one ends.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => {});
dieWithParent();
