/** The basic verbs of kubectl, from which the longer commands are made. */

import type { Engine } from '../../engine/engine.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { InNamespace, ListSelection } from './options.ts';
import type { KubectlReference } from './reference.ts';

/** The part of a user with kubectl that `delete --wait` and `drain` need. */
export interface KubectlVerbs {
  readonly engine: Engine;
  /** Sends any request to the API server, and returns the object in its answer. @throws KubectlError */
  request<T extends KubernetesObject>(type: string, body: object, doing?: string): T;
  /** Returns an object, or undefined where there is none. @throws KubectlError for any other refusal */
  find<T extends KubernetesObject>(reference: KubectlReference, options?: InNamespace): T | undefined;
  /** Returns the objects of a resource, as `kubectl get TYPE`, sorted by namespace and name. @throws KubectlError */
  list<T extends KubernetesObject>(resource: string, selection?: ListSelection): T[];
}
