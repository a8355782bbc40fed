/** Tells which messages write to the API, and describes them. */

/** Returns whether messages of a type write to the API. */
export function isWrite(type: string): boolean {
  return /^object\.(create|replace|patch|delete|delete-collection)$/.test(type);
}

/** What a request that writes says of its object. */
export interface WriteBody {
  readonly resource: string;
  readonly namespace?: string;
  readonly name?: string;
  readonly subresource?: string;
  readonly patchType?: string;
  readonly patch?: { readonly spec?: { readonly unschedulable?: unknown } };
  readonly object?: { readonly metadata?: { readonly name?: string } };
}

/** Describes a write as kubectl's user thinks of it: `patch deployments/web`. */
export function describeWrite(
  type: string,
  { resource, name, subresource, patchType, patch, object }: WriteBody,
): string {
  if (resource === 'nodes' && patch?.spec?.unschedulable === true) return `cordon nodes/${name}`;
  const special =
    { eviction: 'evict', scale: 'scale' }[subresource ?? ''] ?? (patchType === 'apply' ? 'apply' : undefined);
  const target = name ?? object?.metadata?.name;
  return `${special ?? type.slice('object.'.length)} ${resource.split('.')[0]}${target === undefined ? '' : `/${target}`}`;
}
