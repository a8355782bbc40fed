import { describe, expect, it } from 'vitest';
import { deepFreeze } from '../../freeze.ts';
import { applyJsonPatch } from './json-patch.ts';
import { PatchError } from './strategic-merge.ts';

const document = deepFreeze({ spec: { replicas: 1, list: ['a'] } });

describe('a JSON patch', () => {
  it('is applied to a copy', () => {
    const operations = deepFreeze([
      { op: 'test', path: '/spec/replicas', value: 1 },
      { op: 'replace', path: '/spec/replicas', value: 3 },
      { op: 'add', path: '/spec/list/-', value: 'b' },
    ]);
    expect(applyJsonPatch(document, operations)).toEqual({ spec: { replicas: 3, list: ['a', 'b'] } });
    expect(document.spec.replicas).toBe(1);
  });

  it('is refused as a whole if a test fails', () => {
    expect(() => applyJsonPatch(document, [{ op: 'test', path: '/spec/replicas', value: 2 }])).toThrow(PatchError);
  });

  it('is refused if a path does not exist', () => {
    expect(() => applyJsonPatch(document, [{ op: 'remove', path: '/spec/nothing' }])).toThrow(PatchError);
  });

  it('replaces a missing field, as kube-apiserver does', () => {
    const operations = [{ op: 'replace', path: '/spec/paused', value: true }];
    expect(applyJsonPatch(document, operations)).toMatchObject({ spec: { paused: true } });
  });

  it('counts negative indices from the end of a list', () => {
    const operations = [
      { op: 'add', path: '/spec/list/-1', value: 'c' },
      { op: 'add', path: '/spec/list/-2', value: 'b' },
    ];
    expect(applyJsonPatch(document, operations)).toMatchObject({ spec: { list: ['a', 'b', 'c'] } });
  });

  it('says what is missing in the words of kube-apiserver', () => {
    const refusalOf = (operation: object) => () => applyJsonPatch(document, [operation]);
    expect(refusalOf({ op: 'add', path: '/metadata/labels/a', value: 'b' })).toThrow(
      'add operation does not apply: doc is missing path: "/metadata/labels/a": missing value',
    );
    expect(refusalOf({ op: 'remove', path: '/spec/paused' })).toThrow(
      "error in remove for path: '/spec/paused': Unable to remove nonexistent key: paused: missing value",
    );
    expect(refusalOf({ op: 'add', path: '/spec/list/b', value: 'b' })).toThrow(
      `error in add for path: '/spec/list/b': value was not a proper array index: 'b': strconv.Atoi: parsing "b": invalid syntax`,
    );
    expect(refusalOf({ op: 'replace', path: '/spec/list/3', value: 'b' })).toThrow(
      'replace operation does not apply: doc is missing key: /spec/list/3: missing value',
    );
  });

  it('does not change the values in earlier operations', () => {
    const operations = deepFreeze([
      { op: 'add', path: '/labels', value: {} },
      { op: 'add', path: '/labels/app', value: 'web' },
    ]);
    expect(applyJsonPatch(document, operations)).toMatchObject({ labels: { app: 'web' } });
  });

  it('is refused if its copies add more than 3 MiB together', () => {
    const big = { data: { v: 'x'.repeat(1_000_000) } };
    const copies = (count: number) =>
      Array.from({ length: count }, (_, i) => ({ op: 'copy', from: '/data/v', path: `/data/w${i}` }));
    expect(Object.keys((applyJsonPatch(big, copies(3)) as typeof big).data)).toEqual(['v', 'w0', 'w1', 'w2']);
    expect(() => applyJsonPatch(big, copies(50))).toThrow(
      'unable to copy, the accumulated size increase of copy is 4000008, exceeding the limit 3145728',
    );
  });

  it('may move many fields of a large object', () => {
    const data = Object.fromEntries(Array.from({ length: 10_000 }, (_, i) => [`old${i}`, 'v']));
    const moves = Object.keys(data).map((key, i) => ({ op: 'move', from: `/${key}`, path: `/new${i}` }));
    const moved = applyJsonPatch(data, moves) as object;
    expect(Object.keys(moved).filter((key) => key.startsWith('new'))).toHaveLength(10_000);
    expect(moved).not.toHaveProperty('old0');
  });

  it.each([
    [{ op: 'copy', path: '/a' }],
    [{ op: 'copy', from: '/spec/nothing/at/all', path: '/a' }],
    [{ op: 'copy', from: 7, path: '/a' }],
    [{ op: 'add', path: '/__proto__/a', value: 1 }],
    [{ op: 'tickle', path: '/a' }],
    [null],
    [7],
  ])('is refused for %j', (operation) => {
    expect(() => applyJsonPatch(document, [operation])).toThrow(PatchError);
  });
});
