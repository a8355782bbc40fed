/** Finds what a change can name in a recorded run: its nodes, namespaces and custom kinds. */

import { isKubeletKind } from '../../protocol/hollow-nodes.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { RecordedRun } from '../rerun/recorded-run.ts';

/**
 * Returns the names of the nodes at the beginning, and of those that joined before a time, in ms since the beginning.
 */
export function nodeNames({ header, entries }: Pick<RecordedRun, 'header' | 'entries'>, beforeMs: number): string[] {
  const names = (header.part?.nodes ?? header.cluster.nodes).map(({ name }) => name);
  for (const entry of entries) {
    if (entry.atUs > beforeMs * 1000) break;
    if (!('deed' in entry) || !('do' in entry.deed) || entry.deed.do !== 'spawn') continue;
    const [, kind, input] = entry.deed.args;
    if (isKubeletKind(kind)) names.push((input as { readonly node: { readonly name: string } }).node.name);
  }
  return names;
}

/** Returns the Namespaces and CustomResourceDefinitions that users have written before a time. */
export function definedObjects({ entries }: Pick<RecordedRun, 'entries'>, beforeMs: number): KubernetesObject[] {
  return entries.flatMap((entry) => {
    if (entry.atUs > beforeMs * 1000 || !('deed' in entry) || 'do' in entry.deed) return [];
    const { object, patch } = (entry.deed.args[2] ?? {}) as Partial<Record<'object' | 'patch', KubernetesObject>>;
    const written = object ?? patch;
    return written?.kind === 'Namespace' || written?.kind === 'CustomResourceDefinition' ? [written] : [];
  });
}
