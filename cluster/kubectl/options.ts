/** The options and results of kubectl's commands. */

import type { KindLookup } from '../../protocol/kubernetes/custom-resources/kind-lookup.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { PassTime } from './pass-time.ts';

/** The options of a user with kubectl. */
export interface KubectlOptions {
  /** The last token of the user's address; `admin` by default. */
  readonly name?: string;
  /** As `--request-timeout`: ends a call when no server answers; 60,000 ms by default. */
  readonly requestTimeoutMs?: number;
  /** Lets time pass while the user waits; by default it runs the engine. */
  readonly passTime?: PassTime;
  /** The custom kinds that the user knows of. Those that the user defines are added. */
  readonly kinds?: KindLookup;
}

/** The namespace of an object; `default` by default, as in kubectl. */
export interface InNamespace {
  readonly namespace?: string;
}

/** Selects the objects of a list. */
export interface ListSelection extends InNamespace {
  /** As `--all-namespaces`. */
  readonly allNamespaces?: boolean;
  /** As `--selector`. */
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

/** The options for writing an object. */
export interface WriteOptions extends InNamespace {
  /** The file that the object comes from; a refusal names it. */
  readonly source?: string;
  /** As `--validate`: whether unknown fields are refused; `strict` by default. */
  readonly validate?: 'strict' | 'warn' | 'ignore';
}

/** The result of `kubectl apply`, with the word that it prints. */
export interface ApplyResult<T extends KubernetesObject = KubernetesObject> {
  readonly did: 'created' | 'configured' | 'unchanged';
  readonly object: T;
}
