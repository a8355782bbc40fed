/** A mistake is a weak point that needs no fault: something in the manifests that matches nothing, or cannot work. */

import type { FilePosition, Manifest } from '../../cluster/manifests/manifests.ts';
import type { Application } from '../../story/application/application.ts';
import type { Flow } from '../../story/application/play/flows.ts';
import type { DeployedWorkload } from '../../story/application/play/workloads.ts';
import type { Change } from '../../story/application/remedies/changes.ts';
import type { RankedFinding } from '../report/certainty.ts';
import type { MistakeIdentity } from '../report/check-report.ts';
import type { ReleaseParts } from '../sources/read-application.ts';

/** A mistake, as a finding of a workload. */
export interface WiringMistake
  extends Pick<RankedFinding, 'headline' | 'explanation' | 'advice' | 'question' | 'fix' | 'story' | 'restsOn'> {
  readonly scenario: 'start' | 'budget' | 'scaling';
  readonly workload: DeployedWorkload;
  readonly position: FilePosition;
  /** Without it, the mistakes of a workload in one scenario differ only in their number. */
  readonly identity?: MistakeIdentity;
  /** With these changes, the rest of the application can be played. They are guesses, and never offered as a fix. */
  readonly repairs?: readonly Change[];
  /** The workloads that a Service selects by mistake. */
  readonly strangers?: { readonly service: string; readonly workloads: readonly string[] };
}

/** An application as its team wrote it. */
export interface WrittenApplication {
  readonly manifests: readonly Manifest[];
  readonly application: Application;
  readonly release?: ReleaseParts | undefined;
  readonly workloads: readonly DeployedWorkload[];
  readonly flows: readonly Flow[];
}

/** A mistake as a finder returns it. Its scenario is `start` by default. */
export type FoundMistake = Omit<WiringMistake, 'scenario' | 'workload'> &
  Partial<Pick<WiringMistake, 'scenario'>> & { readonly identity: MistakeIdentity };

/** Finds the mistakes of one kind that concern a workload. */
export type MistakeFinder = (workload: DeployedWorkload, written: WrittenApplication) => FoundMistake[];

/** Formats labels as kubectl takes them: `app=web,tier=front`. */
export function formatLabels(labels: Readonly<Record<string, string>> = {}): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
}
