/** Additional permissions that external users need to write certain objects. */

import { rbacResources } from '../../../../protocol/kubernetes/authorization/roles.ts';
import { systemMasters } from '../../../../protocol/kubernetes/authorization/users.ts';
import {
  type CertificateSigningRequest,
  certificateRequestResource,
  subjectOfRequest,
  withRequestingUser,
} from '../../../../protocol/kubernetes/kinds/certificates/certificate-signing-request.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { UserInfo } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../../../protocol/objects.ts';
import { nodeRestriction } from '../admission/node-restriction.ts';
import type { InFlightRequest } from '../request/in-flight-request.ts';
import type { ApiServerState } from '../state.ts';
import { authorize } from './authorize.ts';
import { claimStatusRefusal } from './claim-status.ts';
import { bindingRefusal, roleRefusal } from './escalation.ts';

type CacheState = Pick<ApiServerState, 'caches'>;

/**
 * Returns the refusal of a user's write. `old` is undefined for a creation. Components of the cluster are not checked.
 */
export function writeRefusal(
  state: CacheState,
  request: InFlightRequest,
  object: KubernetesObject,
  old: KubernetesObject | undefined,
): Status | undefined {
  if (request.asker === undefined) return undefined;
  const { user } = request.asker;
  const restriction = nodeRestriction(state, request, object, old);
  if (restriction !== undefined) return restriction;
  switch (request.resource) {
    case rbacResources.roles:
    case rbacResources.clusterRoles:
      return roleRefusal(state, user, object, old, old === undefined ? '' : request.name);
    case rbacResources.roleBindings:
    case rbacResources.clusterRoleBindings:
      return bindingRefusal(state, user, object, old);
    case certificateRequestResource:
      return signerRefusal(state, user, request, object as CertificateSigningRequest, old);
    case 'resourceclaims.resource.k8s.io': {
      const verb = request.question.type === 'object.patch' ? 'patch' : 'update';
      return old && claimStatusRefusal(state, { user, verb }, object, old);
    }
    default:
      return undefined;
  }
}

/** Adds the requesting user to a new object, if its kind records that. */
export function withRequester(request: InFlightRequest, object: KubernetesObject): KubernetesObject {
  if (request.asker === undefined || request.resource !== certificateRequestResource) return object;
  return withRequestingUser(object as CertificateSigningRequest, request.asker.user);
}

/** The admission plugins CertificateSubjectRestriction, CertificateApproval and CertificateSigning. */
function signerRefusal(
  state: CacheState,
  user: UserInfo,
  { subresource }: InFlightRequest,
  request: CertificateSigningRequest,
  old: KubernetesObject | undefined,
): Status | undefined {
  const { name = '' } = request.metadata;
  if (old === undefined) {
    return requestsMastersGroup(request)
      ? failure.forbidden(
          certificateRequestResource,
          name,
          `use of ${clientSigner} signer with ${systemMasters} group is not allowed`,
        )
      : undefined;
  }
  const before = old as CertificateSigningRequest;
  const signer = before.spec.signerName;
  const isSigned = (request.status?.certificate ?? '') !== (before.status?.certificate ?? '');
  if (subresource === 'approval' && !mayUse(state, user, 'approve', signer)) {
    return failure.forbidden(
      certificateRequestResource,
      name,
      `user not permitted to approve requests with signerName "${signer}"`,
    );
  }
  if (
    subresource === 'status' &&
    (isSigned || isFailed(request) !== isFailed(before)) &&
    !mayUse(state, user, 'sign', signer)
  ) {
    return failure.forbidden(
      certificateRequestResource,
      name,
      `user not permitted to sign requests with signerName "${signer}"`,
    );
  }
  return undefined;
}

const clientSigner = 'kubernetes.io/kube-apiserver-client';
/** The number of the X.509 attribute with the groups. */
const organization = 10;

/** The request is not validated yet, so that it may have no spec. */
function requestsMastersGroup({ spec }: Partial<CertificateSigningRequest>): boolean {
  return (
    spec?.signerName === clientSigner &&
    subjectOfRequest(spec.request)?.get(organization)?.includes(systemMasters) === true
  );
}

function isFailed({ status }: CertificateSigningRequest): boolean {
  return status?.conditions?.some(({ type }) => type === 'Failed') === true;
}

/** Returns whether a user has the verb for a signer, or for all signers of its domain: `kubernetes.io/*`. */
function mayUse(state: CacheState, user: UserInfo, verb: string, signer: string): boolean {
  const wildcard = `${signer.slice(0, signer.indexOf('/'))}/*`;
  const signers = { user, verb, group: 'certificates.k8s.io', resource: 'signers', subresource: '', namespace: '' };
  return [signer, wildcard].some((name) => authorize(state, { ...signers, name }).decision === 'allow');
}

/** Returns the refusal of a replace or patch that would create the object, if the user may not create it. */
export function creationRefusal(
  state: CacheState,
  { asker, kind, resource, namespace, name }: InFlightRequest,
): Status | undefined {
  if (asker === undefined) return undefined;
  const { group } = kind;
  const plural = kind.resource;
  const creation = { verb: 'create', group, resource: plural, subresource: '', namespace, name };
  const { decision, reason } = authorize(state, { user: asker.user, ...creation });
  return decision === 'allow' ? undefined : failure.forbidden(resource, name, reason);
}
