/** What the workers of a pod and of its containers wait for in each state. `troupe trace why` follows these. */

import type { StateValue } from 'xstate';
import type { CauseCode } from '../../../protocol/reasons/cause.ts';
import { type AwaitedComponent, type Reason, specInputs } from '../../../protocol/reasons/reason.ts';

/** The reasons by the paths of states, each also for the states inside it. Null: the state holds nothing up by itself. */
export type WaitTable = Readonly<Record<string, Reason | null>>;

function waitsFor(what: string, code: CauseCode, awaits?: AwaitedComponent, ...fields: string[]): Reason {
  return { code, text: `It is waiting for ${what}`, inputs: specInputs(...fields), ...(awaits && { awaits }) };
}

const attachment = waitsFor('its volumes to be attached', 'volume', 'controller-manager', 'volumes');
const newSandbox = waitsFor('the container runtime to create its sandbox', 'sandbox', 'runtime');
const oldSandbox = waitsFor('the container runtime to stop its sandbox', 'sandbox', 'runtime');

export const podWaits: WaitTable = {
  'life.deciding': null,
  'life.active.observing': null,
  'life.active.mounted': null,
  'life.active.cleared': null,
  'life.active.planning': null,
  'life.active.listing': null,
  'life.active.mounting.sync': null,
  'life.active.mounting.volumes.reading': waitsFor(
    'the API server to return the sources of its volumes',
    'volume',
    'apiserver',
  ),
  'life.active.mounting.volumes.attaching': attachment,
  'life.active.mounting.volumes.attachFailed': attachment,
  'life.active.mounting.volumes.failed': waitsFor('another try to mount its volumes', 'volume', 'apiserver', 'volumes'),
  'life.active.claiming': waitsFor('its devices to be prepared', 'volume', 'apiserver', 'resourceClaims'),
  'life.active.networking': waitsFor('the network of its node', 'sandbox', 'network'),
  'life.active.sandboxing': newSandbox,
  'life.active.sandboxFailed': newSandbox,
  'life.active.clearing': oldSandbox,
  'life.active.clearFailed': oldSandbox,
  'life.terminating.stoppingSandbox': oldSandbox,
  'life.terminating.stopFailed': oldSandbox,
  'life.terminating.releasing': waitsFor('its devices to be released', 'terminating'),
  'life.terminated': waitsFor('the kubelet to remove it from the API', 'terminating', 'apiserver'),
  // In these states it waits for its containers.
  'life.active.idle': null,
  'life.active.killing': null,
  'life.active.starting': null,
  'life.active.restarting': null,
  'life.active.rebuilding': null,
  'life.terminating.stoppingContainers': null,
  'life.terminating.stoppingSidecars': null,
  'life.gone': null,
  'status.waiting': waitsFor('the API server to accept its status', 'component', 'apiserver'),
  'status.retrying': waitsFor('the API server to accept its status', 'component', 'apiserver'),
  status: null,
  remount: null,
  deadline: null,
};

const pullRetry = waitsFor('another try to pull its image', 'image', 'registry', 'containers[].image');
const launch = waitsFor('the container runtime to start its container', 'starting', 'runtime');
const grace = 'terminationGracePeriodSeconds';

export const containerWaits: WaitTable = {
  'life.idle': null,
  'life.deciding': null,
  'life.backingOff': waitsFor('the back-off before its next restart (CrashLoopBackOff)', 'back-off'),
  'life.starting.inspecting': waitsFor('the container runtime to look up its image', 'image', 'runtime'),
  'life.starting.authenticating': waitsFor('the API server to return its pull secrets', 'image', 'apiserver'),
  'life.starting.pulling': waitsFor('its image to be pulled', 'image', 'registry', 'containers[].image'),
  'life.starting.imaged': null,
  'life.starting.pullFailed': pullRetry,
  'life.starting.pullBackOff': pullRetry,
  'life.starting.gathering': waitsFor('the API server to return its ConfigMaps and Secrets', 'config', 'apiserver'),
  'life.starting.creating': launch,
  'life.starting.delayed': launch,
  'life.starting.launching': launch,
  'life.starting.failed': waitsFor('another try to start its container', 'config', 'runtime'),
  'life.postStart': waitsFor('its postStart hook', 'hook', undefined, 'containers[].lifecycle.postStart'),
  'life.running': null,
  'life.stopping.choosing': null,
  'life.stopping.hook': waitsFor('its preStop hook', 'hook', undefined, 'containers[].lifecycle.preStop'),
  'life.stopping.signalling': null,
  'life.stopping.waiting': null,
  'life.stopping.killing': waitsFor(`its program to exit after SIGTERM (${grace})`, 'terminating', 'runtime', grace),
  'life.stopping.unanswered': waitsFor('the container runtime to stop its container', 'terminating', 'runtime'),
  'life.exited': null,
  // The sync is busy with another container, which has the reason.
  'life.due': null,
  'life.finished': null,
  'life.halted': null,
  // Probes go on while it is ready, so only their results tell whether it waits.
  probes: null,
};

/** Returns the entry for a state, or for the nearest one around it; undefined if the table lacks it. */
export function waitOfPath(table: WaitTable, path: string): Reason | null | undefined {
  return path in table || !path.includes('.') ? table[path] : waitOfPath(table, path.slice(0, path.lastIndexOf('.')));
}

/** Returns what a worker waits for in a state. */
export function waitIn(table: WaitTable, state: StateValue, prefix = ''): Reason | undefined {
  if (typeof state === 'string') return waitOfPath(table, prefix + state) ?? undefined;
  return Object.entries(state).flatMap(([name, inner = {}]) => waitIn(table, inner, `${prefix}${name}.`) ?? [])[0];
}
