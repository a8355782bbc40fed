/** The result of `troupe check` as plain data. All its outputs are made from this, and `--json` prints it. */

import type { FilePosition } from '../../cluster/manifests/problem.ts';
import type { Cause, CauseChain } from '../../protocol/reasons/cause.ts';
import type { ComparedLine } from '../../protocol/text/line-diff.ts';
import type { Application, Guesses, ManifestName } from '../../story/application/application.ts';
import type { Change } from '../../story/application/remedies/changes.ts';

/** What can happen to a workload, the most frequent first. `start`, `data` and `budget` are seen without a fault. */
export const scenarioNames = [
  'rollout',
  'drain',
  'pod',
  'node',
  'zone',
  'slow',
  'load',
  'start',
  'data',
  'budget',
  'install',
  'update',
  'scaling',
] as const;
export type ScenarioName = (typeof scenarioNames)[number];

/** The result of a check. */
export interface CheckReport {
  /** `not-judged`: the application cannot be played; `obstacles` says why. */
  readonly verdict: 'nothing-found' | 'found' | 'not-judged';
  readonly application: Application;
  readonly cluster: CheckCluster;
  readonly seed: number;
  /** Only in the check of a running cluster. */
  readonly rehearsal?: ClusterRehearsal;
  /** What fails under both guesses, the weakest point first. */
  readonly findings: readonly CheckFinding[];
  /** What fails only under the harsh guesses, or may be the team's choice. Their `question` says which. */
  readonly questions: readonly CheckFinding[];
  /** Every scenario that was played for a workload, also those that lost nothing. */
  readonly results: readonly ScenarioResult[];
  readonly obstacles: readonly Obstacle[];
  /** With a base: what came of applying the change, for each target in which that does anything. */
  readonly updates?: readonly UpdateResult[];
  /** With a base: each object that differs, with its outcome. */
  readonly changes?: readonly ChangeResult[];
  /** Set if a change that was not simulated, or a question about a cluster, keeps the check from passing. */
  readonly isStrict?: true;
  /**
   * The workloads and Services that do not work, and that clients are not known to need. Each is among the assumptions.
   * Absent if nothing could be started.
   */
  readonly leftOut?: readonly (Obstacle & { readonly name: string; readonly isScaledToZero?: boolean })[];
  /** What the repository deploys, if the user did not name just one such thing. */
  readonly targets?: readonly ListedTarget[];
  /** How much has results. The workloads are those of the targets that could be read. */
  readonly coverage?: Readonly<Record<'targets' | 'workloads', { readonly judged: number; readonly of: number }>>;
  /** What could not be read, or `wasRead` but not simulated. Unless the team accepts that, the verdict is never `nothing-found`. */
  readonly unread?: readonly UnjudgedPart[];
  /** Sentences on what an API server would refuse or ignore. */
  readonly warnings?: readonly string[];
  /** Sentences on the scenarios that were not tried, each with what it would take. */
  readonly notTried: readonly string[];
  /** Sentences on what was assumed or not simulated. */
  readonly assumptions: readonly string[];
  /** Those of both lists that most reports have, or that cannot change this result. The short report omits them. */
  readonly routine?: readonly string[];
}

/** A part of the input that has no result. */
export interface UnjudgedPart extends Obstacle {
  readonly name: string;
  readonly wasRead?: true;
  readonly accepted?: string;
}

/** An object that a pull request adds, changes or deletes. */
export type ChangeResult = ChangeOutcome & {
  readonly action: 'added' | 'changed' | 'deleted';
  readonly object: {
    readonly apiVersion: string;
    readonly kind: string;
    readonly namespace?: string;
    readonly name: string;
  };
  /** For a deleted object, where the base had it. */
  readonly position: FilePosition;
  /** The first of the fields that differ, without their values. */
  readonly fields?: readonly string[];
  /** The short names of the fields whose values the runs could have told apart. */
  readonly simulated?: readonly string[];
  readonly notSimulated?: readonly UnsimulatedChange[];
  /** Set in a report on several targets. */
  readonly target?: string;
};

/** A change that no run has put to the test. It fails only a strict check. */
export interface UnsimulatedChange {
  /** `env PGDATA`, `args`. Absent for a whole object that is added or deleted. */
  readonly field?: string;
  /** What accepts it in the application file: `field/env`. */
  readonly key: string;
  readonly accepted?: string;
}

type ChangeOutcome =
  | { readonly outcome: 'simulated' }
  | { readonly outcome: 'harmless'; readonly reason: string }
  | { readonly outcome: 'finding'; readonly findings: readonly string[] }
  /** With a `key`, the check does not pass until the team accepts that. */
  | { readonly outcome: 'not-judged'; readonly reason: string; readonly key?: string; readonly accepted?: string };

/** How the deployment of one commit over another ends, and the seconds of traffic that it costs under the harsh guesses. */
export interface DeployOutcome {
  readonly end: 'completes' | 'refused' | 'hangs';
  /** Absent if no requests were sent. */
  readonly lostSeconds?: number;
}

/** A change, applied to its running base and then rolled back. */
export interface UpdateResult extends DeployOutcome {
  readonly deployer: 'kubectl apply' | 'Helm' | 'Argo CD' | 'Flux';
  readonly rollback?: DeployOutcome;
  /** Set in a report on several targets. */
  readonly target?: string;
}

/** An overlay, a chart with its values, or a folder that a team deploys. */
export interface ListedTarget {
  readonly name: string;
  /** `a Kustomize folder` */
  readonly kind: string;
  readonly environment?: 'production' | 'staging' | 'development';
  /** The command that checks it. */
  readonly command: string;
  readonly isChecked: boolean;
  /** Set for a target of production that was not checked; with a base, for a changed one that is not production. */
  readonly isSkipped?: true;
  /** Why it was chosen: `since it is named for production`. */
  readonly reason?: string;
  /** Why it cannot be read, if that is known. */
  readonly problem?: Pick<Obstacle, 'what' | 'fix'>;
}

/** The cluster that the application was played on. */
export interface CheckCluster {
  readonly nodes: number;
  readonly zones: number;
}

/** What was rehearsed on the simulated copy of a running cluster. */
export interface ClusterRehearsal {
  /** The file or the context. */
  readonly source: string;
  readonly version?: string;
  readonly pods: number;
  /** Before any fault: how many of the dump's ready pods were ready on their own nodes, and what differed. */
  readonly match: { readonly readyPods: number; readonly samePods: number; readonly differences: readonly string[] };
  /** In the order of the upgrade. With `--drain` there is one, with the strategy `drain`. */
  readonly pools: readonly {
    readonly name: string;
    readonly strategy: string;
    readonly nodes: readonly string[];
    readonly surge?: number;
    readonly deadline?: string;
    /** Set if neither the nodes nor the user name its strategy. */
    readonly isGuessed?: true;
  }[];
  readonly seconds: number;
  readonly blockedNodes: readonly string[];
  /** Set if the rotation may go worse than this, depending on the answer to a question. */
  readonly hasQuestions?: true;
  /** How many pods have no node afterwards, by `namespace/name` of their workload. */
  readonly pending: Readonly<Record<string, number>>;
  /** The nodes and zones that were taken away, each in a run of its own. */
  readonly lost: readonly { readonly scenario: 'node' | 'zone'; readonly name: string }[];
  /** The same rehearsal with all fixes. `left` has the workloads that it still disrupts. */
  readonly withFixes?: Pick<ClusterRehearsal, 'seconds' | 'blockedNodes' | 'hasQuestions'> & {
    readonly count: number;
    readonly left: readonly string[];
  };
}

/** What can happen to a workload of a running cluster, the worst first. */
export const clusterProblems = ['data', 'blocked', 'no-room', 'lost', 'webhook', 'down', 'majority'] as const;
export type ClusterProblemCode = (typeof clusterProblems)[number];

/** Why nothing could be judged. */
export interface Obstacle {
  readonly what: string;
  readonly fix: string;
  readonly position?: FilePosition;
  /** For a changed object: what accepts it in the application file. */
  readonly key?: string;
  /** The text of a story that shows it. */
  readonly story?: string;
}

/** What a scenario cost the requests that need a workload. */
export interface ScenarioResult {
  /** `SCENARIO/WORKLOAD`, or `delete/OBJECT` for what an update takes away. It stays the same from one check to the next. */
  readonly key: string;
  readonly scenario: ScenarioName;
  readonly workload: string;
  /** Set in a report on several targets. */
  readonly target?: string;
  /** Failed requests ÷ their rate, in seconds. For `node` and `zone`, only what a second replica could have saved. */
  readonly loss: Readonly<Record<Guesses, number>>;
  /** Whether requests still failed when the run ended, or a drain or a rollout never finished, under both guesses. */
  readonly isLasting: boolean;
}

/** A weak point. */
export interface CheckFinding extends ScenarioResult {
  /** One sentence: `Each time you deploy ui, all requests fail for 5 to 29 seconds.` */
  readonly headline: string;
  /** Why that happens, in a sentence or two. */
  readonly explanation: string;
  /** The same with codes, for a loss that a scenario has measured. */
  readonly mechanism?: readonly Cause[];
  /** With `--all`, for the worst findings: what `troupe run` says about their stories. */
  readonly cause?: CauseChain;
  /** The Services from the entry to the workload's. */
  readonly chain: readonly string[];
  /** Whether a call of the chain is only assumed. */
  readonly isAssumed: boolean;
  /** The workload's object, and where it is written. */
  readonly object: ManifestName;
  readonly position: FilePosition;
  /** Changes of the manifests that removed the loss and made nothing else worse. */
  readonly fix?: Fix;
  /** What to do where no such change helps, such as a change of the code. */
  readonly advice?: string;
  /** For a question: `How long does checkout take to start? If 10 seconds, …` */
  readonly question?: string;
  /** The same for questions that differ only in their workload and its figures: `start-time`. */
  readonly asks?: string;
  /** In the check of a running cluster: its cause and its tried remedy in a few words, and its nodes or zones. */
  readonly problem?: {
    readonly code: ClusterProblemCode;
    readonly cause: string;
    readonly places: readonly string[];
    readonly remedy?: string;
    /** `namespace/name` of the budget that blocks it. */
    readonly budget?: string;
    /** Set if it came with the cluster, and neither blocks the upgrade nor is known to lose data. */
    readonly isOfProvider?: true;
  };
  /** All mistakes with its key, also those that it does not mention. They serve the comparison with a base, and are not printed. */
  readonly mistakes?: readonly IdentifiedMistake[];
  /** The reason with which the team accepts it. */
  readonly accepted?: string;
  /** The text of a story that shows it. Its paths are relative to the folder that the check was told. */
  readonly story?: string;
}

/** What makes a mistake the same at two commits. */
export interface MistakeIdentity {
  /** `stray-selector`, `target-port` */
  readonly kind: string;
  /** What is wrong, without the names of objects: ports, keys, fields. */
  readonly facts?: readonly (string | number)[];
  /** The Services and other workloads that it is about. */
  readonly names?: readonly string[];
}

/** One of the mistakes that a finding or question stands for. */
export interface IdentifiedMistake extends Omit<CheckFinding, 'story' | 'mistakes'> {
  readonly identity: MistakeIdentity;
}

/** A fix that was tried. */
export interface Fix {
  /** Several findings may share a change; equal changes are one. */
  readonly changes: readonly Change[];
  /** The edit of the team's files that was seen to make these changes, except those that are advice. */
  readonly diff?: readonly { readonly file: string; readonly line: number; readonly lines: readonly ComparedLine[] }[];
  /** The other objects and targets that this edit changes. */
  readonly alsoChanges?: readonly string[];
  /** What the runs showed: `With both, no request failed. A second replica does not help.` */
  readonly result: string;
  /** What a dead node still costs with it until Kubernetes notices, in seconds, under the worse of the guesses. */
  readonly deadNodeLoss?: number;
  /** Set if requests in flight still fail unless the server finishes them at SIGTERM. */
  readonly needsGracefulShutdown?: true;
}
