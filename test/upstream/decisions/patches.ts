/** Patches: strategic merge with its directives, that of `kubectl apply`, and JSON merge patch. */

import * as fc from 'fast-check';
import type { JsonObject } from '../../../protocol/json-object.ts';
import { threeWayPatch } from '../../../protocol/kubernetes/kubectl/three-way-patch.ts';
import { mergePatch } from '../../../protocol/kubernetes/patch/merge-patch.ts';
import { PatchError, strategicMerge } from '../../../protocol/kubernetes/patch/strategic-merge.ts';
import { schemaOf } from '../../../protocol/kubernetes/schema/schema.ts';
import { decision } from '../decision.ts';

type Fields = Record<string, unknown>;

const pod = schemaOf('v1', 'Pod');
const name = fc.constantFrom('a', 'b', 'c', 'd');
const text = fc.constantFrom('1', '2', '3');
const texts = fc.dictionary(name, text, { maxKeys: 3 });
const some = (fields: Record<string, fc.Arbitrary<unknown>>, requiredKeys: string[] = []) =>
  fc.record(fields, { requiredKeys }) as fc.Arbitrary<Fields>;
const listBy = (key: string, item: fc.Arbitrary<Fields>) =>
  fc.uniqueArray(item, { maxLength: 3, selector: (one) => one[key] });

/** The parts of a pod, one for each way in which lists and maps merge. */
const container = some(
  {
    name,
    image: text,
    command: fc.array(text, { maxLength: 2 }),
    env: listBy('name', some({ name, value: text }, ['name'])),
    ports: listBy(
      'containerPort',
      some({ containerPort: fc.integer({ min: 1, max: 3 }), name: text }, ['containerPort']),
    ),
    resources: some({ limits: texts }),
  },
  ['name'],
);
const volume = fc
  .tuple(name, fc.constantFrom('emptyDir', 'configMap'), some({ name: text }))
  .map(([own, source, content]): Fields => ({ name: own, [source]: content }));
const object = some({
  metadata: some({ labels: texts, finalizers: fc.uniqueArray(text, { maxLength: 3 }) }),
  spec: some({
    containers: listBy('name', container),
    volumes: listBy('name', volume),
    tolerations: fc.array(some({ key: text }), { maxLength: 2 }),
    nodeSelector: texts,
    hostname: text,
  }),
});

/** Puts nulls and directives into an object, so that it becomes a patch. The numbers choose where. */
function withDirectives(value: unknown, choose: () => number): unknown {
  if (Array.isArray(value)) {
    const items = value.map((item) => withDirectives(item, choose));
    return items.some((item) => item !== null && typeof item === 'object') && choose() === 0
      ? [...items, { $patch: 'replace' }]
      : items;
  }
  if (typeof value !== 'object' || value === null) return value;
  const patch: Fields = {};
  for (const [field, inner] of Object.entries(value)) {
    const choice = choose();
    const isKey = field === 'name' || field === 'containerPort';
    if (choice === 1 && !isKey) patch[field] = null;
    else patch[field] = withDirectives(inner, choose);
    if (!Array.isArray(inner)) continue;
    const keyOf = (item: Fields) => ('containerPort' in item ? 'containerPort' : 'name');
    const order = inner.map((item) => (typeof item === 'object' ? { [keyOf(item)]: item[keyOf(item)] } : item));
    if (choice === 2 && field !== 'tolerations' && field !== 'command')
      patch[`$setElementOrder/${field}`] = order.reverse();
    if (choice === 3 && field === 'finalizers') {
      patch.finalizers = inner.slice(0, 1);
      patch['$deleteFromPrimitiveList/finalizers'] = inner.slice(1);
    }
  }
  const choice = choose();
  if (choice === 5) patch.$patch = 'delete';
  if (choice === 6) patch.$patch = 'replace';
  if (choice === 7) patch.$retainKeys = Object.keys(patch).filter((field) => !field.startsWith('$'));
  return patch;
}

const patch = fc
  .tuple(object, fc.iterator(fc.nat(40), { minLength: Number.POSITIVE_INFINITY }))
  .map(([value, choices]) => {
    return withDirectives(value, () => choices.next().value as number) as Fields;
  });

function attempt(merge: () => unknown): unknown {
  try {
    return { object: merge() };
  } catch (error) {
    if (error instanceof PatchError) return { error: error.message };
    throw error;
  }
}

const json: fc.Arbitrary<unknown> = fc.letrec((tie) => ({
  value: fc.oneof({ maxDepth: 3 }, text, fc.constant(null), fc.array(text, { maxLength: 2 }), tie('map')),
  map: fc.dictionary(name, tie('value'), { maxKeys: 3 }),
})).map;

export const decisions = [
  decision({
    name: 'patches: strategic merge',
    upstream: 'strategicpatch.StrategicMergeMapPatch',
    input: fc.record({ object, patch }),
    decide: (input) => attempt(() => strategicMerge(input.object, input.patch, pod)),
  }),
  decision({
    name: 'patches: of kubectl apply',
    upstream: 'strategicpatch.CreateThreeWayMergePatch',
    // What is live was applied, and then changed by others.
    input: fc.record({ last: object, wanted: object, drift: object }).map(({ last, wanted, drift }) => {
      return { last, wanted, live: strategicMerge(last, drift, pod) };
    }),
    decide: ({ last, wanted, live }) =>
      attempt(() =>
        strategicMerge(live, threeWayPatch(last as JsonObject, wanted as JsonObject, live as JsonObject, pod), pod),
      ),
  }),
  decision({
    name: 'patches: JSON merge',
    upstream: 'jsonpatch.MergePatch',
    input: fc.record({ object: json, patch: json }),
    decide: (input) => mergePatch(input.object, input.patch),
  }),
];
