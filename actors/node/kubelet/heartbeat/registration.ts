/** The kubelet's requests that register its node with the API server. */

import { hollowLabel } from '../../../../protocol/hollow-nodes.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { Node } from '../../../../protocol/objects.ts';
import { createObject, getObject, patchObject, reasonOf } from '../../../client-go/api-calls.ts';
import { makeNode, nodeLabels } from '../node-status.ts';
import { type HeartbeatSelf, type KubeletSelf, recordKeptEvents } from '../state.ts';
import { nodeFacts, updateConditions } from './node-writer.ts';

const requestOptions = { deadlineMs: 10_000, retries: 3, retryMs: 2500, note: { about: 'node' } } as const;

/** Registers the node. */
export function createNode(self: KubeletSelf): void {
  updateConditions(self);
  registerNode(self, makeNode(nodeFacts(self)));
}

/** Creates a Node object. */
export function registerNode(self: HeartbeatSelf, node: Node): void {
  createObject(self, self.state.input.apiserver, { resource: 'nodes' }, node, requestOptions);
}

/** Returns whether registration was refused because the node already exists, from an earlier run of the kubelet. */
export function isAlreadyRegistered(
  _self: HeartbeatSelf,
  event: WithNote<RequestRefused, { about: string } | undefined>,
): boolean {
  return event.note?.about === 'node' && reasonOf(event) === 'AlreadyExists';
}

/** Reads the existing node. */
export function getNode(self: HeartbeatSelf): void {
  const target = { resource: 'nodes', name: self.state.input.node.name };
  getObject(self, self.state.input.apiserver, target, requestOptions);
}

/** The labels that a kubelet restores. All other labels can be changed by anybody. */
const ownLabels = [
  'kubernetes.io/hostname',
  'topology.kubernetes.io/zone',
  'kubernetes.io/os',
  'kubernetes.io/arch',
  'beta.kubernetes.io/os',
  'beta.kubernetes.io/arch',
  hollowLabel,
];

function ownedLabels(self: HeartbeatSelf): Record<string, string> {
  const configured = nodeLabels(self.state.input.node);
  return Object.fromEntries(
    ownLabels.flatMap((key) => (configured[key] === undefined ? [] : [[key, configured[key]]])),
  );
}

/** Adopts the existing node. */
export function compareNode(self: KubeletSelf, event: RequestSucceeded): void {
  const node = event.body.object as Node;
  setNode(self, node);
  compareLabels(self, node);
}

/** Compares the existing node's labels with those that the kubelet owns. */
export function compareLabels(self: HeartbeatSelf, node: Node): void {
  const labels = node.metadata.labels ?? {};
  const differs = Object.entries(ownedLabels(self)).some(([key, value]) => labels[key] !== value);
  self.raise({ type: differs ? 'node.differs' : 'node.registered' });
}

/** Restores the kubelet's own labels. */
export function updateNode(self: HeartbeatSelf): void {
  const { node, apiserver } = self.state.input;
  const patch = { metadata: { labels: ownedLabels(self) } };
  patchObject(self, apiserver, { resource: 'nodes', name: node.name }, patch, requestOptions);
}

/** Restores these labels and posts a status, in one write. */
export function updateNodeWithStatus(self: HeartbeatSelf, status: object): void {
  const { node, apiserver } = self.state.input;
  const patch = { metadata: { labels: ownedLabels(self) }, status };
  patchObject(self, apiserver, { resource: 'nodes', name: node.name, subresource: 'status' }, patch, requestOptions);
}

/** Stores the registered node. */
export function storeRegisteredNode(self: KubeletSelf, event: RequestSucceeded): void {
  const { state } = self;
  state.registrationTries = 0;
  setNode(self, event.body.object as Node);
  self.raise({ type: 'node.registered' });
}

/** Stores the node, and records the events that had to wait for it. */
function setNode(self: KubeletSelf, node: Node): void {
  const { state } = self;
  const isNew = state.node === undefined;
  state.node ??= node;
  recordKeptEvents(self);
  if (isNew && state.wasReady) self.raise({ type: 'node.readied' });
}

/** Counts a failed attempt. */
export function countFailedRegistration({ state }: HeartbeatSelf): void {
  state.registrationTries += 1;
}

/** Returns the ms until the next attempt: 200 ms, doubled each time, up to 7 s (kubelet's registerWithAPIServer). */
export function registrationBackOffMs({ state }: HeartbeatSelf): number {
  return Math.min(100 * 2 ** state.registrationTries, 7000);
}
