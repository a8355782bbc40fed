/** What plays seeds: a process of its own, or a stand-in for it in tests. */

import type { Trial } from '../trial/run-trial.ts';
import type { TrialJob } from '../trial/worker.ts';

/** Plays one seed at a time. */
export interface SeedPlayer {
  /** @throws InputError if this machine cannot run the programs of the job */
  play(job: TrialJob, seed: number): Promise<Trial>;
  /** Ends what it plays. That trial counts as lost, and the player is of no further use. */
  end(): void;
}
