/** The rules of `kubectl taint`: how it reads its arguments, and what they do to the taints of a node. */

import type { Node, Taint } from '../../objects.ts';
import { effects } from '../kinds/core/pod/taint-validation.ts';
import { labelValue, qualifiedName } from '../names.ts';

/** Makes the error to throw for one of kubectl's messages. */
type Refuse = (message: string) => Error;

/** The taints to add, and those to remove; one without an effect stands for all with its key. */
export interface TaintChanges {
  readonly added: readonly Taint[];
  readonly removed: readonly Taint[];
}

/** Reads arguments such as `gpu=yes:NoSchedule` and `gpu-`. */
export function parseTaints(specs: readonly string[], refuse: Refuse): TaintChanges {
  const added: Taint[] = [];
  const removed: Taint[] = [];
  for (const spec of specs) {
    const parsed = parseTaint(spec.replace(/-$/, ''), refuse);
    if (spec.endsWith('-')) removed.push({ key: parsed.key, effect: parsed.effect });
    else if (parsed.effect === '') throw refuse(`invalid taint spec: ${spec}`);
    else if (added.some((one) => isSameTaint(one, parsed)))
      throw refuse(
        `duplicated taints with the same key and effect: {${parsed.key} ${parsed.value ?? ''} ${parsed.effect} <nil>}`,
      );
    else added.push(parsed);
  }
  return { added, removed };
}

/** Reads `KEY=VALUE:EFFECT`, `KEY:EFFECT` or `KEY`. */
function parseTaint(spec: string, refuse: Refuse): Taint {
  const [pair = '', effect, ...more] = spec.split(':');
  const [key = '', value, ...others] = effect === undefined ? [pair] : pair.split('=');
  if (effect !== undefined && more.length === 0 && !effects.includes(effect))
    throw refuse(`invalid taint effect: ${effect}, unsupported taint effect`);
  if (more.length + others.length > 0) throw refuse(`invalid taint spec: ${spec}`);
  const problems = [...(value === undefined ? [] : labelValue(value)), ...qualifiedName(key)];
  if (problems.length > 0) throw refuse(`invalid taint spec: ${spec}, ${problems.join('; ')}`);
  return { key, effect: effect ?? '', ...(value && { value }) };
}

/** Returns the taints of a node after the changes: first the new ones, then the old (kubectl's `reorganizeTaints`). */
export function changeTaints(
  node: Node,
  { added, removed }: TaintChanges,
  overwrite: boolean,
  refuse: Refuse,
): Taint[] {
  const old = node.spec?.taints ?? [];
  const existing = added.filter((one) => old.some((other) => isSameTaint(one, other))).map(({ key }) => key);
  if (!overwrite && existing.length > 0)
    throw refuse(
      `node ${node.metadata.name} already has ${existing.join(',')} taint(s) with same effect(s) and --overwrite is false`,
    );
  const all = [...added, ...old.filter((one) => !added.some((other) => isSameTaint(one, other)))];
  const missing = removed.find((one) => !all.some((other) => removesTaint(one, other)));
  if (missing !== undefined)
    throw refuse(`taint "${missing.key}${missing.effect === '' ? '' : `:${missing.effect}`}" not found`);
  return all.filter((one) => !removed.some((other) => removesTaint(other, one)));
}

/** Returns whether two taints are the same one: a node has one taint for a key and an effect. */
export function isSameTaint(one: Taint, other: Taint): boolean {
  return one.key === other.key && one.effect === other.effect;
}

/** Returns whether a removal applies to a taint. One without an effect removes all taints with its key. */
export function removesTaint(removed: Taint, one: Taint): boolean {
  return removed.key === one.key && (removed.effect === '' || removed.effect === one.effect);
}
