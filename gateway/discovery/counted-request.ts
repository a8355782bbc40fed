/** The metric labels of a request, as apiserver's `endpoints/metrics` cleans them. */

import { groupResource, type ResourceKind } from '../../protocol/kubernetes/resources.ts';
import { isConnection, subresourcesOf } from '../../protocol/kubernetes/served-verbs.ts';
import type { RequestInfo, ResourceRequest } from '../../protocol/rest/request-attributes.ts';
import type { CountedRequest } from './request-metrics.ts';

const verbs: ReadonlyMap<string, string> = new Map([
  ['get', 'GET'],
  ['list', 'LIST'],
  ['watch', 'WATCH'],
  ['create', 'POST'],
  ['update', 'PUT'],
  ['patch', 'PATCH'],
  ['delete', 'DELETE'],
  ['deletecollection', 'DELETECOLLECTION'],
]);
const methods: ReadonlySet<string> = new Set(['GET', 'POST', 'PUT', 'PATCH', 'DELETE']);

/**
 * Returns the labels of a request that was answered with `code`. `kind` is the kind that its path names, if any.
 *
 * Only served names become labels. Otherwise clients could create any number of them.
 */
export function metricLabelsOf(
  info: RequestInfo,
  kind: ResourceKind | undefined,
  contentType: string | undefined,
  code: number,
): CountedRequest {
  if (info.isResource && kind !== undefined) return ofResource(info, kind, contentType, code);
  const verb = methods.has(info.method) ? info.method : 'other';
  return { verb, group: '', version: '', resource: '', subresource: '', scope: '', isDryRun: false, code };
}

function ofResource(
  info: ResourceRequest,
  kind: ResourceKind,
  contentType: string | undefined,
  code: number,
): CountedRequest {
  const { group, version, resource } = kind;
  const isKnown = subresourcesOf(kind).some(({ name }) => name === info.subresource);
  const isApply = info.verb === 'patch' && contentType?.startsWith('application/apply-patch') === true;
  const verb = isApply ? 'APPLY' : (verbs.get(info.verb) ?? 'other');
  return {
    verb: isConnection(groupResource(kind), info.subresource) ? 'CONNECT' : verb,
    group,
    version,
    resource,
    subresource: isKnown ? info.subresource : '',
    scope: scopeOf(info),
    isDryRun: info.query.has('dryRun'),
    code,
  };
}

function scopeOf({ name, verb, namespace }: ResourceRequest): string {
  if (name !== '' || verb === 'create') return 'resource';
  return namespace === '' ? 'cluster' : 'namespace';
}
