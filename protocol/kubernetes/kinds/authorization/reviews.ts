/** Reviews such as SubjectAccessReview. The API server answers them and never stores them. */

import type * as authorization from '../../../api-types/authorization-v1.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { KubernetesObject } from '../../../objects.ts';
import { type FieldError, invalid } from '../../field-errors.ts';
import { defaultTable } from '../../tables/column.ts';
import { type BuiltInKind, defineKind } from '../define-kind.ts';

export type AccessReview = KubernetesObject & { spec?: Partial<authorization.SubjectAccessReviewSpec> };

function review(resource: string, validateCreate: (object: AccessReview) => FieldError[]): BuiltInKind<AccessReview> {
  const kind = defineKind<AccessReview>(resource, { nameRule: () => [], table: defaultTable, readiness: 'exists' });
  return { ...kind, strategy: { ...kind.strategy, validateCreate } };
}

export const selfSubjectAccessReviewKind = review('selfsubjectaccessreviews.authorization.k8s.io', (accessReview) => [
  ...attributeErrors(accessReview),
  ...metaErrors(accessReview),
]);
export const subjectAccessReviewKind = review('subjectaccessreviews.authorization.k8s.io', (accessReview) => [
  ...subjectErrors(accessReview),
  ...metaErrors(accessReview),
]);
export const localSubjectAccessReviewKind = review('localsubjectaccessreviews.authorization.k8s.io', (accessReview) => [
  ...subjectErrors(accessReview),
  ...localErrors(accessReview),
]);
export const selfSubjectRulesReviewKind = review('selfsubjectrulesreviews.authorization.k8s.io', () => []);
export const selfSubjectReviewKind = review('selfsubjectreviews.authentication.k8s.io', () => []);
export const tokenReviewKind = review('tokenreviews.authentication.k8s.io', () => []);

function attributeErrors({ spec = {} }: AccessReview): FieldError[] {
  const { resourceAttributes, nonResourceAttributes } = spec;
  if (resourceAttributes !== undefined && nonResourceAttributes !== undefined) {
    const detail = 'cannot be specified in combination with resourceAttributes';
    return [invalid('spec.nonResourceAttributes', nonResourceAttributes, detail)];
  }
  if (resourceAttributes !== undefined || nonResourceAttributes !== undefined) return [];
  const detail = 'exactly one of nonResourceAttributes or resourceAttributes must be specified';
  return [invalid('spec.resourceAttributes', undefined, detail)];
}

function subjectErrors(accessReview: AccessReview): FieldError[] {
  const { user = '', groups = [] } = accessReview.spec ?? {};
  const isNobody = user === '' && groups.length === 0;
  return isNobody
    ? [...attributeErrors(accessReview), invalid('spec.user', user, 'at least one of user or group must be specified')]
    : attributeErrors(accessReview);
}

function metaErrors({ metadata }: AccessReview): FieldError[] {
  return isBare(metadata, {}) ? [] : [invalid('metadata', metadata, 'must be empty')];
}

function localErrors({ metadata, spec = {} }: AccessReview): FieldError[] {
  const { namespace = '' } = metadata;
  const { resourceAttributes, nonResourceAttributes } = spec;
  const errors = isBare(metadata, { namespace })
    ? []
    : [invalid('metadata', metadata, 'must be empty except for namespace')];
  const reviewedNamespace = resourceAttributes?.namespace ?? '';
  if (resourceAttributes !== undefined && reviewedNamespace !== namespace) {
    errors.push(invalid('spec.resourceAttributes.namespace', reviewedNamespace, 'must match metadata.namespace'));
  }
  if (nonResourceAttributes === undefined) return errors;
  const detail = 'disallowed on this kind of request';
  return [...errors, invalid('spec.nonResourceAttributes', nonResourceAttributes, detail)];
}

function isBare({ managedFields, ...rest }: Partial<KubernetesObject['metadata']>, allowed: object): boolean {
  return deepEqual(rest, allowed);
}
