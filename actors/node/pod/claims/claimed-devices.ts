/** The ResourceClaims of a pod: their names, and which containers have their devices. */

import type * as resourcev1 from '../../../../protocol/api-types/resource-v1.ts';
import type { DeviceEdits, PreparedDevice } from '../../../../protocol/messages/device-plugin.ts';
import type { DeviceStatus, PodDevices } from '../../../../protocol/messages/pod-worker.ts';
import type { Container, Pod, StoredObject } from '../../../../protocol/objects.ts';

export type ResourceClaim = StoredObject<resourcev1.ResourceClaim>;

/** A claim of a pod. `name` is that of the ResourceClaim; undefined where none was needed. */
export interface PodClaim {
  /** The name in the pod's spec; empty for the claim that stands for extended resources. */
  readonly alias: string;
  readonly name: string | undefined;
  /** It was made for this pod alone, which must own it. */
  readonly isOwned: boolean;
}

/** Returns the claims of a pod, or why one of them is unknown (`resourceclaim.Name`). */
export function claimsOf({ metadata, spec, status }: Pod): readonly PodClaim[] | string {
  const claims: PodClaim[] = [];
  for (const claim of spec.resourceClaims ?? []) {
    const { resourceClaimName } = claim;
    const alias = claim.name;
    const made = status?.resourceClaimStatuses?.find(({ name }) => name === alias);
    if (resourceClaimName !== undefined) claims.push({ alias, name: resourceClaimName, isOwned: false });
    else if (made !== undefined) claims.push({ alias, name: made.resourceClaimName, isOwned: true });
    else return `pod "${metadata.namespace}/${metadata.name}": ResourceClaim not created yet`;
  }
  const name = status?.extendedResourceClaimStatus?.resourceClaimName;
  return name === undefined ? claims : [...claims, { alias: '', name, isOwned: false }];
}

/** Returns why a pod must not use a claim. */
export function claimRefusal(pod: Pod, { isOwned }: PodClaim, claim: ResourceClaim): string | undefined {
  const { name, namespace, uid } = pod.metadata;
  const { metadata, status } = claim;
  const isOwner = metadata.ownerReferences?.some((owner) => owner.controller === true && owner.uid === uid);
  if (isOwned && isOwner !== true) {
    const title = `ResourceClaim ${metadata.namespace}/${metadata.name}`;
    return `${title} was not created for Pod ${namespace}/${name} (Pod is not owner)`;
  }
  if (status?.reservedFor?.some((user) => user.uid === uid && user.resource === 'pods') !== true)
    return `pod ${name} (${uid}) is not allowed to use ResourceClaim ${metadata.name} (${metadata.uid})`;
  return status.allocation === undefined ? `ResourceClaim ${metadata.name}: not allocated` : undefined;
}

/** Returns the drivers whose devices a claim has. */
export function driversOf({ status }: ResourceClaim): string[] {
  return [...new Set((status?.allocation?.devices?.results ?? []).map(({ driver }) => driver))];
}

/** The devices that were prepared, by the name of the ResourceClaim. */
export type PreparedClaims = ReadonlyMap<string, readonly PreparedDevice[]>;

/** Part of a claim that a container uses: all of it, or the devices of one request. */
interface ClaimUse {
  readonly claim: string;
  readonly request: string | undefined;
  /** Its name in the container's status; undefined for extended resources, which are not listed there. */
  readonly title: string | undefined;
}

function usesOf(pod: Pod, container: Container): ClaimUse[] {
  const claims = claimsOf(pod);
  if (typeof claims === 'string') return [];
  const nameOf = (alias: string) => claims.find((claim) => claim.alias === alias)?.name;
  const used = (container.resources?.claims ?? []).flatMap(({ name, request }): ClaimUse[] => {
    const claim = nameOf(name);
    const title = request ? `claim:${name}/${request}` : `claim:${name}`;
    return claim === undefined ? [] : [{ claim, request: request || undefined, title }];
  });
  const { resourceClaimName = '', requestMappings = [] } = pod.status?.extendedResourceClaimStatus ?? {};
  const mapped = requestMappings.filter(({ containerName }) => containerName === container.name);
  return [
    ...used,
    ...mapped.map(({ requestName }) => ({ claim: resourceClaimName, request: requestName, title: undefined })),
  ];
}

function devicesFor({ claim, request }: ClaimUse, prepared: PreparedClaims): readonly PreparedDevice[] {
  const isMeant = ({ requests }: PreparedDevice) =>
    request === undefined || requests.length === 0 || requests.some((one) => one.split('/', 1)[0] === request);
  return (prepared.get(claim) ?? []).filter(isMeant);
}

/** Returns what a container sees of the devices that its pod claims; undefined if it has none. */
export function claimedEdits(pod: Pod, container: Container, prepared: PreparedClaims): DeviceEdits | undefined {
  const devices = usesOf(pod, container).flatMap((use) => devicesFor(use, prepared));
  if (devices.length === 0) return undefined;
  const merged = (field: keyof DeviceEdits) => Object.assign({}, ...devices.map(({ edits }) => edits[field]));
  return { env: merged('env'), files: merged('files') };
}

/** Returns what a container's status says of its claims. No driver reports the health of single devices there yet. */
function claimStatuses(pod: Pod, container: Container, prepared: PreparedClaims): DeviceStatus[] {
  return usesOf(pod, container).flatMap((use): DeviceStatus[] => {
    const ids = new Set(devicesFor(use, prepared).map(({ id }) => id));
    if (use.title === undefined || ids.size === 0) return [];
    return [{ name: use.title, resources: [...ids].map((id) => ({ resourceID: id, health: 'Unknown' })) }];
  });
}

/** Returns what the statuses of a pod's containers say of their devices: those of plugins, and those of claims. */
export function deviceStatuses(
  pod: Pod,
  plugins: PodDevices['body'] = {},
  prepared: PreparedClaims = new Map(),
): Map<string, DeviceStatus[]> {
  const statuses = pod.spec.containers.map((container): [string, DeviceStatus[]] => [
    container.name,
    [...(plugins[container.name]?.status ?? []), ...claimStatuses(pod, container, prepared)],
  ]);
  return new Map(statuses);
}
