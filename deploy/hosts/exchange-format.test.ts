/**
 * Goal: nobody changes what hosts exchange without seeing whether hosts of the version before can read it.
 *
 * Method: two files have the types of messages and stored values, and the store that members of etcd make of a log. The
 * tests compare them with the sources.
 */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { snapshotOf } from '../../actors/control-plane/etcd/store/snapshot.ts';
import { applyCommand, emptyStore, type StoreCommand } from '../../actors/control-plane/etcd/store/store.ts';
import { exchangeFormats } from './version-skew.ts';

const root = join(import.meta.dirname, '..', '..');
const recordedFile = join(import.meta.dirname, 'exchange-format.txt');
const recordedStore = join(import.meta.dirname, 'exchange-format-store.txt');
/** The files of messages that stay on their node. A node is on one host with all that it runs. */
const local = ['cri.ts', 'device-plugin.ts', 'informer.ts', 'pod-worker.ts'];
/** The files with types of which values may leave a host. */
const sources = [
  'protocol/message.ts',
  ...readdirSync(join(root, 'protocol', 'messages'))
    .filter((name) => !local.includes(name) && !name.endsWith('.test.ts'))
    .map((name) => `protocol/messages/${name}`),
  'actors/control-plane/etcd/store/members.ts',
  'actors/control-plane/etcd/store/store.ts',
  'cluster/cluster-spec.ts',
  'deploy/hosts/cluster-document.ts',
  'trace/hosts/recording-protocol.ts',
];

/** The parts of each type by its name: members with their types, and alternatives. */
type Shapes = ReadonlyMap<string, readonly string[]>;

const advice = `Hosts of the version before cannot read this. Either
  - write what they can read: add an optional field, and keep the others; or
  - let this version read both forms and write the old one, and raise the newest format in \`exchangeFormats.reads\`
    (deploy/hosts/version-skew.ts). The next minor version may write the new form, and raises \`writes\`.
In the second case, and at each release, remove deploy/hosts/exchange-format.txt, and run this test to record the types.`;

function readShapes(): Shapes {
  const shapes = new Map<string, string[]>();
  for (const path of sources) {
    const code = readFileSync(join(root, path), 'utf8').replaceAll(/\/\*[\s\S]*?\*\/|\/\/.*$/gm, '');
    for (const [, name = '', text = ''] of code.matchAll(
      /^export (?:type|interface) (\w+)([\s\S]*?)(?=^(?:\w|\/)|(?![\s\S]))/gm,
    )) {
      // How a type is laid out over lines makes no difference.
      const parts = text.split(/[{}|&;\n]|^ = |Message<|(?<='),/).map((part) => {
        const plain = part.trim().replace(/^readonly |,$/g, '');
        return plain.includes('<') ? plain : plain.replace('>', '');
      });
      // Two files may each have a type of this name.
      const all = [...(shapes.get(name) ?? []), ...parts.filter((part) => /\w/.test(part))];
      shapes.set(name, [...new Set(all)].sort());
    }
  }
  return shapes;
}

function format(shapes: Shapes): string {
  const types = [...shapes].map(([name, parts]) => `${name}\n${parts.map((part) => `  ${part}\n`).join('')}`);
  return `format ${exchangeFormats.reads[1]}\n\n${types.join('\n')}`;
}

function parse(text: string): Shapes {
  const blocks = text.trimEnd().split('\n\n').slice(1);
  return new Map(
    blocks.map((block) => block.split('\n  ') as [string, ...string[]]).map(([name, ...parts]) => [name, parts]),
  );
}

/** Returns what older hosts cannot read, or what they send and this version does not read. */
function findBreaks(before: Shapes, now: Shapes): string[] {
  return [...before].flatMap(([name, parts]) => {
    const present = now.get(name) ?? [];
    const gone = parts.filter((part) => !present.includes(part)).map((part) => `- ${name}: ${part}`);
    // Older hosts leave out a field that they do not know, and take an unknown word for any other one.
    const isReadable = (part: string) => part.includes('?:') || /^'[^']*'$/.test(part);
    const added = present.filter((part) => !parts.includes(part) && !isReadable(part));
    return [...gone, ...added.map((part) => `+ ${name}: ${part}`)];
  });
}

test('hosts of the version before can read what this one writes', () => {
  const shapes = readShapes();
  // What has been added since the last record is free to change until the next one.
  if (!existsSync(recordedFile)) writeFileSync(recordedFile, format(shapes));
  const recorded = readFileSync(recordedFile, 'utf8');
  const breaks = findBreaks(parse(recorded), shapes);
  if (breaks.length > 0) throw new Error(`${breaks.join('\n')}\n${advice}`);
  expect(recorded.split('\n')[0], advice).toBe(format(shapes).split('\n')[0]);
});

test('a changed member, a new duty and a lost word are noticed; what older hosts can leave out is not', () => {
  const before = new Map([['KvTxn', ["'kv.txn'", 'key: string', 'lease?: number']]]);
  const grown = new Map([['KvTxn', ["'kv.txn'", "'kv.txn2'", 'key: string', 'lease?: number', 'note?: string']]]);
  expect(findBreaks(before, before)).toEqual([]);
  expect(findBreaks(before, grown)).toEqual([]);
  const changed = new Map([['KvTxn', ['key: string[]', 'lease?: number', 'mark: string']]]);
  expect(findBreaks(before, changed)).toEqual([
    "- KvTxn: 'kv.txn'",
    '- KvTxn: key: string',
    '+ KvTxn: key: string[]',
    '+ KvTxn: mark: string',
  ]);
});

test('members of etcd of two versions make the same store of the same log', async () => {
  const store = emptyStore({ voters: ['a', 'b'], learners: [] });
  const put = (key: string, lease = 0) => ({ op: 'put', key, value: { key }, lease }) as const;
  const txn = (success: Extract<StoreCommand, { kind: 'txn' }>['txn']['success'], mark?: string): StoreCommand => ({
    kind: 'txn',
    txn: { compare: [{ key: 'x', target: 'version', op: '=', value: 0 }], success, failure: [], ...(mark && { mark }) },
    valueBytes: success.map(() => 10),
    cost: 20,
  });
  const log: StoreCommand[] = [
    { kind: 'grant', id: 7, ttlSeconds: 60 },
    txn([put('a', 7), put('b')], 'first'),
    txn([put('b')]),
    txn([put('b')], 'first'),
    txn([{ op: 'delete', key: 'a', rangeEnd: 'b' }, put('x')]),
    txn([put('never')]),
    { kind: 'compact', revision: 3 },
    { kind: 'alarm', member: 'b' },
    txn([put('c')]),
    { kind: 'disarm' },
    { kind: 'member', change: { do: 'add-learner', member: 'c' } },
    { kind: 'revoke', id: 7 },
  ];
  const replies = log.map((command) => applyCommand(store, command).reply?.type);
  const result = JSON.stringify({ replies, snapshot: snapshotOf(store, log.length, 1) }, undefined, 2);
  await expect(`${result}\n`, advice).toMatchFileSnapshot(recordedStore);
});
