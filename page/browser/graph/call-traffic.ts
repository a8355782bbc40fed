/** The calls of a run as links between Services, and what each carries at a moment. */

import type { RequestCount } from '../../snapshot/cluster-change.ts';
import { partsOf, type SeenCall, visitors } from '../../snapshot/service-calls.ts';
import type { Link } from './graph-layers.ts';

/** A link, with the callers whose requests it stands for. */
export interface CallLink extends Link {
  readonly callers: readonly string[];
}

/**
 * Returns the links of some calls. Pods that several Services select call in the name of those that are called
 * themselves, or else of the first.
 */
export function linksOf(calls: readonly SeenCall[]): CallLink[] {
  const called = new Set(calls.map(([, service]) => service));
  const links = new Map<string, Link & { callers: string[] }>();
  for (const [caller, to] of calls) {
    const parts = partsOf(caller);
    if (parts.includes(to)) continue;
    const used = parts.filter((part) => called.has(part));
    for (const from of used.length > 0 ? used : parts.slice(0, 1))
      links.getOrInsertComputed(`${from} ${to}`, () => ({ from, to, callers: [] })).callers.push(caller);
  }
  return [...links.values()];
}

/** Returns the part of the requests to a Service that has come over a link. Seconds without any are left out. */
export function countsOn(
  { to, callers }: CallLink,
  requests: ReadonlyMap<string, readonly RequestCount[]>,
): RequestCount[] {
  return (requests.get(to) ?? []).flatMap((count) => {
    const sum = (side: 0 | 1) => callers.reduce((all, caller) => all + (count.callers?.[caller]?.[side] ?? 0), 0);
    const answered = sum(0);
    const failed = sum(1);
    return answered + failed === 0 ? [] : { ...count, answered, failed };
  });
}

/** Returns the name of a node of the graph. The namespace is left out if it is the given one. */
export function nameOfNode(id: string, namespace = 'default'): string {
  if (id === visitors) return 'Clients';
  const key = id.replace(/^workload:/, '');
  return key.startsWith(`${namespace}/`) ? key.slice(namespace.length + 1) : key;
}
