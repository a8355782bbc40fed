/** The state of a driver of devices. */

import type { Self, StreamKey } from '../../../protocol/actor.ts';
import type * as resourcev1 from '../../../protocol/api-types/resource-v1.ts';
import type { ResourceSlice } from '../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import type { DeviceDriverInput } from '../../../protocol/messages/device-plugin.ts';
import type { SliceWrite, WrittenSlice } from './slice-writes.ts';

/** Everything that a driver knows. */
export interface DeviceDriverState {
  readonly input: DeviceDriverInput;
  /** The streams on which kubelets read its devices: one, or two while a kubelet restarts. */
  watchers: StreamKey[];
  /** The taints of broken devices, by name. */
  readonly broken: Map<string, resourcev1.DeviceTaint>;
  /** The uid of its Node, which owns its slices. */
  nodeUid: string;
  /** Its slices in the API, by name. */
  readonly slices: Map<string, ResourceSlice>;
  readonly written: Map<string, WrittenSlice>;
  /** What has to be written, the number of writes without an answer, and whether one has failed. */
  writes: readonly SliceWrite[];
  unanswered: number;
  hasFailed: boolean;
}

/** The note of a write of a ResourceSlice. */
export type SliceNote = { about: 'slice'; write: SliceWrite };

/** What a request of the driver is about. */
export type DeviceDriverNote = { about: 'node' | 'class' } | SliceNote;

export type DeviceDriverSelf = Self<DeviceDriverState, DeviceDriverNote>;

/** Returns the state of a driver that starts. */
export function initialState(input: DeviceDriverInput): DeviceDriverState {
  return {
    input,
    watchers: [],
    broken: new Map(),
    nodeUid: '',
    slices: new Map(),
    written: new Map(),
    writes: [],
    unanswered: 0,
    hasFailed: false,
  };
}
