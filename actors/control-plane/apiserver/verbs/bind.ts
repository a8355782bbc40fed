/** The bind verb (pods/binding): assigns a pod to a node, once. */

import { copyWith } from '../../../../protocol/copy-object.ts';
import { conditionOf } from '../../../../protocol/kubernetes/conditions.ts';
import { validateBinding } from '../../../../protocol/kubernetes/kinds/core/binding.ts';
import { omitField } from '../../../../protocol/kubernetes/kinds/fill-fields.ts';
import { withMeta } from '../../../../protocol/kubernetes/meta.ts';
import { createdStatus, failure } from '../../../../protocol/kubernetes/status.ts';
import type { ObjectCreate } from '../../../../protocol/messages/api.ts';
import type { Binding, KubernetesObject, Pod, PodCondition } from '../../../../protocol/objects.ts';
import { toRfc3339 } from '../../../../protocol/time.ts';
import { addTopologyLabels } from '../admission/pod-topology-labels.ts';
import { GuaranteedUpdate, type UpdateDecision, type UpdateStages } from '../request/guaranteed-update.ts';
import { bodyOf, type InFlightRequest, refuseWith, replyWith } from '../request/in-flight-request.ts';
import { type StageTable, stagesOf } from '../request/stages.ts';
import type { DecisionContext } from '../state.ts';

interface BindStages extends UpdateStages<object> {
  begun: undefined;
}

const update = new GuaranteedUpdate<object>({
  change,
  finish: (_context, request) => replyWith(request, 201, createdStatus as unknown as KubernetesObject),
});

/** The stages of `object.create` on `pods/binding`. */
export const bindStages: StageTable<BindStages> = {
  begun: stagesOf<BindStages>()({
    for: 'seat',
    next: ['reading', 'committing'],
    after(context, request) {
      const errors = validateBinding(bindingOf(request));
      return errors.length > 0
        ? refuseWith(failure.invalid('Binding', request.name, errors))
        : update.begin(context, request, {});
    },
  }),
  reading: update.reading,
  committing: update.committing,
};

function bindingOf(request: InFlightRequest): Binding {
  return bodyOf<ObjectCreate>(request).object as Binding;
}

function change(
  context: DecisionContext,
  request: InFlightRequest,
  _own: object,
  existing: KubernetesObject,
): UpdateDecision {
  const pod = existing as Pod;
  const { target, metadata } = bindingOf(request);
  const problem = conflictOf(pod, metadata?.uid);
  if (problem !== undefined) return { do: 'refuse', status: failure.conflict('pods/binding', request.name, problem) };
  const conditions = withScheduledCondition(pod.status?.conditions ?? [], context.now());
  const placed = copyWith(pod, {
    spec: copyWith(pod.spec, { nodeName: target.name ?? '' }),
    // The nomination has served its purpose (`ClearingNominatedNodeNameAfterBinding`).
    status: copyWith(omitField(pod.status ?? {}, 'nominatedNodeName'), { conditions }),
  });
  const { annotations } = metadata ?? {};
  const annotated =
    annotations === undefined
      ? placed
      : withMeta(placed, { annotations: { ...pod.metadata.annotations, ...annotations } });
  return { do: 'put', object: addTopologyLabels(context.state, annotated) };
}

function conflictOf(pod: Pod, uid: string | undefined): string | undefined {
  const { name, deletionTimestamp } = pod.metadata;
  if (uid && uid !== pod.metadata.uid) {
    return `Precondition failed: UID in precondition: ${uid}, UID in object meta: ${pod.metadata.uid}`;
  }
  if (deletionTimestamp !== undefined) return `pod ${name} is being deleted, cannot be assigned to a host`;
  if (pod.spec.nodeName) return `pod ${name} is already assigned to node "${pod.spec.nodeName}"`;
  const gates = (pod.spec as { schedulingGates?: readonly unknown[] }).schedulingGates ?? [];
  return gates.length > 0 ? `pod ${name} has non-empty .spec.schedulingGates` : undefined;
}

function withScheduledCondition(conditions: readonly PodCondition[], nowMs: number): PodCondition[] {
  const condition: PodCondition = { type: 'PodScheduled', status: 'True', lastTransitionTime: toRfc3339(nowMs) };
  const existing = conditionOf(conditions, 'PodScheduled');
  if (existing === undefined) return [...conditions, condition];
  const { status, lastTransitionTime = condition.lastTransitionTime } = existing;
  const next =
    status === 'True' ? { ...condition, ...(lastTransitionTime !== undefined && { lastTransitionTime }) } : condition;
  return conditions.map((one) => (one === existing ? next : one));
}
