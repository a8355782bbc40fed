/** The permissions that the parts of a ResourceClaim's status need (pkg/registry/resource). */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import { deepEqual } from '../../../../protocol/deep-equal.ts';
import type { ResourceAttributes } from '../../../../protocol/kubernetes/authorization/attributes.ts';
import { forbiddenStatus } from '../../../../protocol/kubernetes/authorization/forbidden.ts';
import { type FieldError, forbidden } from '../../../../protocol/kubernetes/field-errors.ts';
import { failure } from '../../../../protocol/kubernetes/status.ts';
import type { UserInfo } from '../../../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../../../protocol/objects.ts';
import type { ApiServerState } from '../state.ts';
import { authorize } from './authorize.ts';

type Claim = KubernetesObject & { readonly status?: resourcev1.ResourceClaimStatus };

/** Refuses an allocation by a user who may not bind claims, and the status of devices from one who is not their driver. */
export function claimStatusRefusal(
  state: Pick<ApiServerState, 'caches'>,
  { user, verb }: Pick<ResourceAttributes, 'user' | 'verb'>,
  claim: Claim,
  old: Claim,
): Status | undefined {
  const now = claim.status ?? {};
  const before = old.status ?? {};
  const errors: FieldError[] = [];
  /** One of the verbs is enough. */
  const require = (
    path: string,
    need: string,
    verbs: string[],
    target: Pick<ResourceAttributes, 'subresource' | 'namespace' | 'name'>,
  ) => {
    const asked = verbs.map((one) => ({
      user,
      verb: one,
      group: 'resource.k8s.io',
      resource: 'resourceclaims',
      ...target,
    }));
    if (asked[0] === undefined || asked.some((one) => authorize(state, one).decision === 'allow')) return;
    errors.push(forbidden(path, `changing ${need} permission: ${forbiddenStatus(asked[0], '').message}`));
  };
  if (!deepEqual(now.allocation, before.allocation) || !deepEqual(now.reservedFor ?? [], before.reservedFor ?? [])) {
    const need = `status.allocation or status.reservedFor requires resource="resourceclaims/binding", verb="${verb}"`;
    require('status.allocation', need, [verb], { subresource: 'binding', namespace: '', name: '' });
  }
  const { name, namespace = '' } = claim.metadata;
  const verbs = [...(isOnNodeOf(user, now) ? [`associated-node:${verb}`] : []), `arbitrary-node:${verb}`];
  const drivers = now.allocation
    ? [...(now.devices ?? []), ...(before.devices ?? [])].map(({ driver = '' }) => driver)
    : [];
  for (const driver of new Set(drivers.sort())) {
    const [own, earlier] = [now, before].map(({ devices = [] }) => devices.filter((one) => one.driver === driver));
    const need = `status.devices requires resource="resourceclaims/driver", verb="[${verbs.join(' ')}]"`;
    if (!deepEqual(own, earlier))
      require('status.devices', need, verbs, { subresource: 'driver', namespace, name: driver });
  }
  return errors.length === 0 ? undefined : failure.invalid('ResourceClaim.resource.k8s.io', name, errors);
}

/** Returns whether a user is the service account of a pod on the one node that a claim is allocated to. */
function isOnNodeOf({ name, extra }: UserInfo, { allocation }: resourcev1.ResourceClaimStatus): boolean {
  const values = extra?.['authentication.kubernetes.io/node-name'];
  const terms = [{ matchFields: [{ key: 'metadata.name', operator: 'In', values }] }];
  const isAccount = name.startsWith('system:serviceaccount:') && values?.length === 1;
  return isAccount && deepEqual(allocation?.nodeSelector?.nodeSelectorTerms, terms);
}
