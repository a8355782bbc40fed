/** The conditions of a namespace that is being deleted. */

import type { Namespace } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { describeFinalizers, describeResources, type RemainingContent } from './remaining-content.ts';

/** A condition of a namespace. */
export type NamespaceCondition = NonNullable<NonNullable<Namespace['status']>['conditions']>[number];

/** A reason and a message. */
type ConditionText = readonly [reason: string, message: string];

/** The conditions in their order, with the reason and message of each when there is no problem. */
const healthyConditions: readonly (readonly [type: string, ...ConditionText])[] = [
  ['NamespaceDeletionDiscoveryFailure', 'ResourcesDiscovered', 'All resources successfully discovered'],
  ['NamespaceDeletionGroupVersionParsingFailure', 'ParsedGroupVersions', 'All legacy kube types successfully parsed'],
  [
    'NamespaceDeletionContentFailure',
    'ContentDeleted',
    'All content successfully deleted, may be waiting on finalization',
  ],
  ['NamespaceContentRemaining', 'ContentRemoved', 'All content successfully removed'],
  ['NamespaceFinalizersRemaining', 'ContentHasNoFinalizers', 'All content-preserving finalizers finished'],
];

/** Returns the namespace with updated conditions, or undefined if they are up to date. */
export function withConditions(
  namespace: Namespace,
  remains: RemainingContent,
  nowMs: number,
  discoveryFailure?: string,
): Namespace | undefined {
  const problems = problemsOf(remains, discoveryFailure);
  const conditions = [...(namespace.status?.conditions ?? [])];
  let isChanged = false;
  for (const [type, ...healthyText] of healthyConditions) {
    const problem = problems[type];
    const [reason, message] = problem ?? healthyText;
    const status = problem === undefined ? 'False' : 'True';
    const index = conditions.findIndex((condition) => condition.type === type);
    const existing = conditions[index];
    if (existing?.status === status && existing.reason === reason && existing.message === message) continue;
    const since = existing?.status === status ? existing.lastTransitionTime : undefined;
    const condition: NamespaceCondition = {
      type,
      status,
      lastTransitionTime: since ?? toRfc3339(nowMs),
      reason,
      message,
    };
    if (existing === undefined) conditions.push(condition);
    else conditions[index] = condition;
    isChanged = true;
  }
  return isChanged ? { ...namespace, status: { ...namespace.status, conditions } } : undefined;
}

function problemsOf(
  remains: RemainingContent,
  discoveryFailure: string | undefined,
): Readonly<Record<string, ConditionText>> {
  const troubles: Record<string, ConditionText> = {};
  const { errors, byResource, byFinalizer } = remains;
  if (discoveryFailure !== undefined)
    troubles.NamespaceDeletionDiscoveryFailure = ['DiscoveryFailed', discoveryFailure];
  if (errors.length > 0) {
    const message = `Failed to delete all resource types, ${errors.length} remaining: ${[...errors].sort().join(', ')}`;
    troubles.NamespaceDeletionContentFailure = ['ContentDeletionFailed', message];
  }
  if (byResource.size > 0) {
    const message = `Some resources are remaining: ${describeResources(remains)}`;
    troubles.NamespaceContentRemaining = ['SomeResourcesRemain', message];
  }
  if (byFinalizer.size > 0) {
    const message = `Some content in the namespace has finalizers remaining: ${describeFinalizers(remains)}`;
    troubles.NamespaceFinalizersRemaining = ['SomeFinalizersRemain', message];
  }
  return troubles;
}
