/** IngressClasses. */

import type * as networking from '../../../api-types/networking-v1.ts';
import type { StoredObject } from '../../../objects.ts';
import { type FieldError, forbidden, invalid, notSupported, required, tooLong } from '../../field-errors.ts';
import { dns1123Label, dns1123Subdomain } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, type ObjectParts, textColumn } from '../../tables/column.ts';
import { fieldsOf, isSet, textOf } from '../../tables/fields.ts';
import { nameErrors, validateImmutableField } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillAbsent, mapField } from '../fill-fields.ts';
import { type NamedReference, validateReference } from './ingress.ts';

type IngressClass = StoredObject<networking.IngressClass>;

const maxControllerLength = 250;

/** IngressClasses, which name the controller that is responsible for an Ingress. */
export const ingressClassKind = defineKind<IngressClass>('ingressclasses.networking.k8s.io', {
  nameRule: dns1123Subdomain,
  defaults: (ingressClass) =>
    mapField(ingressClass, 'spec', (spec) =>
      mapField(spec, 'parameters', (parameters) => fillAbsent(parameters, { scope: 'Cluster' })),
    ),
  generationFields: ({ spec }) => spec,
  validate: validateClass,
  validateUpdate: ({ spec }, old) =>
    validateImmutableField(spec?.controller ?? '', old.spec?.controller ?? '', 'spec.controller'),
  table: kindTable([
    nameColumn,
    textColumn('Controller', 'The controller that serves the class.', ({ spec }) => textOf(spec.controller)),
    textColumn('Parameters', 'The object that has more to say on the class.', parametersCell),
    ageColumn,
  ]),
  readiness: 'exists',
});

function validateClass({ spec = {} }: IngressClass): FieldError[] {
  const { controller = '', parameters } = spec;
  const errors: FieldError[] = [];
  if (controller === '') errors.push(required('spec.controller'));
  else {
    if (controller.length > maxControllerLength) errors.push(tooLong('spec.controller', maxControllerLength));
    errors.push(...validatePrefixedPath(controller, 'spec.controller'));
  }
  return parameters === undefined ? errors : [...errors, ...validateParameters(parameters, 'spec.parameters')];
}

/** Validates a path that begins with a domain, such as `acme.io/foo`. */
export function validatePrefixedPath(text: string, path: string): FieldError[] {
  const slash = text.indexOf('/');
  if (slash <= 0 || slash === text.length - 1) {
    return [invalid(path, text, 'must be a domain-prefixed path (such as "acme.io/foo")')];
  }
  const host = text.slice(0, slash);
  const rest = text.slice(slash + 1);
  const errors = nameErrors(dns1123Subdomain, host, path);
  const pattern = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";
  if (new RegExp(`^${pattern}$`).test(rest)) return errors;
  return [...errors, invalid(path, rest, `Invalid path (regex used for validation is '${pattern}')`)];
}

const scopes = ['Cluster', 'Namespace'];

function validateParameters(parameters: NamedReference, path: string): FieldError[] {
  const { scope, namespace } = parameters;
  const errors = validateReference(parameters, path);
  if (scope === undefined) return [...errors, required(`${path}.scope`)];
  if (!scopes.includes(scope)) return [...errors, notSupported(`${path}.scope`, scope, scopes)];
  if (scope === 'Cluster') {
    if (namespace === undefined) return errors;
    return [...errors, forbidden(`${path}.namespace`, "`parameters.scope` is set to 'Cluster'")];
  }
  if (namespace !== undefined) return [...errors, ...nameErrors(dns1123Label, namespace, `${path}.namespace`)];
  return [...errors, required(`${path}.namespace`, "`parameters.scope` is set to 'Namespace'")];
}

function parametersCell({ spec }: ObjectParts): string {
  if (!isSet(spec.parameters)) return '<none>';
  const { kind, apiGroup, name } = fieldsOf(spec.parameters);
  const group = isSet(apiGroup) ? `.${textOf(apiGroup)}` : '';
  return `${textOf(kind)}${group}/${textOf(name)}`;
}
