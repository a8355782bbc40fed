/** The condition `stable`: everything is ready, and has run for long enough that crashes and probes would have shown. */

import { isSidecar } from '../../protocol/kubernetes/kinds/core/pod/pod-resources.ts';
import type { Container, ContainerStatus, Pod, Probe } from '../../protocol/objects.ts';
import { plural } from '../../protocol/text/counts.ts';
import { fromRfc3339 } from '../../protocol/time.ts';
import type { DurationText } from '../format/basic-values.ts';
import type { EventLog } from '../play/event-log.ts';
import { whyNotReallyReady } from '../play/outdated-readiness.ts';
import { evaluateReadiness } from '../play/readiness.ts';
import type { ConditionContext } from '../play/run-context.ts';
import { duration } from '../schema/schema-builders.ts';
import { parseMs } from '../value-formats.ts';
import { type ConditionDefinition, timePassing } from './definition.ts';

const noPod = 'no pod was created';

export const stable: ConditionDefinition<DurationText> = {
  schema: duration(
    'Everything applied is ready, and every container has run for this long without a restart; longer if its probes need that to fail.',
  ),
  check: () => {},
  describe: () => 'no container keeps restarting',

  evaluate(context, length) {
    const containers = context.view.pods.flatMap(containersOf);
    const nowMs = context.engine.now();
    const unproven = containers.filter((one) => !hasRun(one, parseMs(length), nowMs));
    const restarting = unproven.filter(({ status }) => status.restartCount > 0);
    if (restarting.length > 0) return { holds: false, seen: describeRestarts(restarting, context.events) };
    const readiness = evaluateReadiness(context, 'all');
    if (!readiness.holds) return readiness;
    const [young] = unproven;
    if (young !== undefined) return { holds: false, seen: `${titleOf(young)} has not run for ${length} yet` };
    if (!hasHadPods(context)) return { holds: true, seen: noPod };
    const restarted = containers.filter(({ status }) => status.restartCount > 0);
    const before = restarted.length === 0 ? '' : `; before that, ${describeRestarts(restarted, context.events)}`;
    return { holds: true, seen: `none has restarted in the last ${length}${before}` };
  },

  whyOutdated: (context) => whyNotReallyReady(context, 'all'),

  whyUnchecked: (context) => (hasHadPods(context) ? undefined : noPod),

  ask: () => [{ about: 'objects', kind: 'Pod' }],

  dependencies: () => timePassing(1000),
};

function hasHadPods({ warnings }: ConditionContext): boolean {
  return warnings.workloads.all.length > 0;
}

interface RunningContainer {
  readonly pod: Pod;
  readonly container: Container;
  readonly status: ContainerStatus;
  /** Whether it is meant to end: an init container, or a task. */
  readonly ends: boolean;
}

function containersOf(pod: Pod): RunningContainer[] {
  const { phase, initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  if (pod.metadata.deletionTimestamp !== undefined || phase === 'Succeeded' || phase === 'Failed') return [];
  const { initContainers = [], containers, restartPolicy = 'Always' } = pod.spec;
  return [...initContainerStatuses, ...containerStatuses].flatMap((status) => {
    const init = initContainers.find(({ name }) => name === status.name);
    const container = init ?? containers.find(({ name }) => name === status.name);
    const ends = restartPolicy !== 'Always' || (init !== undefined && !isSidecar(init));
    return container === undefined ? [] : [{ pod, container, status, ends }];
  });
}

function hasRun({ pod, container, status, ends }: RunningContainer, lengthMs: number, nowMs: number): boolean {
  const { running, terminated } = status.state ?? {};
  // The next run of a CronJob may have just begun. A task that is tried again has not proven anything yet.
  if (ends) return status.restartCount === 0 || terminated?.exitCode === 0;
  if (running?.startedAt === undefined) return false;
  const { startupProbe, livenessProbe, readinessProbe } = container;
  const probeSeconds =
    secondsToFail(startupProbe) * Number(status.started !== true) +
    Math.max(secondsToFail(livenessProbe), secondsToFail(readinessProbe));
  const graceSeconds = livenessProbe === undefined ? 0 : (pod.spec.terminationGracePeriodSeconds ?? 0);
  const neededMs = Math.max(lengthMs, Math.min(probeSecondsMax, probeSeconds + graceSeconds) * 1000);
  return nowMs - fromRfc3339(String(running.startedAt)) >= neededMs;
}

/** The longest time that probes add to the wait. */
const probeSecondsMax = 1200;

/** Returns how long a probe that never succeeds takes to have an effect. */
function secondsToFail(probe: Probe | undefined): number {
  if (probe === undefined) return 0;
  const { initialDelaySeconds = 0, periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = probe;
  return initialDelaySeconds + (failureThreshold + 1) * Math.max(periodSeconds, timeoutSeconds);
}

/** The most containers whose restarts are named. */
const namedMax = 3;

function describeRestarts(containers: readonly RunningContainer[], events: EventLog): string {
  const kills = events.withReason('Killing');
  const named = containers.slice(0, namedMax).map((one) => {
    const { restartCount, state, lastState } = one.status;
    const { reason, exitCode } = state?.terminated ?? lastState?.terminated ?? {};
    const kill = kills.findLast(
      ({ involvedObject, message = '' }) =>
        involvedObject.uid === one.pod.metadata.uid && message.startsWith(`Container ${one.container.name} failed`),
    );
    const probe = /failed (\w+ probe)/.exec(kill?.message ?? '')?.[1];
    const cause = probe === undefined ? `last exit: ${reason}, code ${exitCode}` : `its ${probe} failed`;
    const last = one.ends && exitCode === 0 ? '' : ` (${cause})`;
    return `${titleOf(one)} restarted ${restartCount === 1 ? 'once' : plural(restartCount, 'time', 'times')}${last}`;
  });
  return [...named, ...(containers.length > namedMax ? [`${containers.length - namedMax} more did too`] : [])].join(
    '; ',
  );
}

function titleOf({ pod, container }: RunningContainer): string {
  return `${container.name} in pod/${pod.metadata.name}`;
}
