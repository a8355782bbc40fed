/**
 * The scope of a model: the kinds, fields, annotations, labels and classes that it acts on. What a user's objects have
 * and no scope declares becomes an assumption of the run.
 */

import type { Omission } from './assumptions.ts';
import type { ContainerProgram } from './container-program.ts';
import type { Container, KubernetesObject, Pod } from './objects.ts';

/** Returns what a model acts on in a cluster. That can depend on the cluster: a proxy has to be installed first. */
export type DeclareScope = (cluster: ClusterInventory) => ModelScope;

/** What a model acts on, and where it is known to differ from the original. */
export interface ModelScope {
  /** By resource, with its group. What holds for `pods` also holds for the templates of pods. */
  readonly kinds?: Readonly<Record<string, KindScope>>;
  /** What the model leaves out that matters in this cluster. */
  readonly omissions?: readonly Omission[];
}

/** What a model reads or writes of a kind. In keys of annotations and labels, `*` stands for any text. */
export interface KindScope {
  /** The fields besides `metadata` and `status`. Without them, the model does not act on the kind itself. */
  readonly fields?: FieldScope;
  readonly annotations?: readonly string[];
  readonly labels?: readonly string[];
}

/** A field with all that is below it (`true`), some of its values, or some of its fields. A list stands for its items. */
export type FieldScope = true | FieldValues | { readonly [field: string]: FieldScope };

/** The values of a field that a model acts on. In texts, `*` stands for any text. */
export class FieldValues {
  readonly values: readonly (string | number | boolean)[];
  /** Whether the field names who is responsible for the object, as `schedulerName` does. */
  readonly isClass: boolean;

  constructor(values: readonly (string | number | boolean)[], isClass: boolean) {
    this.values = values;
    this.isClass = isClass;
  }
}

/** Declares fields with all that is below them. Their names are separated by spaces. */
export function allOf(names: string): Record<string, true> {
  return Object.fromEntries(names.split(' ').map((name) => [name, true]));
}

/** Declares whole kinds. */
export function wholeKinds(...resources: readonly string[]): Record<string, KindScope> {
  return Object.fromEntries(resources.map((resource) => [resource, { fields: true }]));
}

/** Declares that only these values of a field are simulated. */
export function only(...values: readonly (string | number | boolean)[]): FieldValues {
  return new FieldValues(values, false);
}

/** Declares the classes that a model serves. */
export function classes(...names: readonly string[]): FieldValues {
  return new FieldValues(names, true);
}

/** What users have put into a cluster. */
export interface ClusterInventory {
  /** Returns the objects of a resource. Of an object that was changed, there can be several versions. */
  objectsOf<T extends KubernetesObject>(resource: string): readonly T[];
  /** The containers of all pods and templates of pods. */
  readonly containers: readonly InventoryContainer[];
  /** The flags of the components that were set, by component. */
  readonly settings: Readonly<Record<string, Readonly<Record<string, unknown>> | undefined>>;
  readonly hasNodeGroups: boolean;
}

/** A container, with the program that stands in for its image. */
export interface InventoryContainer {
  /** The workload: `Deployment/web`. */
  readonly owner: string;
  /** Its pod, or the template with the name and namespace of the workload. */
  readonly pod: Pod;
  readonly container: Container;
  readonly program: ContainerProgram;
  /** Who has described the program; `nobody` where it is guessed. */
  readonly describedBy: 'user' | 'catalogue' | 'nobody';
  /** Whether its image needs a pull secret. */
  readonly isPrivate?: boolean;
  /** Whether it is expected to end: an init container, or a container of a Job. */
  readonly isTask: boolean;
}

/** Returns the name of an object in messages: `Ingress/shop`. */
export function titleOf({ kind, metadata }: KubernetesObject): string {
  return `${kind}/${metadata.name}`;
}
