import assert from 'node:assert';
import { describe, expect, test } from 'vitest';
import { Random } from '../../../engine/hash/random.ts';
import { type CopyLimits, ValueCopier } from './value-copier.ts';
import { ValueMirror } from './value-mirror.ts';

/** A copier and its mirror, with JSON between them. */
function link(limits?: CopyLimits) {
  const copier = new ValueCopier(limits);
  const mirror = new ValueMirror();
  const sizes: number[] = [];
  const copy = <Value extends object>(value: Value): Value => {
    const text = JSON.stringify(copier.compare(value)) ?? '';
    sizes.push(text.length);
    if (text !== '') mirror.apply(JSON.parse(text));
    return mirror.value as Value;
  };
  return { copy, mirror, sizes };
}

test('a copy has what JSON lacks', () => {
  const value = {
    numbers: [Number.NaN, -0, Number.POSITIVE_INFINITY, 2n ** 70n, undefined, null],
    map: new Map<unknown, unknown>([[{ key: 1 }, new Set(['a'])]]),
    date: new Date(5),
    bytes: [Buffer.from('abc'), new Float64Array([1.5]), new Uint8Array(0)],
    bare: Object.assign(Object.create(null), { a: 1 }),
    own: JSON.parse('{"__proto__": 1}'),
    text: 'x'.repeat(10_000),
  };
  expect(link().copy(value)).toStrictEqual(value);
  const { error } = link().copy({ error: new RangeError('far', { cause: 1 }) });
  expect([error instanceof RangeError, `${error}`, error.cause]).toEqual([true, 'RangeError: far', 1]);
});

test('shared objects and cycles stay what they are, at any depth', () => {
  const item: Record<string, unknown> = {};
  item.self = item;
  let chain: { next?: unknown } = item;
  for (let i = 0; i < 50_000; i++) chain = { next: chain };
  const copy = link().copy({ item, all: new Set([item]), chain });
  let end = copy.chain;
  while (end.next) end = end.next;
  expect([copy.all.has(copy.item), copy.item.self === copy.item, end === copy.item]).toEqual([true, true, true]);
});

test.each([1, 2, 3, 4, 5])('the copy follows drawn changes, in place and not, with seed %i', (seed) => {
  const random = new Random(seed, 7, 11, 13);
  const { copy } = link();
  const root = {
    lists: [[], []] as unknown[][],
    map: new Map<number, unknown>(),
    record: {} as Record<string, unknown>,
  };
  const bytes = new Uint8Array(2);
  const draw = () => [random.below(3), { n: random.below(3) }, root.lists[0], root.record, bytes][random.below(5)];
  for (let step = 0; step < 300; step++) {
    const at = random.below(2);
    const list = root.lists[at] as unknown[];
    const key = random.below(5);
    const changes = [
      () => list.push(draw()),
      () => list.splice(key, random.below(2), draw()),
      () => list.shift(),
      () => root.lists.splice(at, 1, [...list, draw()]),
      () => root.lists.splice(at, 1, list.slice(1)),
      () => root.lists.reverse(),
      () => root.map.set(key, draw()),
      () => root.map.delete(key),
      () => Object.assign(root.record, { [`k${key}`]: draw() }),
      () => Object.assign(root, { record: { ...root.record } }),
      () => delete root.record[`k${key}`],
      () => bytes.fill(key),
    ];
    for (let count = random.below(4); count > 0; count--) changes[random.below(changes.length)]?.();
    assert.deepStrictEqual(copy(root), root);
  }
});

test('of a long list only the difference is sent, also if a new list takes its place', () => {
  const { copy, sizes } = link();
  const root = { context: { list: Array.from({ length: 10_000 }, (_, order) => ({ order })) } };
  copy(root);
  copy(root);
  root.context = { list: [...root.context.list, { order: -1 }] };
  copy(root);
  root.context = { list: [...root.context.list.slice(1), { order: -2 }] };
  expect(copy(root)).toEqual(root);
  expect(sizes.slice(1).map((size) => Math.ceil(size / 400))).toEqual([0, 1, 1]);
});

describe('what cannot be copied', () => {
  class Account {
    readonly name = 'a';
    #balance = 5;
    get balance() {
      return this.#balance;
    }
    pay() {
      return this.#balance--;
    }
    *[Symbol.iterator]() {}
  }
  const refuse = () => expect.unreachable('code of the program has run');
  const context = {
    accounts: new Map([['x', new Account()]]),
    url: new URL('http://a/'),
    out: process.stdout,
    proxy: new Proxy({}, new Proxy({}, { get: refuse })),
    lazy: Object.defineProperty({ n: 1 }, 'total', { get: refuse }),
  };
  type Read = (copy: typeof context) => unknown;

  test.each<[Read, string]>([
    [({ accounts }) => accounts.get('x')?.balance, 'accounts.x.balance is a getter'],
    [({ accounts }) => accounts.get('x')?.pay(), 'accounts.x.pay is a function'],
    [({ accounts }) => Array.from(accounts.get('x') as Account), 'is a function'],
    [({ accounts }) => accounts.get('x') instanceof Account, 'accounts.x has a class that "instanceof"'],
    [({ url }) => url.host, 'url.host is a getter'],
    [({ out }) => out.writable, 'out is a socket'],
    [({ proxy }) => Object.keys(proxy), 'proxy is a Proxy'],
    [({ lazy }) => Reflect.get(lazy, 'total'), 'lazy.total is a getter'],
  ])('is noted when it is used: %s', (read, words) => {
    const { copy, mirror } = link();
    const copied = copy(context);
    expect(() => read(copied)).toThrow();
    const { path = [], why } = mirror.takeUncopiedRead() ?? {};
    expect(`${path.map(String).join('.')} ${why}`).toContain(words);
  });

  test('does no harm beside what is read', () => {
    const { copy, mirror } = link();
    const { accounts, out, lazy } = copy(context);
    const account = accounts.get('x') as Account;
    const seen = [{ ...account }, account.constructor.name, typeof account.pay, out !== undefined, { ...lazy }];
    expect(seen).toEqual([{ name: 'a' }, 'Account', 'function', true, { n: 1 }]);
    expect(mirror.takeUncopiedRead()).toBeUndefined();
  });

  test.each([
    [{ atOnce: 1100, reserve: 1e9, always: 10 }, 100, 'beyond the 1,100 values'],
    [{ atOnce: 1e6, reserve: 50_000, always: 10 }, 0, 'up to 50,000 values'],
  ])('is also what exceeds the limits %j', (limits, growth, words) => {
    const { copy, mirror } = link(limits);
    const root = { count: 0, list: Array.from({ length: 1000 }, () => 0) };
    expect(copy(root).list).toHaveLength(1000);
    root.list.length += growth;
    for (; root.count < 100; root.count++) expect(copy(root).count).toBe(root.count);
    expect(() => copy(root).list.length).toThrow(words);
    expect(mirror.takeUncopiedRead()?.path).toEqual(['list']);
  });
});
