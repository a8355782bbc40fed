import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { deepFreeze } from '../../../../protocol/freeze.ts';
import { changesBetween, writtenFields } from '../../../../protocol/kubernetes/apply/changes.ts';
import {
  difference,
  type FieldSet,
  intersection,
  noFields,
  parseFieldSet,
  pathsOf,
  recursiveDifference,
  setOfPaths,
  union,
  writeFieldSet,
} from '../../../../protocol/kubernetes/apply/field-set.ts';
import { fieldSetOf } from '../../../../protocol/kubernetes/apply/fields-of-object.ts';
import { goJson } from '../../../../protocol/kubernetes/apply/go-json.ts';
import {
  type FieldManagers,
  noManagers,
  parseManagers,
  writeManagers,
} from '../../../../protocol/kubernetes/apply/managers.ts';
import { mergeApplied } from '../../../../protocol/kubernetes/apply/merge.ts';
import { applyTo } from '../../../../protocol/kubernetes/apply/server-side-apply.ts';
import {
  agreeing,
  documentSchema,
  documentScope,
  documents,
} from '../../../../protocol/kubernetes/apply/testing/documents.ts';
import { managersAfterUpdate } from '../../../../protocol/kubernetes/apply/update-managers.ts';

const time = '2026-01-01T00:00:00Z';

interface AppliedState {
  object: object;
  managers: FieldManagers;
}
const nothing: AppliedState = { object: {}, managers: noManagers };

function apply(state: AppliedState, manager: string, config: object, force = true): AppliedState {
  const result = applyTo(documentScope, state.object, state.managers, { manager, config, force, time });
  if (result.conflicts !== undefined) throw new Error('conflict');
  return deepFreeze({ object: result.object, managers: result.managers });
}

function update(state: AppliedState, manager: string, object: object): AppliedState {
  return { object, managers: managersAfterUpdate(documentScope, state.managers, manager, state.object, object, time) };
}

const frozen = documents.map((one) => deepFreeze(one));
const agreed = agreeing.map((one) => deepFreeze(one));
/** Removes empty and null values in maps and lists, which are not stored. */
// biome-ignore lint/suspicious/noExplicitAny: any document.
const bare = (value: any): any => {
  if (Array.isArray(value)) return value.map(bare);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .map(([name, inner]) => [name, bare(inner)] as const)
      .filter(([, inner]) => inner !== null && JSON.stringify(inner) !== '{}'),
  );
};
/** Sorts lists by key and sets, whose order does not matter. */
const unordered = (object: object): unknown => {
  const { words, items, ports, ...rest } = bare(object);
  const sorted = (list: unknown[] | undefined) => list?.map(goJson).sort();
  return { ...rest, words: sorted(words), items: sorted(items), ports: sorted(ports) };
};
/** Returns the fields of each manager without the time, because an apply without changes has none. */
const managed = ({ managers }: AppliedState) =>
  new Map(
    (writeManagers(managers) ?? []).map(({ manager, fieldsV1, operation }) => [manager, { operation, fieldsV1 }]),
  );
const paths = (set: FieldSet) => pathsOf(set).map((path) => path.join('/'));

describe('sets of fields', () => {
  const sets = fc.tuple(frozen, frozen).map(([a, b]) => [fieldSetOf(a, documentSchema), fieldSetOf(b, documentSchema)]);

  it('are the same after they are written and parsed', async () => {
    await fc.assert(
      fc.property(frozen, (document) => {
        const set = fieldSetOf(document, documentSchema);
        expect(parseFieldSet(JSON.parse(JSON.stringify(writeFieldSet(set))))).toEqual(set);
        expect(setOfPaths(pathsOf(set))).toEqual(set);
      }),
    );
  });

  it('have a union, an intersection and a difference by path', async () => {
    await fc.assert(
      fc.property(sets, ([a = noFields, b = noFields]) => {
        const leftPaths = new Set(paths(a));
        const right = new Set(paths(b));
        const of = (set: FieldSet) => [...paths(set)].sort();
        expect(of(union(a, b))).toEqual([...new Set([...leftPaths, ...right])].sort());
        expect(of(intersection(a, b))).toEqual([...leftPaths].filter((path) => right.has(path)).sort());
        expect(of(difference(a, b))).toEqual([...leftPaths].filter((path) => !right.has(path)).sort());
        const isBelow = (path: string) => [...right].some((other) => path === other || path.startsWith(`${other}/`));
        expect(of(recursiveDifference(a, b))).toEqual([...leftPaths].filter((path) => !isBelow(path)).sort());
      }),
    );
  });
});

describe('merging', () => {
  it('returns the applied values, and keeps the others', async () => {
    await fc.assert(
      fc.property(frozen, frozen, (live, config) => {
        const merged = mergeApplied(live, config, documentSchema);
        const changes = changesBetween(config, merged, documentSchema);
        expect([changes.modified, changes.removed]).toEqual([noFields, noFields]);
        expect(changesBetween(live, merged, documentSchema).removed).toEqual(noFields);
      }),
    );
  });

  it('returns the same object if it is merged with itself', async () => {
    await fc.assert(
      fc.property(frozen, frozen, (live, config) => {
        const merged = mergeApplied(live, config, documentSchema);
        expect(mergeApplied(merged, config, documentSchema)).toBe(merged);
      }),
    );
  });
});

describe('an apply', () => {
  it('changes nothing the second time', async () => {
    await fc.assert(
      fc.property(frozen, frozen, (other, config) => {
        const once = apply(apply(nothing, 'other', other), 'own', config);
        const twice = apply(once, 'own', config);
        expect(twice.object).toBe(once.object);
        expect(writeManagers(twice.managers)).toEqual(writeManagers(once.managers));
      }),
    );
  });

  it('that is withdrawn restores the object and its managers', async () => {
    await fc.assert(
      fc.property(agreed, agreed, (other, config) => {
        const before = apply(nothing, 'other', other);
        const after = apply(apply(before, 'own', config, false), 'own', {});
        expect(unordered(after.object)).toEqual(unordered(before.object));
        expect(writeManagers(after.managers)).toEqual(writeManagers(before.managers));
      }),
    );
  });

  it('of one configuration after another leaves only the last one of each manager', async () => {
    await fc.assert(
      fc.property(agreed, agreed, agreed, (first, other, then) => {
        const before = apply(apply(nothing, 'own', first, false), 'other', other, false);
        const after = apply(before, 'own', then, false);
        const direct = apply(apply(nothing, 'other', other, false), 'own', then, false);
        expect(unordered(after.object)).toEqual(unordered(direct.object));
        expect(managed(after)).toEqual(managed(direct));
      }),
      // This case was found by a random run: the values of the second apply already exist.
      {
        examples: [
          [{ inner: { text: 'a' } }, { labels: { a: 'a' } as never, inner: { text: 'a' } }, { inner: { text: 'a' } }],
        ],
      },
    );
  });

  it('assigns the applied fields to the manager, and removes taken ones from the others', async () => {
    await fc.assert(
      fc.property(frozen, frozen, (other, config) => {
        const { object, managers } = apply(update(nothing, 'other', other), 'own', config);
        const [own] = [...managers.values()].filter(({ manager }) => manager === 'own');
        expect(own?.fields ?? noFields).toEqual(fieldSetOf(config, documentSchema));
        const changed = writtenFields(changesBetween(other, object, documentSchema));
        for (const { manager, fields } of managers.values()) {
          if (manager === 'other') expect(intersection(fields, changed)).toEqual(noFields);
        }
      }),
    );
  });

  it('of existing values has no conflicts', async () => {
    await fc.assert(
      fc.property(frozen, (document) => {
        const before = update(nothing, 'other', document);
        const { object, managers } = apply(before, 'own', document, false);
        expect(object).toBe(document);
        expect(managers.size).toBe(Object.keys(document).length === 0 ? 0 : 2);
        // managedfieldsupdater.go sets a time only for a manager that changes the object.
        expect([...managers.values()].find(({ manager }) => manager === 'own')?.time).toBeUndefined();
      }),
    );
  });
});

describe('an update', () => {
  it('assigns the new fields to the writer, and removes deleted fields from all managers', async () => {
    await fc.assert(
      fc.property(frozen, frozen, (first, second) => {
        const { managers } = update(update(nothing, 'first', first), 'second', second);
        const there = union(
          fieldSetOf(second, documentSchema),
          writtenFields(changesBetween({}, second, documentSchema)),
        );
        for (const { fields } of managers.values()) expect(difference(fields, there)).toEqual(noFields);
        const changed = writtenFields(changesBetween(first, second, documentSchema));
        const [own] = [...managers.values()].filter(({ manager }) => manager === 'second');
        expect(paths(own?.fields ?? noFields)).toEqual(paths(changed));
      }),
    );
  });

  it('leaves managers that are the same after they are written and parsed', async () => {
    await fc.assert(
      fc.property(frozen, frozen, (first, second) => {
        const { managers } = apply(update(nothing, 'first', first), 'second', second);
        const written = writeManagers(managers);
        const again = parseManagers(JSON.parse(JSON.stringify(written ?? [])));
        expect(writeManagers(again ?? noManagers)).toEqual(written);
        expect([...(again ?? noManagers).keys()].sort()).toEqual([...managers.keys()].sort());
      }),
    );
  });
});
