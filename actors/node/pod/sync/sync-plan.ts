/** The decision which containers a sync kills and starts, as in the kubelet's `computePodActions`. */

import { isSidecar } from '../../../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { ContainerReported } from '../../../../protocol/messages/pod-worker.ts';
import type { Container, PodSpec } from '../../../../protocol/objects.ts';

/** The last report of a container's worker. */
export type ContainerReport = Omit<ContainerReported['body'], 'name'>;

/** What a sync knows of the containers. */
export interface SyncFacts {
  readonly reports: ReadonlyMap<string, ContainerReport>;
  /** The containers that an earlier sync has started in this sandbox, or tried to. */
  readonly begun: ReadonlySet<string>;
  /** The main containers have had their turn in this sandbox. */
  readonly isInitialized: boolean;
}

/** The steps of a sync, by the names of containers. All kills come before the first start. */
export interface SyncPlan {
  readonly kills: string[];
  readonly starts: string[];
  isInitialized: boolean;
  /** The whole pod is stopped instead: no main container is left to run, or an init container has failed for good. */
  isComplete: boolean;
}

/** Plans a sync. It gets one init container further at most, and starts all main containers that are due. */
export function planOf(spec: PodSpec, facts: SyncFacts): SyncPlan {
  const { initContainers = [], containers, ephemeralContainers = [] } = spec;
  const plan: SyncPlan = { kills: [], starts: [], isInitialized: facts.isInitialized, isComplete: false };
  // Ephemeral containers wait for no other, so that they can show why the pod does not start.
  for (const container of ephemeralContainers) addSteps(plan, container, facts);
  const reached = reachedInitContainers(initContainers, facts);
  for (const container of reached) if (isSidecar(container) || !facts.isInitialized) addSteps(plan, container, facts);

  const isRunning = ({ name }: Container) => facts.reports.get(name)?.stage === 'running';
  const isOver = containers.every((container) => staysDown(container, facts));
  const last = reached.at(-1);
  // If no main container runs, they wait for the last sidecar also when they are restarted.
  if (last !== undefined && !hasPassed(last, facts) && !containers.some(isRunning)) {
    plan.isComplete = staysDown(last, facts) || (isOver && !reached.some(isRunning));
    return plan;
  }
  for (const container of containers) addSteps(plan, container, facts);
  plan.isInitialized = true;
  plan.isComplete = isOver;
  return plan;
}

/** Returns the init containers up to the one that the pod waits for. An earlier sidecar that crashes holds up none. */
function reachedInitContainers(all: readonly Container[], facts: SyncFacts): readonly Container[] {
  if (facts.isInitialized) return all;
  const begun = all.filter(({ name }) => facts.begun.has(name));
  const last = begun.at(-1);
  return last === undefined || hasPassed(last, facts) ? all.slice(0, begun.length + 1) : begun;
}

function addSteps({ kills, starts }: SyncPlan, container: Container, facts: SyncFacts): void {
  const report = reportOf(container, facts);
  if (report?.kill !== undefined) kills.push(container.name);
  if (report === undefined || report.stage === 'due' || report.kill === 'restart') starts.push(container.name);
}

function reportOf({ name }: Container, { reports, begun }: SyncFacts): ContainerReport | undefined {
  return begun.has(name) ? reports.get(name) : undefined;
}

function hasPassed(container: Container, facts: SyncFacts): boolean {
  const report = reportOf(container, facts);
  if (isSidecar(container)) return report?.status.started === true;
  return facts.isInitialized || (report?.stage === 'finished' && report.status.state?.terminated?.exitCode === 0);
}

function staysDown(container: Container, facts: SyncFacts): boolean {
  const report = reportOf(container, facts);
  return report?.stage === 'finished' || report?.kill === 'stop';
}
