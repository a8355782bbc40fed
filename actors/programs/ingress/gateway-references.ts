/** The references of routes to backends and of listeners to certificates: whether they are permitted, and lead anywhere. */

import { decodeBase64Text } from '../../../protocol/kubernetes/base64.ts';
import type { KubernetesObject, Secret } from '../../../protocol/objects.ts';
import {
  type Gateway,
  type GatewayProblem,
  type GatewayReference,
  type GatewayRoute,
  gatewayGroup,
  type ReferenceGrant,
  referencedKeyOf,
  referencedResources,
} from './gateway-api.ts';
import { type IngressState, objectsOf } from './ingress-state.ts';

/** Returns why a backend of a route gets no requests. */
export function findBackendProblem(
  ingress: IngressState,
  route: GatewayRoute,
  backend: GatewayReference,
): GatewayProblem | undefined {
  const { group = '', kind = 'Service', port } = backend;
  const key = referencedKeyOf(route, backend);
  const refusal = findMissingGrant(ingress, route, { ...backend, group, kind });
  if (refusal !== undefined) return refusal;
  if (!isCore(group) || kind !== 'Service')
    return { reason: 'InvalidKind', message: `${kind} ${key} is not a Service of the core group` };
  const service = ingress.services.objects.get(key);
  if (service === undefined) return { reason: 'BackendNotFound', message: `Service ${key} does not exist` };
  if (service.spec.ports?.some((one) => one.port === port)) return undefined;
  return { reason: 'BackendNotFound', message: `Service ${key} has no port ${port ?? 0}` };
}

/** Returns why a listener cannot use a certificate. */
export function findCertificateProblem(
  ingress: IngressState,
  gateway: Gateway,
  certificate: GatewayReference,
): GatewayProblem | undefined {
  const { group = '', kind = 'Secret' } = certificate;
  const key = referencedKeyOf(gateway, certificate);
  const invalid = (why: string) => ({ reason: 'InvalidCertificateRef', message: `${kind} ${key} ${why}` });
  const refusal = findMissingGrant(ingress, gateway, { ...certificate, group, kind });
  if (refusal !== undefined) return refusal;
  if (!isCore(group) || kind !== 'Secret') return invalid('is not a Secret of the core group');
  const secret = objectsOf(ingress, referencedResources.secrets).get(key) as Secret | undefined;
  if (secret === undefined) return invalid('does not exist');
  // Traefik only checks that both are there (`getCertificateBlocks`).
  const isUsable = (text = '') =>
    ingress.known.className === 'traefik' ? text !== '' : decodeBase64Text(text).includes('-----BEGIN ');
  const lacking = ['tls.crt', 'tls.key'].find((name) => !isUsable(secret.data?.[name]));
  return lacking === undefined ? undefined : invalid(`has no valid ${lacking}`);
}

function isCore(group: string): boolean {
  return group === '' || group === 'core';
}

/** A reference into another namespace needs a ReferenceGrant there. */
function findMissingGrant(
  ingress: IngressState,
  holder: KubernetesObject,
  target: GatewayReference & { readonly group: string },
): GatewayProblem | undefined {
  const { namespace } = holder.metadata;
  if (!target.namespace || target.namespace === namespace) return undefined;
  const isSameGroup = (group = '') => group === target.group || (isCore(group) && isCore(target.group));
  const permits = ({ metadata, spec }: ReferenceGrant) =>
    metadata.namespace === target.namespace &&
    spec?.from?.some(
      (from) => from.group === gatewayGroup && from.kind === holder.kind && from.namespace === namespace,
    ) &&
    spec.to?.some(
      ({ group, kind, name }) => isSameGroup(group) && kind === target.kind && (!name || name === target.name),
    );
  for (const grant of objectsOf(ingress, referencedResources.grants).values()) if (permits(grant)) return undefined;
  const message = `no ReferenceGrant permits the use of ${target.kind} ${referencedKeyOf(holder, target)}`;
  return { reason: 'RefNotPermitted', message };
}
