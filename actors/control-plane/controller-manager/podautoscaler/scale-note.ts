/** The note on what an autoscaler has decided. Its conditions have neither the numbers nor the fields. */

import type { Self } from '../../../../protocol/actor.ts';
import type * as autoscaling from '../../../../protocol/api-types/autoscaling-v2.ts';
import type { HorizontalPodAutoscaler } from '../../../../protocol/kubernetes/kinds/autoscaling/autoscaling-v1.ts';
import type { KubernetesObject } from '../../../../protocol/objects.ts';
import { plural } from '../../../../protocol/text/counts.ts';
import { type ComponentDecision, noteDecision, notedObjectOf } from '../../../../protocol/trace/decision-notes.ts';
import type { ConditionReason, ScaleDecision } from './decide-replicas.ts';

/** The field behind each reason of a condition. */
const limitFields: Readonly<Record<string, string>> = {
  TooManyReplicas: 'maxReplicas',
  TooFewReplicas: 'minReplicas',
  ScaleUpLimit: 'behavior.scaleUp',
  ScaleDownLimit: 'behavior.scaleDown',
  ScaleUpStabilized: 'behavior.scaleUp.stabilizationWindowSeconds',
  ScaleDownStabilized: 'behavior.scaleDown.stabilizationWindowSeconds',
};

/** The metric that asks for the most replicas. */
interface DecidingMetric {
  readonly index: number;
  readonly replicas: number;
  readonly title: string;
  readonly status: autoscaling.MetricStatus;
}

export function noteScale(
  self: Pick<Self, 'log'>,
  autoscaler: HorizontalPodAutoscaler,
  { index, replicas: asked, title, status }: DecidingMetric,
  { replicas, able, limited }: ScaleDecision,
): void {
  const source =
    (['resource', 'containerResource', 'pods', 'object', 'external'] as const).find((one) => status[one]) ?? 'resource';
  const { averageUtilization, averageValue, value } = status[source]?.current ?? {};
  const measured =
    averageUtilization === undefined ? (averageValue ?? value) : `${averageUtilization}% (${averageValue} a pod)`;
  const target = Object.keys(autoscaler.spec.metrics?.[index]?.[source]?.target ?? {}).find((key) => key !== 'type');
  const limit = [limited, able].find(({ reason }) => reason in limitFields);
  note(self, autoscaler, `wants ${plural(replicas, 'replica', 'replicas')} of`, {
    topic: limit?.reason ?? limited.reason,
    because: `the ${title} is ${measured}, which asks for ${asked}${limit ? `, and ${limit.message}` : ''}`,
    fields: [`metrics.${index}.${source}.target.${target}`, ...(limit ? [limitFields[limit.reason] as string] : [])],
  });
}

/** Notes a size that only the bounds have decided. */
export function noteBound(
  self: Pick<Self, 'log'>,
  autoscaler: HorizontalPodAutoscaler,
  current: number,
  wanted: number,
): void {
  const field = wanted > current ? 'minReplicas' : 'maxReplicas';
  const because = `it had ${current}, which is out of bounds`;
  note(self, autoscaler, `wants ${plural(wanted, 'replica', 'replicas')} of`, {
    topic: field,
    because,
    fields: [field],
  });
}

export function noteFailure(
  self: Pick<Self, 'log'>,
  autoscaler: HorizontalPodAutoscaler,
  { reason, message }: ConditionReason,
): void {
  note(self, autoscaler, 'does not scale', { topic: reason, because: message });
}

function note(
  self: Pick<Self, 'log'>,
  autoscaler: HorizontalPodAutoscaler,
  verb: string,
  reason: Pick<ComponentDecision, 'topic' | 'because' | 'fields'>,
): void {
  const { kind, name } = autoscaler.spec.scaleTargetRef;
  const target = { kind, metadata: { name, namespace: autoscaler.metadata.namespace } } as KubernetesObject;
  const does = `${verb} ${kind.toLowerCase()}/${name}`;
  noteDecision(self, target, { code: 'autoscaler', does, fieldsOf: notedObjectOf(autoscaler), ...reason });
}
