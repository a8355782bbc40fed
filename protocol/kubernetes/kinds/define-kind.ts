/** The definition of a built-in kind: all that the cluster knows of it, in one place. */

import type { KubernetesObject } from '../../objects.ts';
import type { FieldError } from '../field-errors.ts';
import { findResource, type ResourceKind } from '../resources.ts';
import type { KindTable } from '../tables/column.ts';
import { type KindRules, makeStrategy, type Strategy } from './strategy.ts';

/** Converts objects between a version that is served and the version that is stored. */
// biome-ignore lint/suspicious/noExplicitAny: each conversion has its own types.
export interface VersionConversion<Shown extends KubernetesObject = any, Stored extends KubernetesObject = any> {
  /** Converts an object to the storage version, before defaulting. */
  toStorage(object: Shown): Stored;
  /** Converts a stored object to the served version. */
  toServed(object: Stored): Shown;
  /** Maps the names of selectable fields to those of the storage version. Absent if they are the same. */
  readonly fields?: ReadonlyMap<string, string>;
  /** The fields that errors of the storage version call otherwise, by their names there. */
  readonly errorFields?: ReadonlyMap<string, string>;
  /** Validates a new object, in addition to the validation of the storage version. */
  readonly validateCreate?: (object: Stored) => FieldError[];
  readonly validateUpdate?: (object: Stored, old: Stored) => FieldError[];
}

/** Whether an object is ready, and what its status says: `has 2 of 3 replicas ready`. */
export interface Readiness {
  readonly holds: boolean;
  readonly seen: string;
}

/** Checks whether an object is ready. `countAddresses` returns how many addresses a Service has. */
export type ReadinessCheck<T extends KubernetesObject> = (
  object: T,
  countAddresses: (service: KubernetesObject) => number,
) => Readiness;

/** Everything that is special about one kind. */
export interface KindDefinition<T extends KubernetesObject> extends KindRules<T> {
  /** The columns of `kubectl get`. */
  readonly table: KindTable;
  /** When an object is ready, as `ready` in a story means it; `exists` if it is as soon as it exists. */
  readonly readiness: ReadinessCheck<T> | 'exists';
  /**
   * The fields by which objects can be selected, besides name and namespace (`AddFieldLabelConversionFunc`). Each has
   * the text that stands for an absent field, or a function that reads the field.
   */
  readonly selectableFields?: SelectableFields<T>;
  /** The further versions in which objects are served, by apiVersion. */
  readonly versions?: Readonly<Record<string, VersionConversion>>;
  /** The warning that each response about the kind carries. */
  readonly deprecation?: string;
}

/** The selectable fields of a kind, by their paths. */
export type SelectableFields<T extends KubernetesObject> = Readonly<Record<string, string | ((object: T) => string)>>;

/** A built-in kind. */
// biome-ignore lint/suspicious/noExplicitAny: a list holds kinds of all types of objects.
export interface BuiltInKind<T extends KubernetesObject = any>
  extends Pick<KindDefinition<T>, 'table' | 'selectableFields' | 'versions' | 'deprecation'> {
  readonly names: ResourceKind;
  readonly strategy: Strategy<T>;
  /** Absent if objects are ready as soon as they exist. */
  readonly checkReadiness?: ReadinessCheck<T>;
}

/** Defines the kind of a resource: `pods`, `deployments.apps`. */
export function defineKind<T extends KubernetesObject>(
  resource: string,
  definition: KindDefinition<T>,
): BuiltInKind<T> {
  const names = findResource(resource);
  if (names === undefined) throw new Error(`there is no resource "${resource}"`);
  const { table, readiness, selectableFields, versions, deprecation, ...rules } = definition;
  return {
    names,
    strategy: makeStrategy(names, rules),
    table,
    ...(readiness !== 'exists' && { checkReadiness: readiness }),
    ...(selectableFields && { selectableFields }),
    ...(versions && { versions }),
    ...(deprecation && { deprecation }),
  };
}
