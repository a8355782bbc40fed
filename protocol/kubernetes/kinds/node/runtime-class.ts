/** RuntimeClasses, which choose the container runtime of a pod. */

import type * as node from '../../../api-types/node-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { duplicate, type FieldError, required } from '../../field-errors.ts';
import { dns1123Label, dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, textColumn } from '../../tables/column.ts';
import { textOf } from '../../tables/fields.ts';
import { nameErrors, validateImmutableField } from '../../validation/fields.ts';
import { validateLabels } from '../../validation/metadata.ts';
import { validateResources } from '../../validation/resource-validation.ts';
import { validateTolerations } from '../core/pod/taint-validation.ts';
import { defineKind } from '../define-kind.ts';

type RuntimeClass = StoredObject<node.RuntimeClass>;

/** RuntimeClasses. Each has a handler, the overhead of its pods and the nodes that support it. */
export const runtimeClassKind = defineKind<RuntimeClass>('runtimeclasses.node.k8s.io', {
  nameRule: dns1123Subdomain,
  validate: validateRuntimeClass,
  validateUpdate: (one, old) => validateImmutableField(one.handler ?? '', old.handler ?? '', 'handler'),
  table: kindTable([
    nameColumn,
    textColumn('Handler', 'The runtime that runs the pods, as the nodes call it.', ({ object }) =>
      textOf(object.handler),
    ),
    ageColumn,
  ]),
  readiness: 'exists',
});

function validateRuntimeClass({ handler, overhead, scheduling }: RuntimeClass): FieldError[] {
  const errors = handler ? nameErrors(dns1123Label, handler, 'handler') : [required('handler')];
  if (overhead?.podFixed !== undefined) errors.push(...validateResources({ limits: overhead.podFixed }, 'overhead'));
  if (scheduling === undefined) return errors;
  const { nodeSelector, tolerations = [] } = scheduling;
  const path = 'scheduling.tolerations';
  errors.push(...validateLabels(nodeSelector, 'scheduling.nodeSelector'));
  errors.push(...validateTolerations(tolerations, path));
  const keyOf = ({ key, operator, value, effect }: (typeof tolerations)[number]) =>
    [key, operator, value, effect].join(' ');
  tolerations.forEach((toleration, i) => {
    const isTaken = tolerations.findIndex((one) => keyOf(one) === keyOf(toleration)) < i;
    if (isTaken) errors.push(duplicate(`${path}[${i}]`, toleration));
  });
  return errors;
}
