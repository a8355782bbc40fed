/** The cache of the autoscaler: HorizontalPodAutoscalers, pods, and recent scaling. */

import { crdResource } from '../../../../protocol/kubernetes/custom-resources/definition.ts';
import type { HorizontalPodAutoscaler } from '../../../../protocol/kubernetes/kinds/autoscaling/autoscaling-v1.ts';
import { objectKey } from '../../../../protocol/kubernetes/meta.ts';
import type { Selector } from '../../../../protocol/kubernetes/selectors/label-selectors.ts';
import type { ObjectDelta } from '../../../../protocol/messages/informer.ts';
import type { Pod } from '../../../../protocol/objects.ts';
import { applyChange, byNamespace, makeStore, type Store } from '../../../client-go/store.ts';
import { addAfter } from '../../../client-go/work-queue.ts';
import type { ControllerConfig } from '../controller/config.ts';
import { type CustomKinds, handleDefinitionChange } from '../controller/custom-kinds.ts';
import type { ControllerSelf } from '../controller/reconciler.ts';
import type { AutoscalerHistory } from './decide-replicas.ts';
import type { flags } from './flags.ts';

/** The group-resource of autoscalers. */
export const autoscalerResource = 'horizontalpodautoscalers.autoscaling';

/** The caches of the autoscaler. */
export interface AutoscalerCache {
  readonly config: ControllerConfig<typeof flags>;
  autoscalers: Store<HorizontalPodAutoscaler>;
  /** Indexed by namespace. */
  pods: Store<Pod>;
  custom: CustomKinds;
  /** The recent proposals and changes of each autoscaler, by its key. */
  past: Map<string, AutoscalerHistory>;
  /** The selector of the pods that each autoscaler scales, by its key, once it has read the scale. */
  readonly selectors: Map<string, Selector>;
}

/** Makes an empty cache. */
export function makeCache(config: ControllerConfig<typeof flags>): AutoscalerCache {
  return {
    config,
    autoscalers: makeStore(),
    pods: makeStore(),
    custom: new Map(),
    past: new Map(),
    selectors: new Map(),
  };
}

/**
 * Updates the cache with a change. Autoscalers are checked at a fixed interval and not after each change of their pods.
 */
export function handleChange(self: ControllerSelf<AutoscalerCache>, resource: string, change: ObjectDelta): void {
  const { known, queue } = self.state;
  if (resource === 'pods') {
    applyChange(known.pods, change, { namespace: byNamespace });
    return;
  }
  if (resource === crdResource) {
    handleDefinitionChange(known.custom, change);
    return;
  }
  const key = objectKey(change.object);
  applyChange(known.autoscalers, change);
  // An autoscaler that is created again within the period continues with its recent proposals.
  if (change.type === 'DELETED') known.selectors.delete(key);
  else addAfter(queue, key, known.config['horizontal-pod-autoscaler-sync-period'], self.monotonic());
}
