/** CertificateSigningRequests. */

import type * as certificates from '../../../api-types/certificates-v1.ts';
import { copyWith, withFields } from '../../../copy-object.ts';
import { deepEqual } from '../../../deep-equal.ts';
import type { UserInfo } from '../../../messages/api.ts';
import type { StoredObject } from '../../../objects.ts';
import { toRfc3339 } from '../../../time.ts';
import { decodeBase64 } from '../../base64.ts';
import { duplicate, type FieldError, forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { dns1123Label, dns1123Subdomain } from '../../names.ts';
import { humanDuration } from '../../tables/age.ts';
import { ageColumn, kindTable, nameColumn, type ObjectParts, textColumn } from '../../tables/column.ts';
import { countOf, isSet, objectsOf, textOf } from '../../tables/fields.ts';
import { validateMetaUpdate } from '../../validation/metadata.ts';
import { defineKind } from '../define-kind.ts';
import { isCertificate, parsePem, readRequestSubject, type SubjectNames } from './der.ts';

export type CertificateSigningRequest = StoredObject<certificates.CertificateSigningRequest>;

type Condition = certificates.CertificateSigningRequestCondition;

/** The name of the resource, as messages show it. */
export const certificateRequestResource = 'certificatesigningrequests.certificates.k8s.io';

const usages = [
  'any',
  'cert sign',
  'client auth',
  'code signing',
  'content commitment',
  'crl sign',
  'data encipherment',
  'decipher only',
  'digital signature',
  'email protection',
  'encipher only',
  'ipsec end system',
  'ipsec tunnel',
  'ipsec user',
  'key agreement',
  'key encipherment',
  'microsoft sgc',
  'netscape sgc',
  'ocsp signing',
  's/mime',
  'server auth',
  'signing',
  'timestamping',
];

const legacySigner = 'kubernetes.io/legacy-unknown';

const minExpirationSeconds = 600;

/** The conditions that can never be removed. */
const permanentConditions = ['Approved', 'Denied', 'Failed'];

const decisions = ['Approved', 'Denied'];

/**
 * CertificateSigningRequests. The spec never changes, and the status only through its own subresources.
 */
export const certificateSigningRequestKind = defineKind<CertificateSigningRequest>(certificateRequestResource, {
  nameRule: () => [],
  initialStatus: () => ({}),
  prepareCreate: withoutUser,
  prepareUpdate: (request, old) => (request.spec === old.spec ? request : copyWith(request, { spec: old.spec })),
  validate: validateRequest,
  validateUpdate: (request, old) => validateChange(request, old),
  validateStatus: (request, old) => [...validateRequest(request), ...validateChange(request, old, 'certificate')],
  selectableFields: { 'spec.signerName': '' },
  table: kindTable([
    nameColumn,
    ageColumn,
    textColumn('SignerName', 'Who is asked to sign.', ({ spec }) => textOf(spec.signerName) || '<none>'),
    textColumn('Requestor', 'Who asks.', ({ spec }) => textOf(spec.username)),
    textColumn('RequestedDuration', 'How long the certificate is to be valid.', ({ spec }) =>
      isSet(spec.expirationSeconds) ? humanDuration(countOf(spec.expirationSeconds) * 1000) : '<none>',
    ),
    textColumn('Condition', 'What has become of the request.', conditionCell),
  ]),
  readiness: 'exists',
});

/** Restores everything but the conditions, which are all that an update of the approval may change. */
export function prepareForApproval(request: CertificateSigningRequest, old: CertificateSigningRequest) {
  const status = withFields(request.status ?? {}, { certificate: old.status?.certificate });
  return certificateSigningRequestKind.strategy.prepareForStatusUpdate(copyWith(request, { status }), old);
}

/** Validates an update of the approval. */
export function validateApproval(request: CertificateSigningRequest, old: CertificateSigningRequest): FieldError[] {
  return [
    ...validateMetaUpdate(request.metadata, old.metadata),
    ...validateRequest(request),
    ...validateChange(request, old, 'approval'),
  ];
}

/** Writes the requesting user into a new request. */
export function withRequestingUser(request: CertificateSigningRequest, user: UserInfo): CertificateSigningRequest {
  const { name, uid, groups, extra } = user;
  const isExtra = extra !== undefined && Object.keys(extra).length > 0;
  return withSpecFields(request, { username: name, uid, groups, extra: isExtra ? extra : undefined });
}

/** Removes the user whom the client has named: only the API server says who has made a request. */
function withoutUser(request: CertificateSigningRequest): CertificateSigningRequest {
  return withSpecFields(request, { username: undefined, uid: undefined, groups: undefined, extra: undefined });
}

function withSpecFields(request: CertificateSigningRequest, fields: Readonly<Record<string, unknown>>) {
  const spec: unknown = withFields(request.spec ?? {}, fields);
  return copyWith(request, { spec: spec as CertificateSigningRequest['spec'] });
}

/** Sets the times of conditions that have none (the strategy's `populateConditionTimestamps`). */
export function withConditionTimes(request: CertificateSigningRequest, old: CertificateSigningRequest, nowMs: number) {
  const { conditions } = request.status ?? {};
  if (conditions === undefined) return request;
  const now = toRfc3339(nowMs);
  const before = old.status?.conditions ?? [];
  const dated = conditions.map((condition) => {
    const same = before.find(({ type, status }) => type === condition.type && status === condition.status);
    const times = {
      lastUpdateTime: condition.lastUpdateTime ?? now,
      lastTransitionTime: condition.lastTransitionTime ?? same?.lastTransitionTime ?? now,
    };
    return condition.lastUpdateTime && condition.lastTransitionTime ? condition : copyWith(condition, times);
  });
  return dated.every((condition, i) => condition === conditions[i])
    ? request
    : copyWith(request, { status: copyWith(request.status ?? {}, { conditions: dated }) });
}

/** Returns the subject of a certificate request, or undefined if the request cannot be read. */
export function subjectOfRequest(request = ''): SubjectNames | undefined {
  const [block] = decodePem(request);
  return block?.label === 'CERTIFICATE REQUEST' ? readRequestSubject(block.bytes) : undefined;
}

function decodePem(encoded: string) {
  const bytes = decodeBase64(encoded);
  return (bytes === undefined ? undefined : parsePem(new TextDecoder().decode(bytes))) ?? [];
}

function validateRequest({ spec, status }: CertificateSigningRequest): FieldError[] {
  const { request, signerName = '', expirationSeconds } = spec ?? {};
  const requestedUsages = spec?.usages ?? [];
  const errors = validateForm(request);
  if (requestedUsages.length === 0) errors.push(required('spec.usages'));
  requestedUsages.forEach((usage, i) => {
    if (!usages.includes(usage)) errors.push(notSupported(`spec.usages[${i}]`, usage, usages));
  });
  requestedUsages.forEach((usage, i) => {
    if (requestedUsages.indexOf(usage) < i) errors.push(duplicate(`spec.usages[${i}]`, usage));
  });
  errors.push(...validateSigner(signerName));
  if (expirationSeconds !== undefined && expirationSeconds < minExpirationSeconds) {
    const detail = 'may not specify a duration less than 600 seconds (10 minutes)';
    errors.push(invalid('spec.expirationSeconds', expirationSeconds, detail));
  }
  return [...errors, ...validateConditions(status?.conditions ?? []), ...validateCertificate(status?.certificate)];
}

function validateForm(request: string | undefined): FieldError[] {
  if (subjectOfRequest(request) !== undefined) return [];
  const isOfType = decodePem(request ?? '')[0]?.label === 'CERTIFICATE REQUEST';
  const detail = isOfType ? 'asn1: structure error' : 'PEM block type must be CERTIFICATE REQUEST';
  return [invalid('spec.request', request?.replace(/[\r\n]/g, '') ?? null, detail)];
}

function validateSigner(name: string): FieldError[] {
  const path = 'spec.signerName';
  if (name === '') return [required(path)];
  if (name === legacySigner) return [invalid(path, name, 'the legacy signerName is not allowed via this API version')];
  const [domain = '', rest = '', ...more] = name.split('/');
  if (!name.includes('/') || more.length > 0) {
    return [invalid(path, name, "must be a fully qualified domain and path of the form 'example.com/signer-name'")];
  }
  const labels = domain.split('.');
  const errors = labels.flatMap((label) =>
    dns1123Label(label).map((message) =>
      invalid(path, domain, `validating label ${JSON.stringify(label)}: ${message}`),
    ),
  );
  if (labels.length < 2) {
    errors.push(invalid(path, domain, 'should be a domain with at least two segments separated by dots'));
  }
  for (const label of rest.split('.')) {
    for (const message of dns1123Subdomain(label)) {
      errors.push(invalid(path, rest, `validating label ${JSON.stringify(label)}: ${message}`));
    }
  }
  return errors;
}

function validateConditions(conditions: readonly Condition[]): FieldError[] {
  const errors: FieldError[] = [];
  conditions.forEach(({ type, status }, i) => {
    const path = `status.conditions[${i}]`;
    const before = conditions.slice(0, i).map((one) => one.type);
    if (!type) errors.push(required(`${path}.type`));
    if (before.includes(type)) errors.push(duplicate(`${path}.type`, type));
    const allowed = permanentConditions.includes(type) ? ['True'] : ['False', 'True', 'Unknown'];
    if (!status) errors.push(required(`${path}.status`));
    else if (!allowed.includes(status)) errors.push(notSupported(`${path}.status`, status, allowed));
    const isBoth =
      decisions.includes(type) && decisions.some((otherType) => otherType !== type && before.includes(otherType));
    if (isBoth) errors.push(invalid(`${path}.type`, type, 'Approved and Denied conditions are mutually exclusive'));
  });
  return errors;
}

function validateCertificate(certificate: string | undefined): FieldError[] {
  if (!certificate) return [];
  const problem = certificateProblem(decodePem(certificate));
  return problem === undefined ? [] : [invalid('status.certificate', '<certificate data>', problem)];
}

function certificateProblem(blocks: ReturnType<typeof decodePem>): string | undefined {
  if (blocks.length === 0) return 'must contain at least one CERTIFICATE PEM block';
  for (const { label, hasHeaders, bytes } of blocks) {
    if (label !== 'CERTIFICATE') return `only CERTIFICATE PEM blocks are allowed, found ${JSON.stringify(label)}`;
    if (hasHeaders) return 'no PEM block headers are permitted';
    if (!isCertificate(bytes)) return 'x509: malformed certificate';
  }
  return undefined;
}

/** Validates a change of conditions and certificate. `subresource` is the one that the update uses, if any. */
function validateChange(
  { status = {} }: CertificateSigningRequest,
  old: CertificateSigningRequest,
  subresource?: 'approval' | 'certificate',
): FieldError[] {
  const before = old.status ?? {};
  const errors: FieldError[] = [];
  const of = (type: string, conditions: readonly Condition[] = []) => conditions.filter((one) => one.type === type);
  const refuse = (how: string, type: string) =>
    errors.push(forbidden('status.conditions', `updates may not ${how} a condition of type ${JSON.stringify(type)}`));
  for (const type of permanentConditions) {
    const now = of(type, status.conditions);
    const earlier = of(type, before.conditions);
    if (now.length < earlier.length) refuse('remove', type);
    else if (subresource === 'approval' || !decisions.includes(type)) continue;
    else if (now.length > earlier.length) refuse('add', type);
    else if (!deepEqual(now, earlier)) refuse('modify', type);
  }
  if ((status.certificate ?? '') === (before.certificate ?? '')) return errors;
  if (subresource !== 'certificate')
    errors.push(forbidden('status.certificate', 'updates may not set certificate content'));
  else if (before.certificate) {
    errors.push(forbidden('status.certificate', 'updates may not modify existing certificate content'));
  }
  return errors;
}

function conditionCell({ status }: ObjectParts): string {
  const types = new Set(objectsOf(status.conditions).map(({ type }) => textOf(type)));
  const decision = types.has('Denied') ? 'Denied' : types.has('Approved') ? 'Approved' : 'Pending';
  const failed = types.has('Failed') ? ',Failed' : '';
  return `${decision}${failed}${textOf(status.certificate) === '' ? '' : ',Issued'}`;
}
