/** The columns READY, STATUS and RESTARTS of a pod (`printPod` of Kubernetes v1.30). */

import type { JsonObject } from '../../../../json-object.ts';
import { conditionOf } from '../../../conditions.ts';
import { ageSince } from '../../../tables/age.ts';
import { countOf, fieldsOf, isBeingDeleted, isSet, objectsOf, sizeOf, textOf } from '../../../tables/fields.ts';

/** The summary of a pod. */
export interface PodSummary {
  /** The number of ready containers, including sidecars. */
  readonly ready: number;
  readonly total: number;
  /** `Running`, `CrashLoopBackOff`, `Init:0/1`, `Terminating`... */
  readonly status: string;
  readonly restarts: number;
  /** When a container last ended before a restart; undefined if none was restarted. */
  readonly lastRestart: string | undefined;
}

/** Summarizes a pod. */
export function summarizePod(pod: object): PodSummary {
  const object = pod as JsonObject;
  const spec = fieldsOf(object.spec);
  const status = fieldsOf(object.status);
  const sidecars = sidecarsOf(spec);
  const init = sumInitContainers(spec, status, sidecars);
  const isInitialized = !init.isInitializing || isTrue(status, 'Initialized');
  const main = isInitialized ? sumContainers(status, init.reason, init.sidecars) : undefined;
  return {
    ready: init.ready + (main?.ready ?? 0),
    total: sizeOf(spec.containers) + sidecars.size,
    status: statusOf(fieldsOf(object.metadata), status, main?.reason ?? init.reason),
    restarts: (main ?? init).tally.restarts,
    lastRestart: (main ?? init).tally.last,
  };
}

/** Formats the RESTARTS cell: `3 (20s ago)`. */
export function restartsCell({ restarts, lastRestart }: PodSummary, nowMs: number): string {
  return restarts === 0 || lastRestart === undefined
    ? `${restarts}`
    : `${restarts} (${ageSince(lastRestart, nowMs)} ago)`;
}

/** Returns the status. A deleted pod is Terminating, whatever its containers do; on a lost node it is Unknown. */
function statusOf(metadata: JsonObject, status: JsonObject, reason: string): string {
  if (!isBeingDeleted(metadata)) return reason;
  return status.reason === 'NodeLost' ? 'Unknown' : 'Terminating';
}

/** The restarts of some containers, and when the last one ended before its restart. */
interface RestartCount {
  readonly restarts: number;
  readonly last: string | undefined;
}

const noRestarts: RestartCount = { restarts: 0, last: undefined };

function count({ restarts, last }: RestartCount, { restartCount, lastState }: JsonObject): RestartCount {
  const ended = textOf(fieldsOf(fieldsOf(lastState).terminated).finishedAt);
  // All times are in UTC and in the same format, so they can be compared as texts.
  const isLater = ended !== '' && (last === undefined || ended > last);
  return { restarts: restarts + countOf(restartCount), last: isLater ? ended : last };
}

const noNames: ReadonlySet<string> = new Set();

/** Returns the names of the sidecars. */
function sidecarsOf({ initContainers }: JsonObject): ReadonlySet<string> {
  if (sizeOf(initContainers) === 0) return noNames;
  const staying = objectsOf(initContainers).filter(({ restartPolicy }) => restartPolicy === 'Always');
  return new Set(staying.map((container) => textOf(container.name)));
}

interface InitContainerSummary {
  reason: string;
  isInitializing: boolean;
  ready: number;
  tally: RestartCount;
  /** The restarts of sidecars alone. */
  sidecars: RestartCount;
}

function sumInitContainers(spec: JsonObject, status: JsonObject, sidecars: ReadonlySet<string>): InitContainerSummary {
  const sum: InitContainerSummary = {
    reason: firstReason(status),
    isInitializing: false,
    ready: 0,
    tally: noRestarts,
    sidecars: noRestarts,
  };
  for (const [i, container] of objectsOf(status.initContainerStatuses).entries()) {
    const isSidecar = sidecars.has(textOf(container.name));
    sum.tally = count(sum.tally, container);
    if (isSidecar) sum.sidecars = count(sum.sidecars, container);
    if (fieldsOf(fieldsOf(container.state).terminated).exitCode === 0) continue;
    if (isSidecar && container.started === true) {
      if (container.ready === true) sum.ready++;
      continue;
    }
    sum.isInitializing = true;
    sum.reason = `Init:${initReason(container) ?? `${i}/${sizeOf(spec.initContainers)}`}`;
    break;
  }
  return sum;
}

function firstReason(status: JsonObject): string {
  const isGated = conditionOf(objectsOf(status.conditions), 'PodScheduled')?.reason === 'SchedulingGated';
  return isGated ? 'SchedulingGated' : textOf(status.reason) || textOf(status.phase);
}

/** Returns why an init container blocks the pod; undefined if it just runs, or waits for its turn. */
function initReason({ state }: JsonObject): string | undefined {
  const { terminated, waiting } = fieldsOf(state);
  if (isSet(terminated)) return endReason(fieldsOf(terminated));
  const reason = textOf(fieldsOf(waiting).reason);
  return reason !== '' && reason !== 'PodInitializing' ? reason : undefined;
}

function endReason({ reason, signal, exitCode }: JsonObject): string {
  if (textOf(reason) !== '') return textOf(reason);
  return countOf(signal) !== 0 ? `Signal:${countOf(signal)}` : `ExitCode:${countOf(exitCode)}`;
}

interface ContainerSummary {
  reason: string;
  ready: number;
  tally: RestartCount;
}

/** Summarizes the main containers. They are read from last to first, so that the reason of the first one counts. */
function sumContainers(status: JsonObject, firstReason: string, sidecars: RestartCount): ContainerSummary {
  let reason = firstReason;
  let ready = 0;
  let tally = sidecars;
  for (const container of objectsOf(status.containerStatuses).reverse()) {
    tally = count(tally, container);
    const { waiting, terminated, running } = fieldsOf(container.state);
    const waits = textOf(fieldsOf(waiting).reason);
    if (waits !== '') reason = waits;
    else if (isSet(terminated)) reason = endReason(fieldsOf(terminated));
    else if (container.ready === true && isSet(running)) ready++;
  }
  // One container has completed while another runs, so the pod is not completed.
  if (reason === 'Completed' && ready > 0) reason = isTrue(status, 'Ready') ? 'Running' : 'NotReady';
  return { reason, ready, tally };
}

function isTrue({ conditions }: JsonObject, type: string): boolean {
  return conditionOf(objectsOf(conditions), type)?.status === 'True';
}
