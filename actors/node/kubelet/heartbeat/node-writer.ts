/** The kubelet's reports of its node's status to the API server. */

import type { Self } from '../../../../protocol/actor.ts';
import { deepEqual } from '../../../../protocol/deep-equal.ts';
import { type HeartbeatAges, leaseKey, type Repetition } from '../../../../protocol/fast-forward.ts';
import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import type { InformerChanged } from '../../../../protocol/messages/informer.ts';
import type { FastForwardSwitched } from '../../../../protocol/messages/system.ts';
import type { Node, NodeCondition } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { releaseOf } from '../../../../protocol/versions.ts';
import { patchObject } from '../../../client-go/api-calls.ts';
import { resourcePatchOf, showsResources } from '../advertised-resources.ts';
import { areDevicesOutdated, deviceCounts } from '../devices/plugins.ts';
import { requestImages, showsImages } from '../node-images.ts';
import {
  conditionEvent,
  findNodeConditions,
  makeNodeStatus,
  type NodeFacts,
  ownResources,
  setTransitionTimes,
  type UndatedCondition,
} from '../node-status.ts';
import { type HeartbeatSelf, type KubeletSelf, type KubeletState, recordNodeEvent } from '../state.ts';
import { areVolumesOutdated, releaseVolumes, volumesField } from '../volumes.ts';

/** kubelet's nodeStatusUpdateRetry. */
const maxPostTries = 5;
/** kubelet's baseRuntimeSyncThreshold: the node is not ready after the runtime was silent for this long. */
const runtimeThresholdMs = 30_000;
/** kubelet's genericPlegRelistThreshold. */
const relistThresholdMs = 180_000;

/** Reports at once that the node is ready for the first time. Later changes wait for the next status update. */
export function reportFirstReadiness(self: KubeletSelf): void {
  const memory = self.state;
  const { state, network } = memory.runtime;
  if (memory.wasReady || state !== 'up' || network?.status !== true) return;
  memory.wasReady = true;
  self.raise({ type: 'node.readied' });
}

/** Returns the facts that the node and its status are made from. */
export function nodeFacts(self: KubeletSelf): NodeFacts {
  const { state } = self;
  return {
    node: state.input.node,
    config: state.input.config,
    runtime: state.runtime,
    pressures: state.eviction.pressure.pressures,
    before: conditionsBefore(state),
    now: toRfc3339(self.now()),
    boot: self.boot,
    images: state.images ?? [],
    version: state.input.version,
    ...(state.devices !== undefined && { devices: deviceCounts(self) }),
  };
}

function conditionsBefore({ conditions, node }: KubeletState): readonly NodeCondition[] {
  return conditions.length > 0 ? conditions : (node?.status?.conditions ?? []);
}

/** Starts a status update: computes the conditions, from which `isReportDue` decides whether to post them. */
export function decideReport(self: KubeletSelf): void {
  const { state } = self;
  state.postTries = 0;
  const lostMs = state.lostAt === undefined ? 0 : self.monotonic() - state.lostAt;
  if (lostMs >= runtimeThresholdMs) state.runtime = { ...state.runtime, state: 'down' };
  if (lostMs > relistThresholdMs) state.runtime = { ...state.runtime, unlistedMs: Math.round(lostMs) };
  requestImages(self);
  recordReboot(self);
  updateConditions(self);
}

/** Records an event if the machine has rebooted since the node's status was posted. */
function recordReboot(self: KubeletSelf): void {
  const { node, bootID } = self.state;
  const reportedBootID = node?.status?.nodeInfo?.bootID ?? '';
  if (node === undefined || reportedBootID === '' || reportedBootID === bootID || self.state.toldBoot === self.boot)
    return;
  self.state.toldBoot = self.boot;
  self.state.isPosted = false;
  recordNodeEvent(self, 'Warning', 'Rebooted', `Node ${node.metadata.name} has been rebooted, boot id: ${bootID}`);
}

/** Computes the conditions. Changes are recorded as events, and the status is marked as not posted. */
export function updateConditions(self: KubeletSelf): void {
  const { state } = self;
  const before = conditionsBefore(state);
  const current = findNodeConditions(state.runtime, state.eviction.pressure.pressures);
  if (!current.some((condition) => hasChanged(condition, before))) return;
  const conditions = setTransitionTimes(current, before, toRfc3339(self.now()));
  for (const condition of conditions) {
    if (!hasChanged(condition, before)) continue;
    const last = conditionOf(before, condition.type);
    // A new node is always not ready, so this is not recorded.
    const isFirst = last === undefined && condition.type === 'Ready';
    if (last?.status !== condition.status && !isFirst) recordConditionEvent(self, condition);
  }
  state.conditions = conditions;
  state.isPosted = false;
}

function hasChanged({ type, status, reason, message }: UndatedCondition, before: readonly NodeCondition[]): boolean {
  const last = conditionOf(before, type);
  return last?.status !== status || last.reason !== reason || last.message !== message;
}

function recordConditionEvent(self: KubeletSelf, condition: NodeCondition): void {
  const reason = conditionEvent(condition);
  if (reason === undefined) return;
  recordNodeEvent(self, 'Normal', reason, `Node ${self.state.input.node.name} status is now: ${reason}`);
}

/** Returns whether the status must be posted: it has changed, or the last post was long ago. */
export function isReportDue(self: KubeletSelf): boolean {
  const { state } = self;
  if (state.node === undefined) return false;
  return isOutdated(self) || self.monotonic() - state.postedAt >= state.input.config['node-status-report-frequency'];
}

function isOutdated(self: KubeletSelf): boolean {
  const { isPosted, areResourcesOutdated = false } = self.state;
  return !isPosted || areResourcesOutdated || areVolumesOutdated(self) || areDevicesOutdated(self);
}

/** Returns the time between two status updates. As the kubelet's status loop, with a jitter of up to 4 %. */
export function statusPeriodMs({ state }: HeartbeatSelf): number {
  return state.input.config['node-status-update-frequency'] * (1 + 0.04 * state.jitter);
}

/** Returns the period of status updates if they have nothing new to post, unless something happens to the kubelet. */
export function findIdleUpdates(reader: Self<KubeletState>): Repetition | undefined {
  const self = reader as KubeletSelf;
  const { node, lostAt, areImagesKnown, bootID, runtime, eviction } = self.state;
  if (lostAt !== undefined || !areImagesKnown || node?.status?.nodeInfo?.bootID !== bootID) return undefined;
  const before = conditionsBefore(self.state);
  const conditions = findNodeConditions(runtime, eviction.pressure.pressures);
  if (isOutdated(self) || conditions.some((condition) => hasChanged(condition, before))) return undefined;
  return { everyMs: statusPeriodMs(self) };
}

/** Counts the posts of an unchanged status that were left out, so that the next one comes at its time. */
export function countSkippedPosts(self: KubeletSelf, { body }: FastForwardSwitched): void {
  if (!body.isOn) self.state.postedAt = lastPostMs(self);
}

/** Returns the ms since the last renewal of the Lease and the last post of the status, also if they were left out. */
export function lastHeartbeats(self: Self<KubeletState>, renewedAgoMs: number): HeartbeatAges {
  const { name } = self.state.input.node;
  return { [leaseKey(name)]: renewedAgoMs, [`nodes/${name}`]: self.monotonic() - lastPostMs(self as KubeletSelf) };
}

function lastPostMs(self: KubeletSelf): number {
  const { input, postedAt } = self.state;
  const periodMs = statusPeriodMs(self);
  const everyMs = Math.max(1, Math.ceil(input.config['node-status-report-frequency'] / periodMs)) * periodMs;
  return postedAt + Math.floor((self.monotonic() - postedAt) / everyMs) * everyMs;
}

/** Posts the status. */
export function postStatus(self: KubeletSelf): void {
  const { state } = self;
  const own = makeNodeStatus(nodeFacts(self));
  const status = { ...own, ...resourcePatchOf(own, state.node?.status), ...volumesField(self) };
  state.conditions = status.conditions ?? [];
  sendStatus(self, status);
}

/** Patches the node's status. */
export function sendStatus(self: HeartbeatSelf, status: object): void {
  const { state } = self;
  const target = { resource: 'nodes', name: state.input.node.name, subresource: 'status' };
  const deadlineMs = state.input.config['node-status-update-frequency'];
  const options = { deadlineMs, retries: 3, retryMs: deadlineMs / 4, note: { about: 'status' } } as const;
  patchObject(self, state.input.apiserver, target, { status }, options);
}

/** Records that the status was posted. */
export function recordStatusPosted(self: KubeletSelf): void {
  self.state.isPosted = true;
  self.state.postedAt = self.monotonic();
}

/** Counts a failed post. */
export function countFailedPost(self: KubeletSelf): void {
  self.state.postTries += 1;
}

/** Returns whether to post again at once. */
export function mayPostAgain({ state }: KubeletSelf): boolean {
  return state.postTries < maxPostTries;
}

/** Stores the node as the API has it. If conditions, images, resources or version differ from the kubelet's own, they are posted again. */
export function handleNode(self: KubeletSelf, { changes }: InformerChanged['body']): void {
  const { state } = self;
  const wasKnown = state.node !== undefined;
  const before = state.node?.status;
  for (const { type, object } of changes) state.node = type === 'DELETED' ? undefined : (object as Node);
  if (state.node === undefined) return;
  releaseVolumes(self);
  const { status } = state.node;
  const areResourcesSame =
    deepEqual(before?.capacity, status?.capacity) && deepEqual(before?.allocatable, status?.allocatable);
  if (state.areResourcesOutdated !== false || !areResourcesSame)
    state.areResourcesOutdated = !showsResources(resourcePatchOf(ownResources(nodeFacts(self)), status), status);
  const shown = state.node.status?.conditions ?? [];
  const ownVersion = releaseOf(state.input.version);
  const { kubeletVersion = ownVersion } = state.node.status?.nodeInfo ?? {};
  state.isPosted =
    kubeletVersion === ownVersion &&
    !state.conditions.some((condition) => hasChanged(condition, shown)) &&
    showsImages(state, state.node);
  if (!wasKnown && !state.isPosted && state.wasReady) self.raise({ type: 'node.readied' });
}
