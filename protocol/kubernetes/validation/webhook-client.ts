/** The address of a webhook: a URL or a Service (apiserver's `util/webhook`). */

import type * as admission from '../../api-types/admissionregistration-v1.ts';
import { type FieldError, invalid, required } from '../field-errors.ts';
import { fillMissing, mapField } from '../kinds/fill-fields.ts';
import { dns1035Label, dns1123Subdomain, portNumber } from '../names.ts';
import { nameErrors } from './fields.ts';

/** The address of a webhook. Definitions with a conversion webhook have the same. */
export type WebhookClient = admission.WebhookClientConfig;

const defaultPort = 443;

/** Fills in the port of a webhook's Service. */
export function defaultWebhookClient(client: WebhookClient): WebhookClient {
  return mapField(client, 'service', (service) => fillMissing(service, { port: defaultPort }));
}

/** Validates the address of a webhook. */
export function validateWebhookClient({ url, service }: Partial<WebhookClient>, path: string): FieldError[] {
  if ((url === undefined) === (service === undefined)) {
    return [required(path, 'exactly one of url or service is required')];
  }
  return url === undefined ? validateService(service ?? {}, `${path}.service`) : validateUrl(url, `${path}.url`);
}

const form = '; desired format: https://host[/path]';

function validateUrl(url: string, path: string): FieldError[] {
  const parts = /^(?:([A-Za-z][A-Za-z0-9+.-]*):)?(?:\/\/([^/?#]*))?[^?#]*(?:\?([^#]*))?(?:#(.*))?/s.exec(url);
  const [, scheme = '', authority = '', query = '', fragment = ''] = parts ?? [];
  const at = authority.lastIndexOf('@');
  const host = authority.slice(at + 1);
  const errors: FieldError[] = [];
  if (scheme.toLowerCase() !== 'https') {
    errors.push(invalid(path, scheme.toLowerCase(), `'https' is the only allowed URL scheme${form}`));
  }
  if (host === '') errors.push(invalid(path, host, `host must be specified${form}`));
  if (at >= 0) errors.push(invalid(path, authority.slice(0, at), 'user information is not permitted in the URL'));
  if (fragment !== '') errors.push(invalid(path, fragment, 'fragments are not permitted in the URL'));
  if (query !== '') errors.push(invalid(path, query, 'query parameters are not permitted in the URL'));
  return errors;
}

/** Validates a Service. As in Kubernetes, a missing name is reported as a missing namespace, and the other way round. */
function validateService(service: Partial<admission.ServiceReference>, path: string): FieldError[] {
  const { name = '', namespace = '', port = defaultPort } = service;
  const urlPath = service.path;
  const errors: FieldError[] = [];
  if (namespace === '') errors.push(required(`${path}.name`));
  if (name === '') errors.push(required(`${path}.namespace`));
  const wrong = portNumber(port);
  if (wrong.length > 0) errors.push(invalid(`${path}.port`, port, `port is not valid: ${wrong.join(', ')}`));
  return [...errors, ...validateUrlPath(urlPath ?? '', `${path}.path`)];
}

function validateUrlPath(urlPath: string, path: string): FieldError[] {
  if (urlPath === '' || urlPath === '/') return [];
  if (urlPath === '//') return [invalid(path, urlPath, 'segment[0] may not be empty')];
  const errors = urlPath.startsWith('/') ? [] : [invalid(path, urlPath, "must start with a '/'")];
  const segments = urlPath.slice(1).replace(/\/$/, '').split('/');
  const problems = segments.flatMap((segment, i) =>
    segment === ''
      ? [`segment[${i}] may not be empty`]
      : dns1123Subdomain(segment).map((message) => `segment[${i}]: ${message}`),
  );
  return [...errors, ...problems.map((problem) => invalid(path, urlPath, problem))];
}

/** Validates the versions of the review object that a webhook accepts. `missing` says what an empty list lacks. */
export function validateReviewVersions(versions: readonly string[], path: string, missing: string): FieldError[] {
  if (versions.length === 0) return [required(path, missing)];
  const errors = versions.flatMap((version, i) =>
    versions.indexOf(version) < i
      ? [invalid(`${path}[${i}]`, version, 'duplicate version')]
      : nameErrors(dns1035Label, version, `${path}[${i}]`),
  );
  if (versions.some((version) => reviewVersions.includes(version))) return errors;
  return [...errors, invalid(path, versions, `must include at least one of ${reviewVersions.join(', ')}`)];
}

/** The versions of review objects that kube-apiserver can send. */
export const reviewVersions: readonly string[] = ['v1', 'v1beta1'];
