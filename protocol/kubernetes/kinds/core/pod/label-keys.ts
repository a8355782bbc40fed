/**
 * The keys of labels by which a pod selects others like itself, or unlike itself, in an affinity term or a spread
 * constraint. The API server adds the values to the selector.
 */

import { ownField } from '../../../../copy-object.ts';
import type { LabelSelector, Pod, PodSpec } from '../../../../objects.ts';
import { type FieldError, forbidden, invalid } from '../../../field-errors.ts';
import { qualifiedName } from '../../../names.ts';
import { nameErrors } from '../../../validation/fields.ts';
import { mapEach, mapField } from '../../fill-fields.ts';

interface SelectingByKeys {
  matchLabelKeys?: string[];
  mismatchLabelKeys?: string[];
  labelSelector?: LabelSelector;
}

/** Returns a new pod whose selectors have the labels that its keys name. */
export function withSelectedLabels(pod: Pod): Pod {
  const { affinity, topologySpreadConstraints } = pod.spec ?? {};
  if (affinity === undefined && topologySpreadConstraints === undefined) return pod;
  const labels = pod.metadata.labels ?? {};
  const select = <T extends SelectingByKeys>(one: T) => withSelectedValues(one, labels);
  const spec = mapField(pod.spec, 'topologySpreadConstraints', (list) => mapEach(list, select));
  const filled = mapField(spec, 'affinity', (all) => {
    const terms = (some: NonNullable<typeof all.podAffinity>) =>
      mapField(
        mapField(some, 'requiredDuringSchedulingIgnoredDuringExecution', (list) => mapEach(list, select)),
        'preferredDuringSchedulingIgnoredDuringExecution',
        (list) => mapEach(list, (one) => mapField(one, 'podAffinityTerm', select)),
      );
    return mapField(mapField(all, 'podAffinity', terms), 'podAntiAffinity', terms);
  });
  return filled === pod.spec ? pod : { ...pod, spec: filled as PodSpec };
}

function withSelectedValues<T extends SelectingByKeys>(one: T, labels: Readonly<Record<string, string>>): T {
  const { matchLabelKeys = [], mismatchLabelKeys = [], labelSelector } = one;
  const requirements = (keys: readonly string[], operator: string) =>
    keys.flatMap((key) =>
      ownField(labels, key) === undefined ? [] : [{ key, operator, values: [ownField(labels, key)] }],
    );
  const added = [...requirements(matchLabelKeys, 'In'), ...requirements(mismatchLabelKeys, 'NotIn')];
  if (labelSelector === undefined || added.length === 0) return one;
  const matchExpressions = [...(labelSelector.matchExpressions ?? []), ...added];
  return { ...one, labelSelector: { ...labelSelector, matchExpressions } };
}

/** Validates the keys (`ValidateMatchLabelKeysAndMismatchLabelKeys`). */
export function validateLabelKeys(one: SelectingByKeys, path: string): FieldError[] {
  const { matchLabelKeys = [], mismatchLabelKeys = [], labelSelector } = one;
  const errors = (['matchLabelKeys', 'mismatchLabelKeys'] as const).flatMap((field) => {
    const keys = one[field] ?? [];
    if (keys.length > 0 && labelSelector === undefined)
      return [forbidden(`${path}.${field}`, 'must not be specified when labelSelector is not set')];
    return keys.flatMap((key, i) => nameErrors(qualifiedName, key, `${path}.${field}[${i}]`));
  });
  const selected = new Set(Object.keys(labelSelector?.matchLabels ?? {}));
  for (const { key = '' } of labelSelector?.matchExpressions ?? []) {
    // The key itself has been added once. As in Kubernetes, the path lacks the field.
    const place = matchLabelKeys.lastIndexOf(key);
    if (place >= 0 && selected.has(key))
      errors.push(invalid(`${path}[${place}]`, key, 'exists in both matchLabelKeys and labelSelector'));
    selected.add(key);
  }
  matchLabelKeys.forEach((key, i) => {
    if (!mismatchLabelKeys.includes(key)) return;
    const detail = 'exists in both matchLabelKeys and mismatchLabelKeys';
    errors.push(invalid(`${path}.matchLabelKeys[${i}]`, key, detail));
  });
  return errors;
}
