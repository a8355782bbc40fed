/** Finds the hosts and paths that a change stops serving, although the workloads behind them stay. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { fieldsOf } from '../../protocol/kubernetes/tables/fields.ts';
import { addressesOf, describeAddress, type ServedAddress } from './addresses.ts';
import type { ChangedTarget } from './changed-target.ts';
import { roleOf } from './kind-roles.ts';
import type { RenderedObject } from './object-diff.ts';
import { mayBeSame, type ObjectIndex, type ObjectReference, referenceTo, writtenNamespaceOf } from './object-index.ts';

/** Returns the addresses of an object's former version that nothing serves any more, and whose workloads stay. */
export function findLostAddresses(before: RenderedObject, target: ChangedTarget): ServedAddress[] {
  const addresses = addressesOf(before);
  const ofHost = Map.groupBy(addresses, ({ host }) => host);
  return addresses.filter((address) => {
    // A rule that only redirects goes with the rest of its host.
    const rules = address.services.length > 0 ? [address] : (ofHost.get(address.host) ?? []);
    const services = rules.flatMap((one) => one.services);
    const hasWorkload = services.length === 0 || services.some((service) => staysBehind(service, target));
    return hasWorkload && !isStillServed(address, target);
  });
}

/** Returns the workloads that a Service selects. */
export function workloadsBehind(service: RenderedObject, { objects }: ObjectIndex): RenderedObject[] {
  const selector = Object.entries(fieldsOf(valueAt(service.object, 'spec.selector')));
  const isSelected = ({ object }: RenderedObject) => {
    const labels = fieldsOf(
      valueAt(object, object.kind === 'Pod' ? 'metadata.labels' : 'spec.template.metadata.labels'),
    );
    return selector.length > 0 && selector.every(([key, value]) => labels[key] === value);
  };
  return objects.filter(
    (one) =>
      isSelected(one) &&
      roleOf(one.object) === 'workload' &&
      mayBeSame(writtenNamespaceOf(one), writtenNamespaceOf(service)),
  );
}

/** Returns false only if the change is known to delete all that a Service leads to. */
function staysBehind(reference: ObjectReference, { before, after }: ChangedTarget): boolean {
  const service = before.find(reference);
  if (service === undefined) return true;
  const workloads = workloadsBehind(service, before);
  const remaining = after.find(reference);
  if (workloads.length === 0) return remaining !== undefined;
  return (
    workloads.some((one) => after.find(referenceTo(one))) || workloadsBehind(remaining ?? service, after).length > 0
  );
}

const addressesByHost = new WeakMap<ObjectIndex, Map<string, ServedAddress[]>>();

/** Returns the addresses among some objects that take requests for a host. An address for any host is taken by all. */
function candidatesIn(index: ObjectIndex, host: string): ServedAddress[] {
  const byHost = addressesByHost.getOrInsertComputed(index, () =>
    Map.groupBy(index.objects.flatMap(addressesOf), (one) => one.host),
  );
  if (host === '*') return [...byHost.values()].flat().filter(({ owner }) => owner.object.kind !== 'Service');
  const hosts = host.includes('/') || host === 'nodes' ? [host] : [host, host.replace(/^[^.]*/, '*'), '*'];
  return hosts.flatMap((one) => byHost.get(one) ?? []);
}

function isStillServed(address: ServedAddress, target: ChangedTarget): boolean {
  const { host, path, services } = address;
  const isSame = (next: ServedAddress) => next.host === host && next.path === path && host !== '*';
  const isWider = (next: ServedAddress) =>
    next.isExact ? address.isExact && next.path === path : `${path}/`.startsWith(`${next.path}/`);
  const takesOver = (next: ServedAddress) =>
    isWider(next) && (isSame(next) || services.length === 0 || leadsToSame(address, next, target));
  if (candidatesIn(target.after, host).some(takesOver)) return true;
  // A target that has such a Service itself is a copy for another cluster.
  return target.others.some(
    ({ objects, added }) =>
      candidatesIn(added, host).some(takesOver) ||
      (!services.some((one) => objects.find(one)) &&
        candidatesIn(objects, host).some((next) => isWider(next) && leadsToSame(address, next, target))),
  );
}

/** Returns whether two addresses have a Service or a workload in common. */
function leadsToSame(former: ServedAddress, next: ServedAddress, { before, after }: ChangedTarget): boolean {
  const endsOf = ({ services }: ServedAddress, index: ObjectIndex) =>
    services.flatMap((reference) => {
      const service = index.find(reference);
      return [reference, ...(service ? workloadsBehind(service, index).map(referenceTo) : [])];
    });
  const ends = endsOf(former, before);
  return endsOf(next, after).some((end) =>
    ends.some((one) => one.kind === end.kind && one.name === end.name && mayBeSame(one.namespace, end.namespace)),
  );
}

/** Returns the words for some lost addresses. Where an exact match remains, only the paths below it are lost. */
export function describeLost(lost: readonly ServedAddress[], target: ChangedTarget): string[] {
  const words = lost.map((address) => {
    const keepsPath = isStillServed({ ...address, isExact: true }, target);
    return keepsPath ? `anything below ${describeAddress(address)}` : describeAddress(address);
  });
  return [...new Set(words)];
}
