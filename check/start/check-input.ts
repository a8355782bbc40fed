/** The input of the check of one application. */

import type { Manifest } from '../../cluster/manifests/manifests.ts';
import type { Trial } from '../../lab/runs/trial/run-trial.ts';
import type { TrialJob } from '../../lab/runs/trial/trial-job.ts';
import type { Application } from '../../story/application/application.ts';
import type { CheckCluster, CheckReport } from '../report/check-report.ts';
import type { CheckProgress } from '../scenarios/scenario-player.ts';
import type { Deployer } from '../setup/deployer.ts';
import type { ReleaseParts } from '../sources/read-application.ts';

/** What is checked, and who plays the runs. */
export interface CheckInput {
  readonly manifests: readonly Manifest[];
  readonly application: Application;
  readonly release?: ReleaseParts | undefined;
  /** By default Helm for a chart, and otherwise kubectl. */
  readonly deployer?: Deployer | undefined;
  /** Sentences on what was assumed while the application was read. */
  readonly notes?: readonly string[];
  /** The same, for what is unlikely to change the result. */
  readonly details?: readonly string[];
  /** The reasons for accepted findings, by key. */
  readonly accepted?: Readonly<Record<string, string>>;
  readonly seed?: number;
  readonly cluster?: Partial<CheckCluster> | undefined;
  readonly triesFixes: boolean;
  readonly play: (job: TrialJob, seed: number) => Promise<Trial>;
  readonly onProgress?: (progress: CheckProgress) => void;
  /** Called with what has been found, before fixes are searched for. */
  readonly onFindings?: ((report: CheckReport) => void) | undefined;
}
