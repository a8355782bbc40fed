/** The ResourceSlices of a driver: they always have the devices that it has. */

import {
  type ResourceSlice,
  resourceSliceResource,
} from '../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { InformerChanged, InformerInput } from '../../../protocol/messages/informer.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import type { Node } from '../../../protocol/objects.ts';
import { childAddress } from '../../../protocol/subjects.ts';
import { createObject, deleteObject, getObject, replaceObject } from '../../client-go/api-calls.ts';
import { kindOf } from './drivers.ts';
import { decideWrites } from './slice-writes.ts';
import type { DeviceDriverSelf, SliceNote } from './state.ts';

const classResource = 'deviceclasses.resource.k8s.io';

/** The user of the container that runs the driver, if it runs in one. */
function userOf({ state: { input } }: DeviceDriverSelf) {
  return input.user === undefined ? {} : { user: input.user };
}

function nameOf({ state: { input } }: DeviceDriverSelf): string {
  return kindOf(input.driver).nameOf(input.driver);
}

function readNode(self: DeviceDriverSelf): void {
  const { apiserver, node } = self.state.input;
  getObject(self, apiserver, { resource: 'nodes', name: node, ...userOf(self) }, { note: { about: 'node' } });
}

function recordNode({ state }: DeviceDriverSelf, event: RequestSucceeded): void {
  state.nodeUid = (event.body.object as Node).metadata.uid ?? '';
}

function createFirstClass(self: DeviceDriverSelf): void {
  const [first] = kindOf(self.state.input.driver).classes ?? [];
  const options = { note: { about: 'class' }, retries: 5 } as const;
  if (first !== undefined) createObject(self, self.state.input.apiserver, { resource: classResource }, first, options);
}

function createOtherClasses(self: DeviceDriverSelf): void {
  const [, ...others] = kindOf(self.state.input.driver).classes ?? [];
  for (const one of others)
    createObject(self, self.state.input.apiserver, { resource: classResource }, one, { isUnheard: true, retries: 5 });
}

function startInformer(self: DeviceDriverSelf): void {
  const { apiserver, node } = self.state.input;
  const fieldSelector = `spec.driver=${nameOf(self)},spec.nodeName=${node}`;
  const input: InformerInput = { resource: resourceSliceResource, apiserver, fieldSelector, ...userOf(self) };
  self.spawn(childAddress(self.address, 'informer', 'resourceslices'), 'informer', input);
}

function recordSlices({ state }: DeviceDriverSelf, { body }: InformerChanged): void {
  for (const { type, object } of body.changes) {
    const { name } = object.metadata;
    if (type === 'DELETED') state.slices.delete(name);
    else state.slices.set(name, object as ResourceSlice);
  }
}

function compareSlices(self: DeviceDriverSelf): void {
  const { state } = self;
  const { driver, node } = state.input;
  const slices = kindOf(driver).slicesOf(driver, node, state.broken);
  const pool = { driver: nameOf(self), node, nodeUid: state.nodeUid, slices };
  state.writes = decideWrites(pool, [...state.slices.values()], state.written);
  self.raise({ type: state.writes.length > 0 ? 'slices.differ' : 'slices.current' });
}

function writeSlices(self: DeviceDriverSelf): void {
  const { state } = self;
  state.hasFailed = false;
  state.unanswered = state.writes.length;
  for (const write of state.writes) {
    const options = { note: { about: 'slice', write } } as const;
    const target = { resource: resourceSliceResource, ...userOf(self) };
    const { apiserver } = state.input;
    if (write.do === 'create') createObject(self, apiserver, target, write.slice, options);
    else if (write.do === 'delete') deleteObject(self, apiserver, { ...target, name: write.name }, undefined, options);
    else replaceObject(self, apiserver, { ...target, name: write.slice.metadata.name }, write.slice, options);
  }
}

/** Stores a slice as the API has it, so that the next comparison does not wait for the informer. */
function handleWritten(
  self: DeviceDriverSelf,
  event: WithNote<RequestSucceeded | RequestRefused | RequestExpired, SliceNote>,
): void {
  const { state } = self;
  const { write } = event.note;
  if (event.type !== 'request.succeeded') {
    state.hasFailed = true;
    if (event.type === 'request.refused') self.log('warn', `ResourceSlice: ${event.body.status.message}`);
  } else if (write.do === 'delete') state.slices.delete(write.name);
  else {
    const slice = event.body.object as ResourceSlice;
    state.slices.set(slice.metadata.name, slice);
    state.written.set(slice.metadata.name, { version: slice.metadata.resourceVersion, spec: write.slice.spec });
  }
  state.unanswered -= 1;
  if (state.unanswered === 0) self.raise({ type: 'slices.written' });
}

/** The actions with which the statechart publishes slices. */
export const actions = {
  readNode,
  recordNode,
  createFirstClass,
  createOtherClasses,
  startInformer,
  recordSlices,
  compareSlices,
  writeSlices,
  handleWritten,
};
