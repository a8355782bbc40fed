/** A volume that is being deleted keeps its finalizer while it is in use. */

import { expect, test } from 'vitest';
import { protectionFinalizers } from '../../../../protocol/kubernetes/kinds/core/volume-binding.ts';
import type { PersistentVolume } from '../../../../protocol/objects.ts';
import { testController } from '../testing/stage.ts';
import { volumeProtectionReconciler } from './protection.ts';

const deleted = (phase: string): PersistentVolume => ({
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  metadata: { name: 'disk', deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: [protectionFinalizers.volume] },
  status: { phase },
});

test('a bound volume is not deleted until it is released', () => {
  const controller = testController(volumeProtectionReconciler, [deleted('Bound')]);
  expect(controller.takeRequests()).toEqual([]);
  controller.change(deleted('Released'));
  expect(controller.takeOnlyRequest().body.object.metadata.finalizers ?? []).toEqual([]);
});
