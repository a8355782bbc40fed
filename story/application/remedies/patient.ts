/** What a remedy is asked about: a workload, the application around it, and what has gone wrong. */

import type { Manifest } from '../../../cluster/manifests/manifests.ts';
import type { Cause } from '../../../protocol/reasons/cause.ts';
import type { Application } from '../application.ts';
import type { Flow } from '../play/flows.ts';
import type { DeployedWorkload } from '../play/workloads.ts';

/** The scenarios of a check in which a remedy can help. */
export type Scenario = 'rollout' | 'pod' | 'drain' | 'node' | 'zone' | 'load' | 'slow';

export interface DeployedApplication {
  readonly manifests: readonly Manifest[];
  readonly application: Application;
  readonly flows: readonly Flow[];
}

export interface Patient {
  readonly workload: DeployedWorkload;
  readonly deployed: DeployedApplication;
  /** The scenarios of a check in which it loses requests. */
  readonly troubles: ReadonlySet<Scenario>;
  /** The causes that `why` has found. */
  readonly causes?: readonly Cause[];
  /** How many times as much it gets of an amount that is too small. */
  readonly factor?: number;
}

export const leastFactor = 2;

/** Returns whether the code and the topic of a cause match a pattern, as in `probe liveness timeoutSeconds`. */
export function hasCause({ causes = [] }: Pick<Patient, 'causes'>, pattern: RegExp): boolean {
  return causes.some(({ code, topic = '' }) => pattern.test(`${code} ${topic}`));
}
