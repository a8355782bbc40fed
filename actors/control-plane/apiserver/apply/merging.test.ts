import { describe, expect, it } from 'vitest';
import { deepFreeze } from '../../../../protocol/freeze.ts';
import { changesBetween, type FieldChanges } from '../../../../protocol/kubernetes/apply/changes.ts';
import { setOfPaths, writeFieldSet } from '../../../../protocol/kubernetes/apply/field-set.ts';
import { fieldSetOf } from '../../../../protocol/kubernetes/apply/fields-of-object.ts';
import { mergeApplied } from '../../../../protocol/kubernetes/apply/merge.ts';
import { withNamedFields, withoutItems } from '../../../../protocol/kubernetes/apply/removal.ts';
import { documentSchema } from '../../../../protocol/kubernetes/apply/testing/documents.ts';
import { schemaOf } from '../../../../protocol/kubernetes/schema/schema.ts';

// biome-ignore lint/suspicious/noExplicitAny: tests read any field of the result.
const merge = (live: object, applied: object, schema: any = documentSchema): any =>
  mergeApplied(deepFreeze(live), deepFreeze(applied), schema);
/** Returns changes as they are stored. */
const written = ({ added, modified, removed }: FieldChanges) => ({
  added: writeFieldSet(added),
  modified: writeFieldSet(modified),
  removed: writeFieldSet(removed),
});
const names = (list: { name: string }[]) => list.map(({ name }) => name).join('');
const items = (text: string, more: object = {}) => ({ items: [...text].map((name) => ({ name, ...more })) });

describe('merging', () => {
  it('merges items by their keys, and uses the default of a missing key', () => {
    const live = {
      ports: [
        { port: 80, protocol: 'TCP', note: 'x' },
        { port: 80, protocol: 'UDP' },
      ],
    };
    expect(merge(live, { ports: [{ port: 80, name: 'web' }] }).ports).toEqual([
      { port: 80, protocol: 'TCP', note: 'x', name: 'web' },
      { port: 80, protocol: 'UDP' },
    ]);
  });

  it('combines sets, and replaces atomic values', () => {
    expect(merge({ words: ['a', 'b'] }, { words: ['c', 'a'] }).words).toEqual(['c', 'a', 'b']);
    expect(merge({ selector: { a: '1' } }, { selector: { b: '2' } }).selector).toEqual({ b: '2' });
    const args = (...list: string[]) => ({ inner: { one: { args: list } } });
    expect(merge(args('a', 'b'), args('c')).inner.one.args).toEqual(['c']);
  });

  // The order of structured-merge-diff: applied items in their order, other items next to their neighbours.
  it.each([
    ['abc', 'abc', 'abc'],
    ['abc', 'cba', 'cba'],
    ['abc', 'd', 'abcd'],
    ['abc', 'dc', 'abdc'],
    ['abcde', 'fcab', 'fcdeab'],
    ['abc', 'xbyc', 'axbyc'],
    ['', 'ab', 'ab'],
    ['ab', '', 'ab'],
    ['1234', '4a3', '124a3'],
  ])('orders the items %s with %s as %s', (live, applied, merged) => {
    expect(names(merge(items(live), items(applied, { note: 'n' })).items)).toBe(merged);
  });

  it('keeps a map or list if an empty one is applied, and uses the applied value if both are empty', () => {
    expect(merge({ labels: { a: '1' } }, { labels: {} }).labels).toEqual({ a: '1' });
    expect(merge({ labels: { a: '1' } }, { labels: null }).labels).toEqual({ a: '1' });
    expect(merge({ labels: {} }, { labels: null }).labels).toBeNull();
    expect(merge({ text: 'a' }, { text: null }).text).toBeNull();
    expect(merge(items('a'), { items: [] })).toEqual(items('a'));
  });

  it('replaces duplicates with the applied item', () => {
    expect(merge(items('aa'), items('a', { note: 'n' }))).toEqual(items('a', { note: 'n' }));
    expect(merge(items('aa'), items('b'))).toEqual(items('aab'));
  });

  it('merges maps by field and replaces lists without a schema', () => {
    const live = { spec: { a: 1, list: [1, 2], inner: { b: 1 } } };
    const applied = { spec: { list: [3], inner: { c: 2 } } };
    expect(mergeApplied(live, applied, undefined)).toEqual({ spec: { a: 1, list: [3], inner: { b: 1, c: 2 } } });
    expect(writeFieldSet(fieldSetOf(applied, undefined))).toEqual({
      'f:spec': { '.': {}, 'f:list': {}, 'f:inner': { '.': {}, 'f:c': {} } },
    });
  });
});

describe('changes', () => {
  it('of a Service identify its ports by number and protocol', () => {
    const service = (...ports: object[]) => ({ spec: { ports, selector: { app: 'web' } } });
    const before = service({ port: 80, protocol: 'TCP', targetPort: 8080 }, { port: 53, protocol: 'UDP' });
    const after = service({ port: 80, protocol: 'TCP', targetPort: 'http' }, { port: 53, protocol: 'TCP' });
    expect(written(changesBetween(before, after, schemaOf('v1', 'Service')))).toEqual({
      added: {
        'f:spec': {
          'f:ports': { 'k:{"port":53,"protocol":"TCP"}': { '.': {}, 'f:port': {}, 'f:protocol': {} } },
        },
      },
      modified: { 'f:spec': { 'f:ports': { 'k:{"port":80,"protocol":"TCP"}': { 'f:targetPort': {} } } } },
      removed: {
        'f:spec': {
          'f:ports': { 'k:{"port":53,"protocol":"UDP"}': { '.': {}, 'f:port': {}, 'f:protocol': {} } },
        },
      },
    });
  });

  it('of a set are its members, and of an atomic value the value itself', () => {
    const changes = changesBetween(
      { words: ['a', 'b'], selector: { a: '1' } },
      { words: ['b', 'c'], selector: { a: '1', b: '2' } },
      documentSchema,
    );
    expect(written(changes)).toEqual({
      added: { 'f:words': { 'v:"c"': {} } },
      modified: { 'f:selector': {} },
      removed: { 'f:words': { 'v:"a"': {} } },
    });
  });

  it('of duplicates are those of their path element', () => {
    const twins = {
      items: [
        { name: 'a', note: '1' },
        { name: 'a', note: '2' },
      ],
    };
    const other = {
      items: [
        { name: 'a', note: '1' },
        { name: 'a', note: '3' },
      ],
    };
    const element = { 'f:items': { 'k:{"name":"a"}': {} } };
    expect(written(changesBetween(twins, other, documentSchema)).modified).toEqual(element);
    expect(written(changesBetween(items('a'), twins, documentSchema))).toEqual({
      added: element,
      modified: {},
      removed: { 'f:items': { 'k:{"name":"a"}': { '.': {}, 'f:name': {} } } },
    });
  });

  it('include the old and the new content if the type of a value changes', () => {
    expect(written(changesBetween({ a: { b: 1 } }, { a: 5 }, undefined))).toEqual({
      added: {},
      modified: { 'f:a': {} },
      removed: { 'f:a': { 'f:b': {} } },
    });
  });

  it('ignore the structs that Go always writes', () => {
    const pod = (spec: object) => ({ metadata: { name: 'a' }, spec });
    const { added } = changesBetween({}, pod({ containers: [{ name: 'main' }] }), schemaOf('v1', 'Pod'));
    expect(writeFieldSet(added)).toEqual({
      'f:metadata': { 'f:name': {} },
      'f:spec': { 'f:containers': { 'k:{"name":"main"}': { '.': {}, 'f:name': {}, 'f:resources': {} } } },
    });
  });
});

describe('removal', () => {
  it('removes items and fields, and leaves null if nothing else remains', () => {
    const object = deepFreeze({ labels: { a: '1' }, items: [{ name: 'a', note: 'n' }, { name: 'b' }], text: 't' });
    const set = setOfPaths([
      ['f:labels', 'f:a'],
      ['f:items', 'k:{"name":"b"}'],
      ['f:items', 'k:{"name":"a"}', 'f:note'],
    ]);
    expect(withoutItems(object, set, documentSchema)).toEqual({ labels: null, items: [{ name: 'a' }], text: 't' });
    expect(withoutItems(object, setOfPaths([['f:count']]), documentSchema)).toBe(object);
  });

  it('removes a named field with its content, but not the key of a map', () => {
    const set = setOfPaths([
      ['f:inner', 'f:one', 'f:note'],
      ['f:items', 'k:{"name":"a"}', 'f:note'],
    ]);
    expect(writeFieldSet(withNamedFields(set, documentSchema))).toEqual({
      'f:inner': { '.': {}, 'f:one': { '.': {}, 'f:note': {} } },
      'f:items': { '.': {}, 'k:{"name":"a"}': { 'f:note': {} } },
    });
  });
});
