/** Bindings, which assign a pod to a node. */

import type { Binding } from '../../../objects.ts';
import { type FieldError, notSupported, required } from '../../field-errors.ts';
import { dns1123Subdomain } from '../../names.ts';
import { defaultTable } from '../../tables/column.ts';
import { defineKind } from '../define-kind.ts';

/** Bindings. A scheduler posts them, and they are never stored. */
export const bindingKind = defineKind<Binding>('bindings', {
  nameRule: dns1123Subdomain,
  validate: validateBinding,
  table: defaultTable,
  readiness: 'exists',
});

/** Validates the node that a pod is to be bound to. */
export function validateBinding(binding: Binding): FieldError[] {
  const { kind = '', name = '' } = binding.target ?? {};
  const errors = kind === '' || kind === 'Node' ? [] : [notSupported('target.kind', kind, ['Node', '<empty>'])];
  return name === '' ? [...errors, required('target.name')] : errors;
}
