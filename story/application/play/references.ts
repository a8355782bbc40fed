/** The objects that a pod names in its fields: its settings, its claims, its account and its priority. */

import { fieldsOf, textOf } from '../../../protocol/kubernetes/tables/fields.ts';

/** The kinds of the objects whose name is the value of a field. */
const kindsByNameField = new Map([
  ['secretName', 'Secret'],
  ['claimName', 'PersistentVolumeClaim'],
  ['serviceAccountName', 'ServiceAccount'],
  ['serviceAccount', 'ServiceAccount'],
  ['priorityClassName', 'PriorityClass'],
]);

/** The kinds of the objects whose name is in the `name` of a field. */
const kindsByReference = new Map([
  ['configMap', 'ConfigMap'],
  ['configMapRef', 'ConfigMap'],
  ['configMapKeyRef', 'ConfigMap'],
  ['secret', 'Secret'],
  ['secretRef', 'Secret'],
  ['secretKeyRef', 'Secret'],
  ['imagePullSecrets', 'Secret'],
  ['nodePublishSecretRef', 'Secret'],
]);

/** Returns a test of whether some pods, or objects with pod templates, refer to an object. They may have any shape. */
export function referenceTest(holders: readonly unknown[]): (kind: string, name: unknown) => boolean {
  const referred = new Set(referencesIn(holders, ''));
  return (kind, name) => referred.has(`${kind}/${name}`);
}

function referencesIn(value: unknown, field: string): string[] {
  if (Array.isArray(value)) return value.flatMap((item) => referencesIn(item, field));
  if (typeof value === 'string') return referenceTo(kindsByNameField.get(field), value);
  const fields = fieldsOf(value);
  return [
    ...referenceTo(kindsByReference.get(field), textOf(fields.name)),
    ...Object.entries(fields).flatMap(([key, inner]) => referencesIn(inner, key)),
  ];
}

const referenceTo = (kind: string | undefined, name: string) => (kind && name ? [`${kind}/${name}`] : []);
