/** Pods. */

import { memoizeByObject } from '../../../../memoize.ts';
import type { Pod, PodSpec } from '../../../../objects.ts';
import { conditionOf, isReady } from '../../../conditions.ts';
import { type FieldError, forbidden, invalid, required } from '../../../field-errors.ts';
import { withMeta } from '../../../meta.ts';
import { dns1123Subdomain } from '../../../names.ts';
import {
  ageColumn,
  kindTableOf,
  nameColumn,
  type ObjectParts,
  objectPartsOf,
  type RowCondition,
  textColumn,
  wideColumn,
} from '../../../tables/column.ts';
import { fieldsOf, objectsOf, textOf } from '../../../tables/fields.ts';
import { defineKind } from '../../define-kind.ts';
import { validateImagePadding } from './container-validation.ts';
import { withSelectedLabels } from './label-keys.ts';
import { defaultPod } from './pod-defaults.ts';
import { mirrorKey } from './pod-facts.ts';
import { qosClass } from './pod-resources.ts';
import { validatePodSpec } from './pod-spec-validation.ts';
import { type PodSummary, restartsCell, summarizePod } from './pod-status.ts';
import { validatePodStatusChange, withBothAddresses, withObservedGenerations } from './pod-status-change.ts';
import { validatePodChange } from './pod-update.ts';
import { warnOfPod } from './pod-warnings.ts';
import { sourceFieldOf } from './volume-validation.ts';

interface PodParts extends ObjectParts {
  readonly summary: PodSummary;
}

const endings = new Map<string, readonly RowCondition[]>([
  ['Succeeded', [ending('Succeeded', 'The pod has completed successfully.')]],
  ['Failed', [ending('Failed', 'The pod failed.')]],
]);

const costKey = 'controller.kubernetes.io/pod-deletion-cost';

/** Pods. A new pod is Pending and unscheduled, and its QoS class never changes. */
export const podKind = defineKind<Pod>('pods', {
  nameRule: dns1123Subdomain,
  defaults: defaultPod,
  generationFields: ({ spec }) => spec,
  initialStatus: initialStatusOf,
  prepareCreate: withSelectedLabels,
  validate: validatePod,
  validateCreate: validateNewPod,
  validateUpdate: validatePodChange,
  validateStatus: validatePodStatusChange,
  warnings: warnOfPod,
  // Old kubelets corrupted owner references, so a status update may not change them.
  prepareStatusUpdate: (pod, old) => {
    const { ownerReferences, deletionTimestamp } = old.metadata;
    const owned = pod.metadata === old.metadata ? pod : withMeta(pod, { ownerReferences, deletionTimestamp });
    const status = withObservedGenerations(withBothAddresses(owned.status ?? {}), old.status ?? {});
    if (status === owned.status && status.qosClass) return owned;
    return { ...owned, status: { ...status, qosClass: status.qosClass || old.status?.qosClass } } as Pod;
  },
  selectableFields: {
    'spec.nodeName': '',
    'spec.restartPolicy': '',
    'spec.schedulerName': '',
    'spec.serviceAccountName': '',
    'spec.hostNetwork': 'false',
    'status.phase': '',
    'status.podIP': '',
    // The API server knows this field, but fills in none.
    'status.podIPs': () => '',
    'status.nominatedNodeName': '',
  },
  table: {
    ...kindTableOf<PodParts>(podPartsOf, [
      nameColumn,
      textColumn(
        'Ready',
        'How many of the containers are ready.',
        ({ summary }) => `${summary.ready}/${summary.total}`,
      ),
      textColumn('Status', 'What the containers are at, in one word.', ({ summary }) => summary.status),
      textColumn('Restarts', 'How often containers were restarted, and when last.', ({ summary, nowMs }) =>
        restartsCell(summary, nowMs),
      ),
      ageColumn,
      wideColumn(textColumn('IP', 'The address of the pod.', ({ status }) => addressOf(status.podIPs))),
      wideColumn(textColumn('Node', 'The node the pod is on.', ({ spec }) => textOf(spec.nodeName) || '<none>')),
      wideColumn(
        textColumn(
          'Nominated Node',
          'The node where others are being preempted for the pod.',
          ({ status }) => textOf(status.nominatedNodeName) || '<none>',
        ),
      ),
      wideColumn(textColumn('Readiness Gates', 'How many of the further conditions of readiness hold.', gatesCell)),
    ]),
    conditions: (pod) => endings.get(textOf(fieldsOf(fieldsOf(pod).status).phase)),
  },
  readiness: (pod) => {
    const isDone = pod.status?.phase === 'Succeeded';
    return {
      holds: isDone || isReady(pod),
      seen: isDone ? 'has completed' : isReady(pod) ? 'is ready' : 'is not ready',
    };
  },
});

function podPartsOf(object: unknown, nowMs: number): PodParts {
  const parts = objectPartsOf(object, nowMs);
  return { ...parts, summary: summarizePod(parts.object) };
}

function ending(reason: string, message: string): RowCondition {
  return { type: 'Completed', status: 'True', reason, message };
}

function addressOf(ips: unknown): string {
  return textOf(objectsOf(ips)[0]?.ip) || '<none>';
}

function gatesCell({ spec, status }: ObjectParts): string {
  const gates = objectsOf(spec.readinessGates);
  if (gates.length === 0) return '<none>';
  const open = gates.filter(
    ({ conditionType }) => conditionOf(objectsOf(status.conditions), textOf(conditionType))?.status === 'True',
  );
  return `${open.length}/${gates.length}`;
}

/** Returns the status of a new pod. A pod with scheduling gates shows that it waits for their removal. */
function initialStatusOf(pod: Pod): Pod['status'] {
  const { metadata, spec } = pod;
  const first = firstStatusOf(spec ?? {});
  // Kubernetes takes over the class that the creator has set.
  const status = pod.status?.qosClass ? { ...first, qosClass: pod.status.qosClass } : first;
  if ((spec?.schedulingGates ?? []).length === 0) return status;
  const gated = {
    type: 'PodScheduled',
    status: 'False',
    lastTransitionTime: metadata.creationTimestamp ?? '',
    reason: 'SchedulingGated',
    message: 'Scheduling is blocked due to non-empty scheduling gates',
  };
  return { ...status, conditions: [gated] };
}

const firstStatusOf = memoizeByObject((spec: PodSpec) => ({
  phase: 'Pending',
  qosClass: qosClass({ spec: { ...spec, containers: spec.containers ?? [] } }),
}));

function validatePod(pod: Pod): FieldError[] {
  const annotations = pod.metadata.annotations ?? {};
  const errors: FieldError[] = [];
  if (annotations[mirrorKey] !== undefined && !pod.spec.nodeName) {
    const detail = 'must set spec.nodeName if mirror pod annotation is set';
    errors.push(invalid(`metadata.annotations[${mirrorKey}]`, annotations[mirrorKey], detail));
  }
  const cost = annotations[costKey];
  if (cost !== undefined && !/^(0|-?[1-9][0-9]{0,9})$/.test(cost)) {
    errors.push(invalid(`metadata.annotations[${costKey}]`, cost, 'must be a 32bit integer'));
  }
  if (annotations[mirrorKey] !== undefined && (pod.spec.resourceClaims ?? []).length > 0) {
    errors.push(forbidden('', 'static pods do not support resource claims'));
  }
  return [...errors, ...validateSpecOfPod(pod.spec)];
}

const validateSpecOfPod = memoizeByObject((spec: PodSpec): readonly FieldError[] => {
  const errors = validatePodSpec(spec, 'spec', true);
  for (const field of ['containers', 'initContainers'] as const) {
    (spec[field] ?? []).forEach(({ image = '' }, i) => {
      errors.push(...validateImagePadding(image, `spec.${field}[${i}].image`));
    });
  }
  (spec.volumes ?? []).forEach((volume, i) => {
    if (volume.image !== undefined && !volume.image.reference && sourceFieldOf(volume) === 'image')
      errors.push(required(`spec.volumes[${i}].image.reference`));
    if (spec.serviceAccountName) return;
    volume.projected?.sources?.forEach(({ serviceAccountToken }, j) => {
      const here = `spec.volumes[${i}].projected.sources[${j}].serviceAccountToken`;
      if (serviceAccountToken) errors.push(forbidden(here, 'must not be specified when serviceAccountName is not set'));
    });
  });
  return errors;
});

function validateNewPod(pod: Pod): FieldError[] {
  const errors: FieldError[] = [];
  if ((pod.spec.ephemeralContainers ?? []).length > 0) {
    errors.push(forbidden('spec.ephemeralContainers', 'cannot be set on create'));
  }
  if (pod.spec.nodeName && (pod.spec.schedulingGates ?? []).length > 0) {
    errors.push(forbidden('spec.nodeName', 'cannot be set until all schedulingGates have been cleared'));
  }
  return errors;
}
