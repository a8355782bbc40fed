/** StatefulSets. */

import type * as apps from '../../../api-types/apps-v1.ts';
import { withFields } from '../../../copy-object.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { PodTemplateSpec, StatefulSet } from '../../../objects.ts';
import { type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Label } from '../../names.ts';
import { ageColumn, kindTable, nameColumn } from '../../tables/column.ts';
import { nameErrors, validateNonNegative } from '../../validation/fields.ts';
import { containersColumn, readyOfDesired } from '../../workloads/columns.ts';
import {
  checkRollout,
  fillCounts,
  parseLabelSelector,
  validateCollisions,
  validateCounts,
  validateLasting,
  validateSelectorAndTemplate,
} from '../../workloads/replicas.ts';
import { claimSpecWarnings, validateClaimSpec } from '../core/persistent-volume-claim.ts';
import { defaultTemplate } from '../core/pod/pod-defaults.ts';
import { warnOfTemplate } from '../core/pod/pod-warnings.ts';
import { defineKind, type Readiness } from '../define-kind.ts';
import { fillAbsent, fillMissing, mapEach, mapField } from '../fill-fields.ts';

const replicaCounts = ['replicas', 'readyReplicas', 'availableReplicas', 'observedGeneration'];

/** StatefulSets, whose pods each have a fixed name and their own volumes. */
export const statefulSetKind = defineKind<StatefulSet>('statefulsets.apps', {
  nameRule: dns1123Label,
  defaults: defaultStatefulSet,
  initialStatus: () => ({ replicas: 0, availableReplicas: 0 }),
  prepareStatusUpdate: (set) => fillCounts(set, { replicas: 0, availableReplicas: 0 }),
  generationFields: ({ spec }) => spec,
  validate: validateStatefulSet,
  validateCreate: ({ spec }) => [
    ...(spec.volumeClaimTemplates ?? []).flatMap((claim, i) =>
      validateClaimSpec(claim.spec ?? {}, `spec.volumeClaimTemplates[${i}].spec`),
    ),
    ...(spec.serviceName ? nameErrors(dns1123Label, spec.serviceName, 'spec.serviceName') : []),
  ],
  warnings: statefulSetWarnings,
  validateUpdate: validateStatefulSetChange,
  validateStatus: ({ status }, old) => [
    ...validateCounts(
      { ...status },
      [...replicaCounts, 'currentReplicas', 'updatedReplicas', 'collisionCount'],
      ['readyReplicas', 'currentReplicas', 'updatedReplicas', 'availableReplicas'],
      'status.readyReplicas',
    ),
    ...validateCollisions(status?.collisionCount, old.status?.collisionCount),
  ],
  table: kindTable([nameColumn, readyOfDesired, ageColumn, ...containersColumn]),
  readiness: checkStatefulSet,
});

const templateWarnings = warnOfTemplate<StatefulSet>('spec.template', ({ spec }) => spec.template);

function statefulSetWarnings(set: StatefulSet, old?: StatefulSet): string[] {
  const claims = old?.metadata.generation === set.metadata.generation ? [] : (set.spec.volumeClaimTemplates ?? []);
  const keepsAll = (set.spec.revisionHistoryLimit ?? 0) < 0;
  return [
    ...templateWarnings(set, old),
    ...claims.flatMap(({ spec }, i) => claimSpecWarnings(spec, `spec.volumeClaimTemplates[${i}]`)),
    ...(keepsAll
      ? ['spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended']
      : []),
  ];
}

function defaultStatefulSet(set: StatefulSet): StatefulSet {
  let spec = fillMissing(set.spec ?? {}, {
    replicas: 1,
    template: {},
    podManagementPolicy: 'OrderedReady',
    updateStrategy: {},
    revisionHistoryLimit: 10,
    persistentVolumeClaimRetentionPolicy: {},
  });
  spec = mapField(spec, 'updateStrategy', (strategy) => {
    const typed = fillMissing(strategy, { type: 'RollingUpdate' });
    if (typed.type !== 'RollingUpdate') return typed;
    // Only who leaves out the type gets the field as well.
    const rolled = typed === strategy ? typed : fillMissing(typed, { rollingUpdate: {} });
    return mapField(rolled, 'rollingUpdate', (rolling) => fillMissing(rolling, { partition: 0 }));
  });
  spec = fillAbsent(spec, { serviceName: '' });
  spec = mapField(spec, 'ordinals', (ordinals) => fillMissing(ordinals, { start: 0 }));
  spec = mapField(spec, 'persistentVolumeClaimRetentionPolicy', (policy) =>
    fillMissing(policy, { whenDeleted: 'Retain', whenScaled: 'Retain' }),
  );
  spec = mapField(spec, 'volumeClaimTemplates', (claims) =>
    mapEach(claims, (claim) => ({
      ...fillMissing(claim, { apiVersion: 'v1', kind: 'PersistentVolumeClaim', status: { phase: 'Pending' } }),
      spec: fillMissing(claim.spec ?? {}, { volumeMode: 'Filesystem' }),
    })),
  );
  spec = mapField(spec, 'template', defaultTemplate);
  return spec === set.spec ? set : { ...set, spec };
}

function validateStatefulSet({ spec }: StatefulSet): FieldError[] {
  const errors: FieldError[] = [];
  const management = spec.podManagementPolicy ?? '';
  if (management === '') errors.push(required('spec.podManagementPolicy'));
  else if (management !== 'OrderedReady' && management !== 'Parallel') {
    errors.push(invalid('spec.podManagementPolicy', management, "must be 'OrderedReady' or 'Parallel'"));
  }
  errors.push(...validateStatefulUpdates(spec.updateStrategy ?? {}));
  errors.push(...validateRetention(spec.persistentVolumeClaimRetentionPolicy));
  errors.push(...validateNonNegative(spec.replicas ?? 0, 'spec.replicas'));
  errors.push(...validateNonNegative(spec.minReadySeconds ?? 0, 'spec.minReadySeconds'));
  errors.push(...validateNonNegative(spec.ordinals?.start ?? 0, 'spec.ordinals.start'));
  const pods = { selector: spec.selector, template: templateOfPods(spec) };
  const empty = 'empty selector is invalid for statefulset';
  errors.push(...validateSelectorAndTemplate(pods, empty, '', 'StatefulSet'));
  // Unlike in other controllers, a wrong selector does not hide these errors.
  if (parseLabelSelector(spec.selector) === undefined) errors.push(...validateLasting(pods.template, 'StatefulSet'));
  return errors;
}

const retentionPolicies = ['Retain', 'Delete'];

function validateRetention(policy: apps.StatefulSetPersistentVolumeClaimRetentionPolicy = {}): FieldError[] {
  return (['whenDeleted', 'whenScaled'] as const).flatMap((field) => {
    const value = policy[field] ?? '';
    const path = `spec.persistentVolumeClaimRetentionPolicy.${field}`;
    return retentionPolicies.includes(value) ? [] : [notSupported(path, value, retentionPolicies)];
  });
}

/** Returns the template as its pods are made: with the volumes of their claims, and without names of their own. */
function templateOfPods({ template = {}, volumeClaimTemplates = [] }: apps.StatefulSetSpec): PodTemplateSpec {
  if (template.spec === undefined) return template as PodTemplateSpec;
  const claimed = [...new Set(volumeClaimTemplates.map(({ metadata }) => metadata?.name ?? ''))];
  const others = (template.spec.volumes ?? []).filter(({ name }) => !claimed.includes(name));
  const volumes = [...claimed.map((name) => ({ name, persistentVolumeClaim: { claimName: name } })), ...others];
  const spec = withFields(template.spec, { volumes, hostname: undefined, subdomain: undefined });
  return { ...template, spec } as unknown as PodTemplateSpec;
}

function validateStatefulUpdates({ type = '', rollingUpdate }: apps.StatefulSetUpdateStrategy): FieldError[] {
  const path = 'spec.updateStrategy';
  if (type === '') return [required(path)];
  if (type === 'RollingUpdate')
    return validateNonNegative(rollingUpdate?.partition ?? 0, `${path}.rollingUpdate.partition`);
  if (type !== 'OnDelete') return [invalid(path, { type }, "must be 'RollingUpdate' or 'OnDelete'")];
  if (rollingUpdate === undefined) return [];
  return [invalid(`${path}.rollingUpdate`, rollingUpdate, "only allowed for updateStrategy 'RollingUpdate'")];
}

const mutableOfStatefulSets = [
  'replicas',
  'ordinals',
  'template',
  'updateStrategy',
  'revisionHistoryLimit',
  'persistentVolumeClaimRetentionPolicy',
  'minReadySeconds',
] as const;

function validateStatefulSetChange({ spec }: StatefulSet, old: StatefulSet): FieldError[] {
  const without = Object.fromEntries(mutableOfStatefulSets.map((field) => [field, undefined]));
  const fixed = ({ serviceName = '', ...others }: apps.StatefulSetSpec) =>
    withFields({ serviceName, ...others }, without);
  if (deepEqual(fixed(spec), fixed(old.spec))) return [];
  const names = mutableOfStatefulSets.map((field) => `'${field}'`);
  const listed = `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
  return [forbidden('spec', `updates to statefulset spec for fields other than ${listed} are forbidden`)];
}

/** A StatefulSet is ready when all pods that should have the newest template have it, and all are available. */
function checkStatefulSet(set: StatefulSet): Readiness {
  const { replicas = 1, updateStrategy: { type, rollingUpdate } = {} } = set.spec;
  return checkRollout(set, type === 'OnDelete' ? 0 : replicas - Math.min(replicas, rollingUpdate?.partition ?? 0));
}
