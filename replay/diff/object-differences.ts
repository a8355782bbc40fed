/** Differences between the API objects of two runs: when each existed, and which fields differ at the end. */

import type { FieldDifference } from '../../protocol/field-differences.ts';
import { differingFields } from './fields.ts';
import type { ObjectLifetime } from './object-history.ts';
import type { ObjectPair } from './object-pairs.ts';

/** When an object existed, in ms since the beginning. */
export interface ObjectSpan {
  readonly createdMs: number;
  /** Undefined where it exists at the end. */
  readonly deletedMs: number | undefined;
}

/** An object that differs between two runs. */
export interface ObjectDifference {
  readonly kind: string;
  readonly namespace: string;
  /** Its name in each run; generated names differ. Undefined in a run that never had it. */
  readonly names: readonly [string | undefined, string | undefined];
  readonly spans: readonly [ObjectSpan | undefined, ObjectSpan | undefined];
  /** Differing fields at the end, where both runs have it then. For a pod that neither run has any more, its node. */
  readonly fields: readonly FieldDifference[];
}

/** ms by which an object may be created or deleted earlier or later without a difference. */
const toleranceMs = 2_000;

/** Returns the pairs that differ. */
export function differingObjects(pairs: readonly ObjectPair[]): ObjectDifference[] {
  return pairs.flatMap(compareLifetimes);
}

/** Returns whether two moments are nearly the same. A moment that never came is undefined. */
export function isSameMoment(one = Number.POSITIVE_INFINITY, other = Number.POSITIVE_INFINITY): boolean {
  return one === other || Math.abs(one - other) <= toleranceMs;
}

function compareLifetimes([first, second]: ObjectPair): ObjectDifference[] {
  const { kind, namespace } = (first ?? second) as ObjectLifetime;
  const fields = first === undefined || second === undefined ? [] : differingObjectFields(first, second);
  const wasThereAsLong =
    isSameMoment(first?.createdMs, second?.createdMs) && isSameMoment(first?.deletedMs, second?.deletedMs);
  if (fields.length === 0 && wasThereAsLong) return [];
  return [{ kind, namespace, names: [first?.name, second?.name], spans: [spanOf(first), spanOf(second)], fields }];
}

function differingObjectFields(first: ObjectLifetime, second: ObjectLifetime): FieldDifference[] {
  if (first.last !== undefined && second.last !== undefined) return differingFields(first.last, second.last);
  return first.node === second.node ? [] : [{ path: 'spec.nodeName', one: first.node, other: second.node }];
}

function spanOf(lifetime: ObjectLifetime | undefined): ObjectSpan | undefined {
  return lifetime && { createdMs: lifetime.createdMs, deletedMs: lifetime.deletedMs };
}
