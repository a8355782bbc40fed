/** Lets conditions be evaluated on other objects than those of the run's own view. */

import type { KubernetesObject, Node, Pod } from '../../protocol/objects.ts';
import { slicesResource } from '../play/cluster-view.ts';
import type { ConditionContext } from '../play/run-context.ts';
import { ServiceAddresses } from '../timeline/service-addresses.ts';

/** The objects that conditions are about. */
export interface ObjectSource {
  all(resource: string): readonly KubernetesObject[];
  find(resource: string, namespace: string, name: string): KubernetesObject | undefined;
}

/** Returns a context in which conditions are evaluated on these objects, whether an API server serves or not. */
export function contextOver(context: ConditionContext, source: ObjectSource): ConditionContext {
  const addresses = new ServiceAddresses();
  for (const slice of source.all(slicesResource)) addresses.handleChange(slice, undefined, 0);
  const view: ConditionContext['view'] = {
    get pods() {
      return source.all('pods') as readonly Pod[];
    },
    get nodes() {
      return source.all('nodes') as readonly Node[];
    },
    find: <T>(resource: string, namespace: string, name: string) =>
      source.find(resource, namespace, name) as T | undefined,
  };
  return { ...context, addresses, view, isServed: () => true };
}
