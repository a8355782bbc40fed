/** Tests of who is admitted under which name, with which nodes, and of the tokens' text. */

import { describe, expect, test } from 'vitest';
import { type Admissions, addToken, admitMachine, assignNodes, laterOf, revoke, withNextCount } from './admissions.ts';
import { formatServerAddress, formatToken, parseServerAddress, parseToken } from './join-token.ts';

const start: Admissions = {
  tokens: [
    { id: 'n', role: 'nodes', publicKey: 'key of n', expiresAt: 1000 },
    { id: 'c', role: 'control', publicKey: 'key of c', expiresAt: 5000 },
  ],
  machines: [{ name: 'first', role: 'control', keys: { cluster: 'F' }, joinedAt: 0, nodes: [] }],
};
const request = (name: string, key: string, isNameChosen = false) => ({
  name,
  isNameChosen,
  keys: { cluster: key, store: `${key}-store`, labs: `${key}-labs` },
});
const withB = admitMachine(start, 'n', request('b', 'B'), 0).admissions;

test('a change that one server has kept, unconfirmed, does not hide a later revocation by the others', () => {
  const unconfirmed = withNextCount(withB, admitMachine(withB, 'n', request('c', 'C'), 0), 100).admissions;
  const revoked = withNextCount(withB, revoke(withB, 'b', 0), 200).admissions;
  expect([laterOf(unconfirmed, revoked), laterOf(revoked, unconfirmed)]).toEqual([revoked, revoked]);
  // A clock that has gone back still counts on.
  expect(withNextCount(revoked, { admissions: withB }, 0).admissions.changes).toBe(201);
});

describe('a machine', () => {
  test('gets the role of its token, and only the keys of that role', () => {
    expect(withB.machines[1]).toMatchObject({ name: 'b', role: 'nodes', token: 'n' });
    expect(withB.machines[1]?.keys).toEqual({ cluster: 'B', store: 'B-store' });
  });

  test('gets a number if its name is taken, unless the user chose the name', () => {
    expect(admitMachine(withB, 'n', request('b', 'X'), 0).machine.name).toBe('b-2');
    expect(() => admitMachine(withB, 'n', request('first', 'X', true), 0)).toThrow('belongs to another machine');
  });

  test('that asks again changes nothing, but a control token promotes it', () => {
    expect(admitMachine(withB, 'n', request('other', 'B'), 0).admissions).toBe(withB);
    const promoted = admitMachine(withB, 'c', request('other', 'B'), 0).admissions;
    expect(promoted.machines.map(({ name, role }) => `${name} ${role}`)).toEqual(['first control', 'b control']);
    expect(admitMachine(promoted, 'n', request('b', 'B'), 0).machine.role).toBe('control');
  });

  test.each([
    ['a name that is not a label', request('a" }', 'X'), 'is not a valid name'],
    ['one key twice', { ...request('x', 'X'), keys: { cluster: 'X', store: 'X' } }, 'lacks keys'],
    ['a missing key', { ...request('x', 'X'), keys: { cluster: 'X' } }, 'lacks keys'],
    ["a token's key", request('x', 'key of c'), 'lacks keys'],
  ])('is refused with %s', (_what, asked, reason) => {
    expect(() => admitMachine(start, 'n', asked, 0)).toThrow(reason);
  });

  test("gets no other machine's nodes until that one is revoked", () => {
    const both = admitMachine(withB, 'c', request('d', 'D'), 0).admissions;
    const assigned = assignNodes(both, 'b', [{ prefix: 'node-', first: 4, count: 3 }]);
    const ask = (from: Admissions, first: number) => assignNodes(from, 'd', [{ prefix: 'node-', first, count: 2 }]);
    expect(() => ask(assigned, 3)).toThrow('node node-4 belongs to the machine b');
    expect(() => ask(assigned, 6)).toThrow('node node-6 belongs to the machine b');
    expect(ask(assigned, 7).machines[2]?.nodes).toHaveLength(1);
    expect(ask(revoke(assigned, 'b', 0).admissions, 4).machines[1]?.nodes).toHaveLength(1);
  });

  test('that is revoked cannot come back with its token; the first host cannot be revoked', () => {
    const { admissions } = revoke(withB, 'b', 0);
    expect(() => admitMachine(admissions, 'n', request('b', 'B'), 0)).toThrow('token n has been revoked');
    expect(() => revoke(withB, 'first', 0)).toThrow('belongs to the first host');
  });
});

describe('a token', () => {
  test('ends at its expiry, and is forgotten when the next one is made', () => {
    expect(() => admitMachine(start, 'n', request('b', 'B'), 1000)).toThrow('expired at 1970-01-01T00:00:01Z');
    const { tokens } = addToken(start, { id: 'w', role: 'worker', publicKey: 'W', expiresAt: 9000 }, 1000);
    expect(tokens.map(({ id }) => id)).toEqual(['c', 'w']);
  });

  test('is read as it was written, and not when a part is missing', () => {
    const token = {
      role: 'worker',
      expiresAt: 1.8e12,
      authority: '-'.repeat(43),
      seed: `SU${'A'.repeat(56)}`,
    } as const;
    expect(parseToken(`${formatToken(token)}\n`)).toEqual(token);
    expect(parseToken(formatToken(token).slice(0, -1))).toBeUndefined();
  });
});

test.each([
  ['10.0.0.1', '10.0.0.1:4222'],
  ['tls://First.example:5', 'first.example:5'],
  ['[fd00::1]:14222', '[fd00::1]:14222'],
  ['a:0', undefined],
  ['-a', undefined],
  ['a" b', undefined],
])('the address %s is %s', (text, formatted) => {
  const address = parseServerAddress(text);
  expect(address && formatServerAddress(address)).toBe(formatted);
});
