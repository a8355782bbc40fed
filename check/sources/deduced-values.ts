/** Finds the value of a placeholder where other files spell it out: as their namespace, or in a selector. */

import { valueAt } from '../../cluster/manifests/field-path.ts';
import { isJsonObject } from '../../protocol/json-object.ts';
import { fieldsOf } from '../../protocol/kubernetes/tables/fields.ts';
import type { KubernetesObject } from '../../protocol/objects.ts';
import type { PipelineGaps } from './pipeline-gaps.ts';

/** Returns objects in which such stand-ins have their values. Otherwise a template would not fit the plain files beside it. */
export function withDeducedValues<Read extends { readonly object: KubernetesObject }>(
  all: readonly Read[],
  gaps: PipelineGaps,
  notes: string[],
): readonly Read[] {
  if (gaps.placeholders.size === 0) return all;
  const values = new Map<string, string>();
  const objects = all.map(({ object }) => object);
  /** Returns the stand-in and its value that make two texts equal. Either may be the one with the stand-in. */
  const solve = (a: unknown, b: unknown): [word: string, value: string] | undefined => {
    const [open, known] = [String(a), String(b)].sort((x, y) => Number(hasStandIn(y)) - Number(hasStandIn(x))) as [
      string,
      string,
    ];
    const word = gaps.standInsIn(open)[0];
    const [before = '', after = '', ...more] = word === undefined ? [] : open.split(word);
    const value = known.slice(before.length, known.length - after.length);
    const fits = more.length === 0 && value !== '' && `${before}${value}${after}` === known;
    return word !== undefined && fits && !hasStandIn(known) ? [word, value] : undefined;
  };
  const hasStandIn = (text: string) => gaps.standInsIn(text).length > 0;

  const podLabels = objects.map((one) => valueAt(one, 'spec.template.metadata.labels')).filter(isJsonObject);
  const selectors = objects.flatMap((one) =>
    one.kind === 'Service' ? [Object.entries(fieldsOf(valueAt(one, 'spec.selector')))] : [],
  );
  for (const selector of selectors) {
    if (podLabels.some((labels) => selector.every(([key, value]) => labels[key] === value))) continue;
    const solutions = podLabels
      .map((labels) =>
        selector.flatMap(([key, value]) =>
          labels[key] === value ? [] : [key in labels ? solve(value, labels[key]) : undefined],
        ),
      )
      .filter((some) => !some.includes(undefined));
    for (const [word, value] of solutions.length === 1 ? (solutions[0] as [string, string][]) : [])
      values.set(word, value);
  }
  const namespaces = [...new Set(objects.flatMap(({ metadata }) => metadata.namespace ?? []))];
  const solved = namespaces.length === 2 ? solve(namespaces[0], namespaces[1]) : undefined;
  if (solved !== undefined && !values.has(solved[0])) values.set(...solved);

  if (values.size === 0) return all;
  for (const [word, value] of values)
    notes.push(`${gaps.placeholders.get(word)} is taken to be ${value}, since other objects have that in its place.`);
  const withValues = (text: string) => {
    const [word = ''] = gaps.standInsIn(text);
    return values.has(word) ? text.replaceAll(word, () => values.get(word) ?? word) : text;
  };
  const revive = (_: string, value: unknown) => (typeof value === 'string' ? withValues(value) : value);
  return all.map((one) => ({ ...one, object: JSON.parse(JSON.stringify(one.object), revive) }));
}
