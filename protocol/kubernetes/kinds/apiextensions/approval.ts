/** The approval of definitions in groups that are protected by the Kubernetes community. */

import { conditionOf } from '../../conditions.ts';
import type { CustomResourceDefinition } from '../../custom-resources/definition.ts';
import { type FieldError, invalid, quoted, required } from '../../field-errors.ts';
import type { ConditionContent } from './conditions.ts';

const annotation = 'api-approved.kubernetes.io';
const proposal = 'see https://github.com/kubernetes/enhancements/pull/1111';

/** The approval state of a definition in a protected group. */
type Approval = 'invalid' | 'approved' | 'bypassed' | 'missing';

function isProtected(group: string): boolean {
  return /(^|\.)(k8s|kubernetes)\.io$/.test(group);
}

function approvalOf({ metadata }: CustomResourceDefinition): [Approval, string] {
  const approval = metadata.annotations?.[annotation] ?? '';
  const must = `protected groups must have approval annotation ${quoted(annotation)}`;
  if (approval === '') return ['missing', `${must}, ${proposal}`];
  if (approval.startsWith('unapproved')) return ['bypassed', `not approved: ${quoted(approval)}`];
  if (/^[a-z][a-z0-9+.-]*:\/\/[^/\s]+/i.test(approval)) return ['approved', `approved in ${approval}`];
  return ['invalid', `${must} with either a URL or a reason starting with "unapproved", ${proposal}`];
}

/** Refuses a definition in a protected group that has no approval. */
export function approvalErrors(crd: CustomResourceDefinition, old?: CustomResourceDefinition): FieldError[] {
  if (!isProtected(crd.spec.group)) return [];
  const [approval, reason] = approvalOf(crd);
  if (old !== undefined && approvalOf(old)[0] === approval) return [];
  const path = `metadata.annotations[${annotation}]`;
  if (approval === 'invalid') return [invalid(path, crd.metadata.annotations?.[annotation], reason)];
  return approval === 'missing' ? [required(path, reason)] : [];
}

const reasons: Readonly<Record<Approval, [status: string, reason: string]>> = {
  invalid: ['False', 'InvalidAnnotation'],
  bypassed: ['False', 'UnapprovedAnnotation'],
  approved: ['True', 'ApprovedAnnotation'],
  missing: ['False', 'MissingAnnotation'],
};

/**
 * Returns the condition about the approval of a definition in a protected group. Returns undefined if the definition
 * already has it, or for any other group.
 */
export function approvalCondition(crd: CustomResourceDefinition): ConditionContent | undefined {
  if (!isProtected(crd.spec.group)) return undefined;
  const [approval, message] = approvalOf(crd);
  const [status, reason] = reasons[approval];
  const type = 'KubernetesAPIApprovalPolicyConformant';
  const condition = conditionOf(crd.status?.conditions, type);
  const isCurrent = condition?.status === status && condition.reason === reason && condition.message === message;
  return isCurrent ? undefined : { type, status, reason, message };
}
