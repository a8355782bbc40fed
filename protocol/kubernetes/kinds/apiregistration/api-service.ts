/** APIServices. */

import type { KubernetesObject } from '../../../objects.ts';
import { base64Length } from '../../base64.ts';
import { conditionOf } from '../../conditions.ts';
import { type FieldError, invalid, notSupported, quoted, required } from '../../field-errors.ts';
import { groupPriorityOf, versionPriorityOf } from '../../kinds-priority.ts';
import { dns1035Label, dns1123Subdomain, portNumber } from '../../names.ts';
import { ageColumn, kindTable, nameColumn, type ObjectParts, textColumn } from '../../tables/column.ts';
import { fieldsOf, isSet, objectsOf, textOf } from '../../tables/fields.ts';
import { nameErrors, pathSegmentProblems } from '../../validation/fields.ts';
import { defineKind } from '../define-kind.ts';
import { fillMissing, mapField } from '../fill-fields.ts';

interface ServiceReference {
  namespace?: string;
  name?: string;
  port?: number;
}

interface APIServiceCondition {
  type: string;
  status: string;
  lastTransitionTime?: string;
  reason?: string;
  message?: string;
}

/** An APIService. Without a Service, this API server serves the version itself. */
export interface APIService extends KubernetesObject {
  spec?: {
    service?: ServiceReference;
    group?: string;
    version?: string;
    insecureSkipTLSVerify?: boolean;
    caBundle?: string;
    groupPriorityMinimum?: number;
    versionPriority?: number;
  };
  status?: { conditions?: APIServiceCondition[] };
}

type Spec = NonNullable<APIService['spec']>;

const statuses = ['True', 'False', 'Unknown'];

/** As the CRD registration controller sets it. */
const customVersionPriority = 100;

/** APIServices. */
export const apiServiceKind = defineKind<APIService>('apiservices.apiregistration.k8s.io', {
  nameRule: pathSegmentProblems,
  defaults: (one) =>
    mapField(fillMissing(one, { spec: {} }), 'spec', (spec) =>
      mapField(spec, 'service', (service) => fillMissing(service, { port: 443 })),
    ),
  initialStatus: ({ spec, metadata }) =>
    spec?.service === undefined ? { conditions: [localCondition(metadata.creationTimestamp)] } : {},
  validate: validateApiService,
  validateStatus: ({ status }) =>
    (status?.conditions ?? []).flatMap((condition, i) =>
      statuses.includes(condition.status)
        ? []
        : [notSupported(`status.conditions[${i}].status`, condition.status, statuses)],
    ),
  allowsUnconditionalUpdate: false,
  table: kindTable([
    nameColumn,
    textColumn('Service', 'The service that serves this part of the API.', ({ spec }) => {
      const { namespace, name } = fieldsOf(spec.service);
      return isSet(spec.service) ? `${textOf(namespace)}/${textOf(name)}` : 'Local';
    }),
    textColumn('Available', 'Whether it can be used.', availableCell),
    ageColumn,
  ]),
  readiness: 'exists',
});

function availableCell({ status }: ObjectParts): string {
  const available = conditionOf(objectsOf(status.conditions), 'Available');
  if (available === undefined) return 'Unknown';
  const availability = textOf(available.status);
  const reason = textOf(available.reason);
  return availability === 'True' || reason === '' ? availability : `${availability} (${reason})`;
}

/**
 * Makes the APIService of a version that this API server serves. `managed` tells whether kube-apiserver keeps it
 * (`true`), or only creates it (`onstart`).
 */
export function localApiService(apiVersion: string, managed: 'true' | 'onstart'): APIService {
  const [version = '', group = ''] = apiVersion.split('/').reverse();
  return {
    apiVersion: 'apiregistration.k8s.io/v1',
    kind: 'APIService',
    metadata: { name: `${version}.${group}`, labels: { 'kube-aggregator.kubernetes.io/automanaged': managed } },
    spec: {
      ...(group !== '' && { group }),
      version,
      groupPriorityMinimum: groupPriorityOf(group),
      versionPriority: managed === 'true' ? customVersionPriority : versionPriorityOf(apiVersion),
    },
  };
}

/** Makes the condition of an APIService without a Service: this API server is there. */
function localCondition(lastTransitionTime: string | undefined): APIServiceCondition {
  return {
    type: 'Available',
    status: 'True',
    ...(lastTransitionTime !== undefined && { lastTransitionTime }),
    reason: 'Local',
    message: 'Local APIServices are always available',
  };
}

function validateApiService({ metadata, spec = {} }: APIService): FieldError[] {
  const { group = '', version = '', groupPriorityMinimum = 0, versionPriority = 0 } = spec;
  const name = `${version}.${group}`;
  const errors: FieldError[] = [];
  if (metadata.name && metadata.name !== name && pathSegmentProblems(metadata.name).length === 0) {
    const detail = `must be \`spec.version+"."+spec.group\`: ${quoted(name)}`;
    errors.push(invalid('metadata.name', metadata.name, detail));
  }
  if (group === '' && version !== 'v1') {
    errors.push(required('spec.group', 'only v1 may have an empty group and it better be legacy kube'));
  }
  if (group !== '') errors.push(...nameErrors(dns1123Subdomain, group, 'spec.group'));
  errors.push(...nameErrors(dns1035Label, version, 'spec.version'));
  if (groupPriorityMinimum <= 0 || groupPriorityMinimum > 20_000) {
    errors.push(invalid('spec.groupPriorityMinimum', groupPriorityMinimum, 'must be positive and less than 20000'));
  }
  if (versionPriority <= 0 || versionPriority > 1_000) {
    errors.push(invalid('spec.versionPriority', versionPriority, 'must be positive and less than 1000'));
  }
  return [...errors, ...(spec.service === undefined ? validateLocal(spec) : validateService(spec, spec.service))];
}

function validateLocal({ caBundle = '', insecureSkipTLSVerify = false }: Spec): FieldError[] {
  const errors: FieldError[] = [];
  if (caBundle !== '') {
    const size = `${base64Length(caBundle)} bytes`;
    errors.push(invalid('spec.caBundle', size, 'local APIServices may not have a caBundle'));
  }
  if (insecureSkipTLSVerify) {
    const detail = 'local APIServices may not have insecureSkipTLSVerify';
    errors.push(invalid('spec.insecureSkipTLSVerify', insecureSkipTLSVerify, detail));
  }
  return errors;
}

function validateService(spec: Spec, { namespace = '', name = '', port = 0 }: ServiceReference): FieldError[] {
  const { caBundle = '', insecureSkipTLSVerify = false } = spec;
  const errors: FieldError[] = [];
  if (namespace === '') errors.push(required('spec.service.namespace'));
  if (name === '') errors.push(required('spec.service.name'));
  const wrong = portNumber(port);
  if (wrong.length > 0) errors.push(invalid('spec.service.port', port, `port is not valid: ${wrong.join(', ')}`));
  if (insecureSkipTLSVerify && caBundle !== '') {
    errors.push(invalid('spec.insecureSkipTLSVerify', insecureSkipTLSVerify, 'may not be true if caBundle is present'));
  }
  return errors;
}
