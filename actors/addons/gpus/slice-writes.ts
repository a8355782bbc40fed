/** The decision which ResourceSlices of a pool have to be written, as the controller in client-go's DRA library does. */

import { deepEqual } from '../../../protocol/deep-equal.ts';
import type { ResourceSlice } from '../../../protocol/kubernetes/kinds/resource/resource-slice.ts';
import type { SliceContent } from './driver-kind.ts';

/** A slice that has to be created, replaced or deleted. */
export type SliceWrite =
  | { readonly do: 'create' | 'replace'; readonly slice: ResourceSlice }
  | { readonly do: 'delete'; readonly name: string };

/** What was written into a slice, and the version that the API gave it. The API may leave out some fields. */
export interface WrittenSlice {
  readonly version: string | undefined;
  readonly spec: unknown;
}

/** The pool of a driver on its node. */
export interface Pool {
  readonly driver: string;
  readonly node: string;
  readonly nodeUid: string;
  readonly slices: readonly SliceContent[];
}

/** The names of slices begin with their number in the pool, in hexadecimal digits. */
function prefixOf(index: number, count: number): string {
  const length = Math.max(2, (count - 1).toString(16).length);
  return `${index.toString(16).padStart(length, '0')}-`;
}

/** Returns what has to be written so that the API has a pool (`syncPool`). */
export function decideWrites(
  pool: Pool,
  existing: readonly ResourceSlice[],
  written: ReadonlyMap<string, WrittenSlice>,
): SliceWrite[] {
  const { driver, node, nodeUid, slices } = pool;
  const generation = Math.max(0, ...existing.map((slice) => slice.spec?.pool.generation ?? 0));
  const current = slices.map((_, i) =>
    existing.find(
      ({ metadata, spec }) =>
        metadata.name.startsWith(prefixOf(i, slices.length)) && spec?.pool.generation === generation,
    ),
  );
  const specOf = (i: number, at: number) => ({
    driver,
    nodeName: node,
    pool: { name: node, generation: at, resourceSliceCount: slices.length },
    ...slices[i],
  });
  const isChanged = (slice: ResourceSlice | undefined, i: number) =>
    slice !== undefined && !isSame(slice, specOf(i, generation), written.get(slice.metadata.name));
  const missing = current.filter((slice) => slice === undefined).length;
  const changed = current.filter(isChanged).length;
  // A reader that sees slices of several generations waits for the rest. One write needs no new generation.
  const isNew = missing > 0 || changed > 1;
  const next = isNew ? generation + 1 : generation;
  const obsolete = existing.filter((slice) => !current.includes(slice));
  const deletions = obsolete.map(({ metadata }): SliceWrite => ({ do: 'delete', name: metadata.name }));
  const writes = current.flatMap((slice, i): SliceWrite[] => {
    const spec = specOf(i, next) as ResourceSlice['spec'];
    if (slice !== undefined) return isNew || isChanged(slice, i) ? [{ do: 'replace', slice: { ...slice, spec } }] : [];
    const owner = { apiVersion: 'v1', kind: 'Node', name: node, uid: nodeUid, controller: true };
    const generateName = `${prefixOf(i, slices.length)}${driver}-${node}-`;
    const metadata = { name: '', generateName, ownerReferences: [owner] };
    return [{ do: 'create', slice: { apiVersion: 'resource.k8s.io/v1', kind: 'ResourceSlice', metadata, spec } }];
  });
  return [...deletions, ...writes];
}

function isSame({ metadata, spec }: ResourceSlice, wanted: object, last: WrittenSlice | undefined): boolean {
  if (deepEqual(spec, wanted)) return true;
  return last !== undefined && last.version === metadata.resourceVersion && deepEqual(last.spec, wanted);
}
