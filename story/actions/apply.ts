/** The action `apply`: a user runs kubectl apply. */

import { describeApplied } from '../../cluster/kubectl/kubectl.ts';
import { finish, type Waits } from '../../cluster/kubectl/pass-time.ts';
import {
  isKeptByHelm,
  isReleaseHook,
  ownerAnnotation,
  releaseAnnotation,
} from '../../cluster/manifests/helm-release.ts';
import { withMeta } from '../../protocol/kubernetes/meta.ts';
import { groupResource } from '../../protocol/kubernetes/resources.ts';
import type { ManifestSources } from '../format/basic-values.ts';
import { noteApplied } from '../play/applied-objects.ts';
import { type ActionContext, addToTimeline } from '../play/run-context.ts';
import { manifests } from '../schema/schema-builders.ts';
import type { LeftOutObject, ValidManifest } from '../story-manifests.ts';
import { type ActionDefinition, runCommand } from './definition.ts';
import { installRelease } from './helm-install.ts';
import { runInOrder } from './kubectl.ts';

export const apply: ActionDefinition<ManifestSources> = {
  schema: manifests('kubectl apply: files, folders or objects.'),
  // A dry run checks the objects.
  check: () => {},
  noun: 'apply',
  perform(context, _, { manifests, leftOut }) {
    const command = applying(context, manifests, leftOut);
    // A refusal is expected only until this function returns.
    if (context.expectedRefusal === undefined && manifests.some((one) => isReleaseHook(one.object)))
      runCommand(context, command);
    else finish(command, context.passTime);
  },
};

/** Applies the objects of a step. It takes time only for the hooks of charts. @throws StoryError */
export function* applying(
  context: ActionContext,
  manifests: readonly ValidManifest[],
  leftOut: readonly LeftOutObject[],
): Waits<void> {
  for (let start = 0, end = 1; start < manifests.length; end++) {
    const release = releaseOf(manifests[start]);
    if (end < manifests.length && releaseOf(manifests[end]) === release) continue;
    const part = manifests.slice(start, end);
    if (release === undefined) applyManifests(context, part);
    else yield* installRelease(context, release, part, (some, command) => applyManifests(context, some, command));
    start = end;
  }
  applyIfServed(context, leftOut);
}

function releaseOf(manifest: ValidManifest | undefined): string | undefined {
  return manifest?.object.metadata.annotations?.[releaseAnnotation];
}

/** Applies the objects whose kinds the cluster has without the story: from an add-on, an operator or its owner. */
function applyIfServed(context: ActionContext, objects: readonly LeftOutObject[]): void {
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
function applyManifests(context: ActionContext, manifests: readonly ValidManifest[], command = 'kubectl apply'): void {
  addToTimeline(context, 'act', `${command}: ${summarizeManifests(manifests)}`);
  const accepted: ValidManifest[] = [];
  for (const manifest of manifests) {
    const { object, kind, resource } = manifest;
    // A story may claim that what was refused is not there.
    context.census?.add(resource, object);
    const { namespace = '', name } = object.metadata;
    const onAccepted = () => {
      const release = !isKeptByHelm(object) && object.metadata.annotations?.[ownerAnnotation];
      noteApplied(context.applied, { kind, namespace, name, ...(release && { release }) });
      accepted.push(manifest);
    };
    runInOrder(context, () => context.kubectl.apply(object), onAccepted);
  }
  if (context.expectedRefusal?.isSeen && accepted.length > 0)
    addToTimeline(context, 'act', `applied despite the refusal: ${summarizeManifests(accepted)}`);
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
