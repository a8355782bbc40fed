/** Finds the calls between Services that are not described: no simulated program makes a call unless it is told to. */

import { describingRepository } from '../../actors/programs/mirrors.ts';
import { targetOf } from '../../actors/programs/workload/dependency.ts';
import type { Omission } from '../../protocol/assumptions.ts';
import { matchesLabels, selectorFromLabels } from '../../protocol/kubernetes/selectors/label-selectors.ts';
import type { Service } from '../../protocol/objects.ts';
import { runsExecutables, runsShell } from './guessed-programs.ts';
import type { Inventory } from './inventory.ts';
import { Configuration } from './named-hosts.ts';
import { runsOnlyTools } from './script-commands.ts';
import type { ServiceIndex } from './service-index.ts';

const databaseImage = /\/(redis|valkey|postgres|mysql|mariadb|mongo|memcached)$/;

/**
 * Returns the Services that are named and not called, and those that nothing calls. `visited` are the hosts of traffic, and
 * the names and addresses that programs have called.
 */
export function findUndescribedCalls(
  inventory: Inventory,
  services: ServiceIndex,
  visited: readonly string[],
): Omission[] {
  const configuration = new Configuration(inventory);
  const reached = new Set([...visited.map((host) => services.resolve(host)), ...routedServices(inventory, services)]);
  const addresses = new Set(visited);
  for (const service of services.all) if (addresses.has(service.spec.clusterIP ?? '')) reached.add(service);
  const omissions: Omission[] = [];
  const callers = new Set<string>();
  for (const candidate of inventory.containers) {
    const { owner, pod, program } = candidate;
    const { namespace, labels } = pod.metadata;
    const { command, args = [] } = candidate.container;
    const variables = configuration.variablesOf(candidate);
    const called = (program.dependencies ?? []).flatMap((call) =>
      [targetOf(call, variables).host, call.host ?? ''].map((host) => services.resolve(host, namespace)),
    );
    for (const service of called) reached.add(service);
    // A shell or a user's program makes the calls that its code has, and a proxy those of its routes.
    const isSimulated =
      runsShell(candidate) ||
      runsExecutables(candidate) ||
      (command !== undefined && runsOnlyTools([...command, ...args], (key) => configuration.fileOf(candidate, key))) ||
      (program.ingressController ?? program.meshProxy ?? program.forward ?? program.program ?? program.clients);
    if (!isSimulated && !candidate.isTask && program.dependencies === undefined) callers.add(owner);
    const isDatabase = databaseImage.test(describingRepository(candidate.container.image ?? ''));
    for (const { host, source, place } of configuration.hostsOf(candidate)) {
      // Its chart often has one ConfigMap for it and for the proxy in front of it.
      if (isDatabase && place === 'file' && !/\.(conf|cnf)$/.test(source)) continue;
      const service = services.resolve(host, namespace);
      if (service?.spec.selector === undefined || called.includes(service)) continue;
      const isOwn =
        service.metadata.namespace === namespace && matchesLabels(selectorFromLabels(service.spec.selector), labels);
      if (isOwn) continue;
      reached.add(service);
      if (isSimulated || candidate.isTask) continue;
      const { name } = service.metadata;
      const text = `${pod.metadata.name} refers to the Service ${name} (${source}), but no call to it is described`;
      omissions.push({ name: 'calls', subject: name, owner, text });
    }
  }
  return [...omissions, ...findUncalled(services, reached, callers)];
}

/** Finds the Services that only other workloads can use, and that none is known to call. */
function findUncalled(
  services: ServiceIndex,
  reached: ReadonlySet<Service | undefined>,
  callers: ReadonlySet<string>,
): Omission[] {
  const ownersOf = (service: Service) => new Set(services.containersBehind(service).map(({ owner }) => owner));
  const isReached = (service: Service) => reached.has(service) || service.spec.type !== 'ClusterIP';
  // A workload often has further Services, for its metrics or its peers.
  const used = new Set(services.all.filter(isReached).flatMap((service) => [...ownersOf(service)]));
  return services.all.flatMap((service): Omission[] => {
    const owners = [...ownersOf(service)];
    if (owners.length === 0 || owners.some((owner) => used.has(owner))) return [];
    const hasOtherCaller = callers.size > owners.filter((owner) => callers.has(owner)).length;
    return hasOtherCaller ? [{ name: 'uncalled-services', subject: service.metadata.name }] : [];
  });
}

/** The fields in which Ingresses, HTTPRoutes, webhooks and aggregated APIs name a Service. */
const serviceFields = ['service', 'backendRefs'];

function routedServices({ entries }: Inventory, services: ServiceIndex): (Service | undefined)[] {
  const find = (value: unknown, namespace: string | undefined, isReference: boolean): (Service | undefined)[] => {
    if (typeof value !== 'object' || value === null) return [];
    const reference = value as { name?: unknown; namespace?: string };
    if (isReference && typeof reference.name === 'string')
      return [services.resolve(reference.name, reference.namespace ?? namespace)];
    return Object.entries(value).flatMap(([field, inner]) =>
      find(inner, namespace, serviceFields.includes(field) || (isReference && Array.isArray(value))),
    );
  };
  return entries
    .filter(({ resource }) => /^(ingresses|httproutes|apiservices|\w+webhookconfigurations)\./.test(resource))
    .flatMap(({ object }) => find(object, object.metadata.namespace, false));
}
