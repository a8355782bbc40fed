/** The Node object of a hollow node. It is Ready from its registration on, and is posted again where the API differs. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import { conditionOf } from '../../../protocol/kubernetes/conditions.ts';
import { versionOf } from '../../../protocol/kubernetes/storage/resource-version.ts';
import type { RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { Node } from '../../../protocol/objects.ts';
import { toRfc3339 } from '../../../protocol/time.ts';
import { releaseOf } from '../../../protocol/versions.ts';
import { resourcePatchOf, showsResources } from '../kubelet/advertised-resources.ts';
import { sendStatus, statusPeriodMs } from '../kubelet/heartbeat/node-writer.ts';
import { registerNode, updateNodeWithStatus } from '../kubelet/heartbeat/registration.ts';
import {
  bootId,
  findNodeConditions,
  makeNode,
  makeNodeStatus,
  type NodeFacts,
  ownResources,
  type RuntimeView,
} from '../kubelet/node-status.ts';
import { listImages } from './images.ts';
import type { HollowSelf } from './state.ts';

const runtime: RuntimeView = { state: 'up', version: 'hollow://1', network: { status: true, reason: '', message: '' } };
const healthyConditions = findNodeConditions(runtime, []);

function factsOf(self: HollowSelf): NodeFacts {
  const { node, config, version } = self.state.input;
  return {
    node,
    config,
    runtime,
    pressures: [],
    before: self.state.node?.status?.conditions ?? [],
    now: toRfc3339(self.now()),
    boot: self.boot,
    images: listImages(self),
    version,
  };
}

/** Returns the node from the API, or the one that this node would register. */
export function currentNode(self: HollowSelf): Node {
  return self.state.node ?? makeNode(factsOf(self));
}

/** Registers the node. */
export function createNode(self: HollowSelf): void {
  registerNode(self, makeNode(factsOf(self)));
}

/** Posts the status. */
export function postStatus(self: HollowSelf): void {
  self.state.postedMs = self.monotonic();
  sendStatus(self, statusPatchOf(self));
}

/** Takes over a Node that somebody else has created. */
export function postLabelsAndStatus(self: HollowSelf): void {
  updateNodeWithStatus(self, statusPatchOf(self));
}

function statusPatchOf(self: HollowSelf): object {
  const own = makeNodeStatus(factsOf(self));
  return { images: null, ...own, ...resourcePatchOf(own, self.state.node?.status) };
}

/** Stores the node as it was written, unless the informer is ahead. */
export function recordPost({ state }: HollowSelf, { body }: RequestSucceeded): void {
  const written = body.object as Node;
  const known = state.node?.metadata.resourceVersion;
  if (known !== undefined && versionOf(known) < versionOf(written.metadata.resourceVersion)) state.node = written;
}

/** Returns the ms until the status is posted: a kubelet does that at its start, and later at one of its periodic updates. */
export function msUntilPost(self: HollowSelf): number {
  const { node, input, startedMs, postedMs } = self.state;
  if (node === undefined) return Number.POSITIVE_INFINITY;
  const nowMs = self.monotonic();
  const periodMs = statusPeriodMs(self);
  const untilUpdateMs = periodMs - ((nowMs - startedMs) % periodMs);
  if (isOutdated(self, node)) return postedMs === undefined && nowMs - startedMs < periodMs ? 0 : untilUpdateMs;
  if (!input.config['send-all-renewals']) return Number.POSITIVE_INFINITY;
  return Math.max(untilUpdateMs, (postedMs ?? startedMs) + input.config['node-status-report-frequency'] - nowMs);
}

function isOutdated(self: HollowSelf, { status = {} }: Node): boolean {
  const { input } = self.state;
  const { nodeInfo, conditions, images = [] } = status;
  return (
    healthyConditions.some((one) => conditionOf(conditions, one.type)?.status !== one.status) ||
    nodeInfo?.kubeletVersion !== releaseOf(input.version) ||
    nodeInfo.bootID !== bootId(input.node.name, self.boot) ||
    !deepEqual(images, listImages(self)) ||
    !showsResources(resourcePatchOf(ownResources(input), status), status)
  );
}
