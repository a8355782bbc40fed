/** The devices of ResourceSlices, with what the allocator asks again and again. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import type { Value } from '../../../../protocol/kubernetes/cel/value.ts';
import { deviceValue, selectsDevice } from '../../../../protocol/kubernetes/kinds/resource/device-selector.ts';
import type { ResourceSlice } from '../../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import { memoizeByObject, memoizeByPair } from '../../../../protocol/memoize.ts';

/** A device of a slice. */
export interface SliceDevice {
  /** `driver/pool/name` */
  readonly id: string;
  readonly slice: ResourceSlice;
  readonly device: resourcev1.Device;
}

/** Returns the key of a pool. */
export function poolKey({ spec }: ResourceSlice): string {
  return `${spec.driver}/${spec.pool.name}`;
}

/** Returns the devices of a slice. The same slice has the same devices, so that they can be keys. */
export const devicesOf = memoizeByObject((slice: ResourceSlice): readonly SliceDevice[] =>
  (slice.spec.devices ?? []).map((device) => ({ id: `${poolKey(slice)}/${device.name}`, slice, device })),
);

const deviceVariable = memoizeByObject(
  ({ slice, device }: SliceDevice): Value => deviceValue(slice.spec.driver, device),
);

/** Returns whether a selector selects a device. It depends on nothing else, so it is evaluated once. */
export const isSelected = memoizeByPair((selector: resourcev1.CELDeviceSelector, device: SliceDevice): boolean =>
  selectsDevice(selector, deviceVariable(device)),
);
