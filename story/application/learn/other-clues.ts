/** The calls that Compose files and telemetry show. */

import { withoutVersion } from '../../../protocol/image-reference.ts';
import { joinNames } from '../../../protocol/text/lists.ts';
import { addressesIn } from '../../assumptions/named-hosts.ts';
import type { Clue } from './clue.ts';
import { protocolOf } from './manifest-clues.ts';
import type { ApplicationIndex, IndexedService, IndexedWorkload } from './parts.ts';
import type { Roles } from './roles.ts';
import type { ComposeService, MeasuredCall } from './sources.ts';
import { isNotCalled, isTelemetrySetting, storeNamed, wordsOf } from './vocabulary.ts';

/** Returns the workloads that a Compose service stands for. */
export function matchCompose(
  { names, image = '' }: ComposeService,
  parts: ApplicationIndex,
): ReturnType<ApplicationIndex['match']> {
  // Several services may run the image of a store, of which the cluster has only one.
  const isOwn = !storeNamed(wordsOf(withoutVersion(image)));
  return [...names, ...(isOwn ? [withoutVersion(image)] : [])].map((name) => parts.match({ name })).find(Boolean);
}

/** Returns the calls of `depends_on` and `links`, and of the addresses in variables. `known` are those of the manifests. */
export function composeClues(
  services: readonly ComposeService[],
  parts: ApplicationIndex,
  known: readonly Clue[],
  notes: string[],
): Clue[] {
  const addressed = known.filter(({ need }) => need !== 'telemetry');
  const givers = new Set(addressed.flatMap(({ to }) => to.parts));
  const takers = new Set(addressed.map(({ from }) => from));
  // `depends_on` also just orders starts. That is likely if both ends work with addresses, and this one is not given.
  const isOnlyOrder = (from: IndexedWorkload, to: IndexedService) =>
    takers.has(from) && to.parts.some((part) => givers.has(part));
  const matches = new Map(services.map((service) => [service, matchCompose(service, parts)]));
  const byName = new Map(
    [...matches].flatMap(([{ names }, match]) => (match ? names.map((name) => [name, match] as const) : [])),
  );
  const unmatched = new Set(services.flatMap(({ names: [name = ''] }) => (byName.has(name) ? [] : name)));
  if (unmatched.size > 0) notes.push(`These Compose services match no workload: ${joinNames([...unmatched])}.`);
  return services.flatMap(({ names: [name = ''], dependencies, optional, variables, position }) => {
    const addresses = Object.entries(variables).flatMap(([variable, text]) => {
      const words = wordsOf(variable);
      const need = isTelemetrySetting(words) ? ('telemetry' as const) : undefined;
      return (isNotCalled(words) ? [] : addressesIn(`${variable}=${text}`)).map((address) => ({
        host: address.host,
        seen: { rule: `environment ${variable}`, port: address.port, protocol: protocolOf(address), need },
      }));
    });
    const all = [...addresses, ...dependencies.map((host) => ({ host, seen: { rule: 'depends_on' } }))];
    return all.flatMap(({ host, seen }) => {
      const to = byName.get(host)?.service;
      if (to === undefined) return [];
      const isOptional = optional.some((one) => byName.get(one)?.service === to);
      return (byName.get(name)?.parts ?? [])
        .filter((from) => !to.parts.includes(from) && !(seen.rule === 'depends_on' && isOnlyOrder(from, to)))
        .map(
          (from): Clue => ({
            from,
            to,
            source: 'compose',
            locate: () => position,
            ...seen,
            ...(isOptional && { need: 'optional' }),
          }),
        );
    });
  });
}

/** What telemetry shows. */
export interface Measurements {
  readonly clues: Clue[];
  /** The calls that come from outside the application. */
  readonly visits: { readonly to: IndexedService; readonly call: MeasuredCall }[];
  /** The workloads that get messages from a broker. */
  readonly consumers: Set<IndexedWorkload>;
}

/** What tools call a client that they know nothing about, and the proxies through which visitors come. */
const outside = /^(|user|unknown)$|ingress|gateway|^traefik/;

/** Matches the names in telemetry with workloads. `known` are the clues from elsewhere. */
export function measure(
  calls: readonly MeasuredCall[],
  parts: ApplicationIndex,
  roles: Roles,
  known: readonly Clue[],
  notes: string[],
): Measurements {
  const found: Measurements = { clues: [], visits: [], consumers: new Set() };
  const unmatched = new Set<string>();
  const byCaller = Map.groupBy(known, ({ from }) => from);
  for (const call of calls) {
    const { from, to, connection, protocol, rate, format, file } = call;
    const caller = parts.match(from);
    const callee = parts.match(to);
    if (caller === undefined && !outside.test(from.name)) unmatched.add(from.name);
    if (
      connection === 'messaging' &&
      callee !== undefined &&
      roles.get(callee.parts[0] as IndexedWorkload)?.role !== 'store'
    ) {
      for (const part of callee.parts) found.consumers.add(part);
      continue;
    }
    // Traces name a database by its product or its own name, which may be that of its client, too.
    const isStore = (service: IndexedService | undefined) =>
      roles.get(service?.parts[0] as IndexedWorkload)?.role === 'store';
    const used = (byCaller.get(caller?.parts[0] as IndexedWorkload) ?? []).map((clue) => clue.to).filter(isStore);
    const product = storeNamed(wordsOf(to.name));
    const isOfProduct = (service: IndexedService) =>
      product && roles.get(service.parts[0] as IndexedWorkload)?.product === product;
    const candidates = [used.filter(isOfProduct), parts.mainServices.filter(isOfProduct), product ? [] : used];
    const store = candidates.map((some) => [...new Set(some)]).find((some) => some.length === 1)?.[0];
    const isNamed = callee !== undefined && (connection !== 'database' || isStore(callee.service));
    const service = isNamed ? callee.service : product || connection === 'database' ? store : undefined;
    if (service === undefined) {
      if (!isNamed && !/^(unknown|PassthroughCluster|BlackHoleCluster|)$/.test(to.name)) unmatched.add(to.name);
      continue;
    }
    if (caller === undefined) found.visits.push({ to: service, call });
    const callers = (caller?.parts ?? []).filter((part) => !service.parts.includes(part));
    const seen = { source: 'telemetry', rule: format, locate: () => ({ file }) } as const;
    for (const part of callers)
      found.clues.push({ from: part, to: service, protocol, rate: rate && rate / callers.length, ...seen });
  }
  if (unmatched.size > 0) notes.push(`These names in the telemetry match no workload: ${joinNames([...unmatched])}.`);
  // Several names may stand for one Service, such as the versions of a workload.
  const sums = Map.groupBy(
    found.clues,
    ({ from, to, rule, locate }) => `${from.name} ${to.name} ${rule} ${locate?.().file}`,
  );
  const clues = [...sums.values()].map((some) => ({ ...(some[0] as Clue), rate: sumOf(some) }));
  return { ...found, clues };
}

/** Returns the sum of rates; undefined if none is known. */
export function sumOf(calls: readonly { readonly rate?: number | undefined }[]): number | undefined {
  return calls.reduce((sum, { rate = 0 }) => sum + rate, 0) || undefined;
}
