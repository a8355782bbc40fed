/** Installs or upgrades a chart, as `helm upgrade --install` does without `--wait`. */

import type { Waits } from '../../cluster/kubectl/pass-time.ts';
import {
  type HookEvent,
  hookEventsOf,
  hooksOf,
  isDeletedAt,
  isKeptByHelm,
  ownerAnnotation,
} from '../../cluster/manifests/helm-release.ts';
import { summarizePod } from '../../protocol/kubernetes/kinds/core/pod/pod-status.ts';
import { controllerOf } from '../../protocol/kubernetes/meta.ts';
import type { Job, KubernetesObject, Pod } from '../../protocol/objects.ts';
import { forgetApplied, isApplied, noteApplied, othersOfRelease } from '../play/applied-objects.ts';
import { type ActionContext, addToTimeline } from '../play/run-context.ts';
import { StoryError } from '../play/story-error.ts';
import { untilTrue } from '../play/waits.ts';
import type { ValidManifest } from '../story-manifests.ts';
import type { ObjectName } from '../value-formats.ts';
import { kubectlTargetOf, runInOrder } from './kubectl.ts';

/** The default of `helm install --timeout`. It applies to each hook. */
const hookTimeoutMs = 300_000;

/** Installs a release. `apply` applies those of its objects that are no hooks. @throws StoryError where a hook fails */
export function* installRelease(
  context: ActionContext,
  release: string,
  manifests: readonly ValidManifest[],
  apply: (manifests: readonly ValidManifest[], command: string) => void,
): Waits<void> {
  const objects = manifests.filter(({ object }) => hookEventsOf(object).length === 0);
  const definitions = objects.filter(({ object }) => object.kind === 'CustomResourceDefinition');
  const others = objects.filter((one) => !definitions.includes(one));
  const isWhole = manifests.some(({ object }) => object.metadata.annotations?.[ownerAnnotation] === release);
  const dropped = isWhole ? othersOfRelease(context.applied, release, objects.map(nameOf)) : [];
  const verb =
    dropped.length > 0 || others.some((one) => isApplied(context.applied, nameOf(one))) ? 'upgrade' : 'install';
  const command = `helm ${verb} ${release}`;
  if (definitions.length > 0) apply(definitions, command);
  yield* runHooks(context, command, `pre-${verb}`, manifests);
  if (others.length > 0 && !isRefused(context)) apply(others, command);
  if (!isRefused(context)) for (const one of dropped) prune(context, command, one);
  yield* runHooks(context, command, `post-${verb}`, manifests);
}

/** As `Client.Update` in Helm's `pkg/kube`: it does not wait for the new pods, and reads the policy of the live object. */
function prune(context: ActionContext, command: string, name: ObjectName): void {
  runInOrder(context, () => {
    const live = context.kubectl.find(kubectlTargetOf(name));
    if (live !== undefined && isKeptByHelm(live)) return;
    forgetApplied(context.applied, name);
    if (live === undefined) return;
    addToTimeline(context, 'act', `${command}: deletes ${name.kind.singular}/${name.name}`);
    context.kubectl.delete(kubectlTargetOf(name));
  });
}

/** After a refusal, Helm goes on to no further hook or phase. */
function isRefused({ expectedRefusal }: ActionContext): boolean {
  return expectedRefusal?.isSeen === true;
}

function* runHooks(
  context: ActionContext,
  command: string,
  event: HookEvent,
  all: readonly ValidManifest[],
): Waits<void> {
  if (isRefused(context)) return;
  const hooks = hooksOf(all, event);
  for (const hook of hooks) {
    const title = `the ${event} hook ${hook.kind.singular}/${hook.object.metadata.name}`;
    const failure = (how: string) => `${command} failed: ${title} ${how}${describeTrouble(context, hook)}`;
    addToTimeline(context, 'act', `${command}: ${title}`);
    if (isDeletedAt(hook.object, 'before-hook-creation'))
      yield* remove(context, hook, () => failure('cannot be replaced'));
    runInOrder(context, () => context.kubectl.create(hook.object));
    if (isRefused(context)) return;
    noteApplied(context.applied, nameOf(hook));
    const hasEnded = () => endOf(context, hook) !== undefined;
    yield* untilTrue(context, hasEnded, hookTimeoutMs, () => failure('did not complete within 5m'));
    if (endOf(context, hook) === 'Failed') throw new StoryError(failure('has failed'));
  }
  for (const hook of hooks.toReversed())
    if (isDeletedAt(hook.object, 'hook-succeeded'))
      yield* remove(context, hook, () => `${command} failed: ${hook.object.metadata.name} cannot be deleted`);
}

function nameOf({ kind, object: { metadata } }: ValidManifest): ObjectName {
  return { kind, namespace: kind.namespaced ? (metadata.namespace ?? '') : '', name: metadata.name };
}

function* remove(context: ActionContext, hook: ValidManifest, describeFailure: () => string): Waits<void> {
  const target = kubectlTargetOf(nameOf(hook));
  const exists = () => {
    let found: KubernetesObject | undefined;
    runInOrder(context, () => (found = context.kubectl.find(target)));
    return found !== undefined;
  };
  forgetApplied(context.applied, nameOf(hook));
  if (!exists()) return;
  runInOrder(context, () => context.kubectl.delete(target));
  yield* untilTrue(context, () => !exists(), hookTimeoutMs, describeFailure);
}

/** Helm waits only for Jobs and pods. One that a TTL has removed counts as it has ended. */
function endOf({ view }: ActionContext, hook: ValidManifest): 'Succeeded' | 'Failed' | undefined {
  if (hook.resource !== 'jobs.batch' && hook.resource !== 'pods') return 'Succeeded';
  const { namespace, name } = nameOf(hook);
  const found = view.find(hook.resource, namespace, name) ?? view.findExpired?.(hook.resource, namespace, name);
  const { phase, conditions = [] } = ((found as Pod | Job | undefined)?.status ?? {}) as NonNullable<Pod['status']>;
  if (phase === 'Succeeded' || phase === 'Failed') return phase;
  const end = conditions.find(({ type, status }) => status === 'True' && (type === 'Complete' || type === 'Failed'));
  return end && (end.type === 'Complete' ? 'Succeeded' : 'Failed');
}

/** Returns the state of a hook's last pod, or why it has none. */
function describeTrouble({ view, events }: ActionContext, { object }: ValidManifest): string {
  const { namespace, name } = object.metadata;
  const pod = view.pods.findLast(
    (one) => one.metadata.namespace === namespace && (controllerOf(one) ?? one.metadata).name === name,
  );
  const about = (reason: string, subject: string) =>
    events?.withReason(reason).findLast(({ involvedObject }) => involvedObject.name === subject)?.message;
  if (pod === undefined) return about('FailedCreate', name)?.replace(/^/, ': ') ?? '';
  const reason = ['FailedMount', 'Failed', 'FailedScheduling'].flatMap((one) => about(one, pod.metadata.name) ?? []);
  return `: its pod is in ${summarizePod(pod).status}${reason.length > 0 ? ` (${reason[0]})` : ''}`;
}
