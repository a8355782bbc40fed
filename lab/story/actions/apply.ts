/** The action `apply`: a user runs kubectl apply. */

import { describeApplied } from '../../../deploy/kubectl/kubectl.ts';
import { withMeta } from '../../../protocol/kubernetes/meta.ts';
import { groupResource } from '../../../protocol/kubernetes/resources.ts';
import type { ManifestSources } from '../format/basic-values.ts';
import { noteApplied } from '../play/applied-objects.ts';
import { type ActionContext, addToTimeline } from '../play/run-context.ts';
import { manifests } from '../schema/schema-builders.ts';
import type { LeftOutObject, ValidManifest } from '../story-manifests.ts';
import type { ActionDefinition } from './definition.ts';
import { runInOrder } from './kubectl.ts';

export const apply: ActionDefinition<ManifestSources> = {
  schema: manifests('kubectl apply: files, folders or objects.'),
  // A dry run checks the objects.
  check: () => {},
  noun: 'apply',
  perform(context, _, { manifests, leftOut }) {
    if (manifests.length > 0) applyManifests(context, manifests);
    applyIfServed(context, leftOut);
  },
};

/** Applies the objects whose kinds the cluster has without the story: from an add-on, an operator or its owner. */
export function applyIfServed(context: ActionContext, objects: readonly LeftOutObject[]): void {
  const served = objects.flatMap(({ object, mistake: { file, line = 0, column = 0 } }): ValidManifest[] => {
    const kind = context.kinds.find(object.apiVersion, object.kind);
    if (kind === undefined) return [];
    const placed = withMeta(object, {
      namespace: kind.namespaced ? object.metadata.namespace || 'default' : undefined,
    });
    context.appliedLate?.add(object);
    return [{ object: placed, kind, resource: groupResource(kind), position: { file, line, column } }];
  });
  if (served.length > 0) applyManifests(context, served);
}

/** Applies objects. The timeline shows it first, since its effects begin while it runs. */
export function applyManifests(context: ActionContext, manifests: readonly ValidManifest[]): void {
  addToTimeline(context, 'act', `kubectl apply: ${summarizeManifests(manifests)}`);
  for (const { object, kind } of manifests) {
    runInOrder(context, () => context.kubectl.apply(object));
    const { namespace = '', name } = object.metadata;
    if (context.expectedRefusal === undefined) noteApplied(context.applied, { kind, namespace, name });
  }
}

/** Lists a few objects by name; of many, only the number of each kind. */
function summarizeManifests(manifests: readonly ValidManifest[]): string {
  if (manifests.length <= 3)
    return manifests.map(({ object, kind }) => describeApplied(object, '', kind).trim()).join(', ');
  const counts = new Map<string, number>();
  for (const { kind } of manifests) counts.set(kind.kind, (counts.get(kind.kind) ?? 0) + 1);
  return [...counts]
    .map(([kind, count]) => `${count} ${kind}${count > 1 && !kind.endsWith('s') ? 's' : ''}`)
    .join(', ');
}
