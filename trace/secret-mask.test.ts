/** No line of a Secret survives the mask, as it is or as real encoders write it. */

import { stringify as stringifyQuery } from 'node:querystring';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { stringify as stringifyYaml } from 'yaml';
import { SecretMask } from './secret-mask.ts';

const base64 = (text: string) => Buffer.from(text).toString('base64');

function maskOf(value: string): SecretMask {
  const mask = new SecretMask();
  mask.addObject({ kind: 'Secret', metadata: { name: 'a' }, data: { key: base64(value) } });
  return mask;
}

const word = fc.stringMatching(/^[a-z0-9]{12}$/);
const separator = fc.constantFrom(' = ', '"', "'", '\\', '<&>', '/+?', 'à', '€', '\t', '(!*)');
/** Each line has words that no other text has, between characters that encoders change. */
const line = fc.tuple(word, separator, word).map((parts) => parts.join(''));
const value = fc
  .tuple(fc.array(line, { minLength: 1, maxLength: 5 }), fc.constantFrom('\n', '\r\n', '\n  '), fc.boolean())
  .map(([lines, between, isEnded]) => lines.join(between) + (isEnded ? '\n' : ''));
const yaml = (defaultStringType: 'QUOTE_DOUBLE' | 'QUOTE_SINGLE' | 'BLOCK_LITERAL') => (text: string) =>
  stringifyYaml({ text }, { defaultStringType, lineWidth: 0 });

const encoders: Record<string, (text: string) => string> = {
  plain: (text) => `found ${text} there`,
  JSON: (text) => JSON.stringify({ text }),
  "Go's JSON": (text) => JSON.stringify(text).replace('<&>', '\\u003c\\u0026\\u003e'),
  'YAML in double quotes': yaml('QUOTE_DOUBLE'),
  'YAML in single quotes': yaml('QUOTE_SINGLE'),
  'a block of YAML': yaml('BLOCK_LITERAL'),
  'a part of a URL': (text) => `/login?${stringifyQuery({ text })}`,
  Base64: base64,
  'Base64 for URLs': (text) => Buffer.from(text).toString('base64url'),
  'Base64 after one byte': (text) => base64(`:${text}`),
  'Base64 after two bytes': (text) => base64(`u:${text}.`),
  'Base64 in lines of 76': (text) => base64(text).replace(/.{76}/g, '$&\n'),
};

/** Returns a text, and what each of its runs of Base64 can stand for. */
function readingsOf(text: string): string {
  const runs = text.match(/[\w+/-]{8,}/g) ?? [];
  const decoded = runs.flatMap((run) => [0, 1, 2, 3].map((from) => Buffer.from(run.slice(from), 'base64').toString()));
  return [text, ...decoded].join('\n');
}

test.each(Object.entries(encoders))('a value is masked in a log that has it as %s', async (_, encode) => {
  const check = (secret: string) => {
    const words = secret.match(/[a-z0-9]{12}/g) ?? [];
    const leaked = (text: string) => words.filter((one) => readingsOf(text).includes(one));
    const log = encode(secret).split('\n');
    expect(leaked(log.join('\n'))).not.toEqual([]);
    expect(leaked(maskOf(secret).hide({ log }).log.join('\n'))).toEqual([]);
  };
  await fc.assert(fc.property(value, check), { numRuns: 50 });
});

test("annotations are masked, also the Secret's own, and names are not", () => {
  const metadata = { name: 'postgres', annotations: { copy: 'is postgres' } };
  const hidden = { name: 'postgres', annotations: { copy: 'is (masked)' } };
  for (const kind of ['Pod', 'Secret']) expect(maskOf('postgres').hide({ kind, metadata }).metadata).toEqual(hidden);
});

test('the last applied configuration of a Secret is masked whole', () => {
  const annotations = { 'kubectl.kubernetes.io/last-applied-configuration': '{"stringData":{"pin":"1234"}}' };
  const { metadata } = new SecretMask().hide({ kind: 'Secret', metadata: { annotations } });
  expect(Object.values(metadata.annotations)).toEqual(['(masked 1)']);
});

test('short lines of a value stay, and a short value is masked only where it is the whole text', () => {
  expect(maskOf('{\n  "key": "plum-teapot"\n}').hide({ log: ['{', ' "key": "plum-teapot"'] }).log).toEqual([
    '{',
    ' (masked)',
  ]);
  expect(maskOf('1234').hide({ log: ['1234', 'port 1234'] }).log).toEqual(['(masked)', 'port 1234']);
});

test('an annotation is masked although its object was seen before the Secret, and a short one never', () => {
  const pod = { kind: 'Pod', metadata: { annotations: { copy: 'plum-teapot', revision: '1' } } };
  const mask = maskOf('1');
  mask.hide(pod);
  mask.addObject({ kind: 'Secret', stringData: { key: 'plum-teapot' } });
  expect(mask.hide(pod).metadata.annotations).toEqual({ copy: '(masked)', revision: '1' });
});

test.each([
  'user = shop\npassword = plum-teapot\n',
  '{"user":"shop","apiToken":"plum-teapot"}',
  "user: shop\nsecret_key: 'plum-teapot'",
  'User=shop;Pwd=plum-teapot;Port=1',
  'postgres://shop:plum-teapot@db/orders',
])('the password within %j is masked on its own', (secret) => {
  expect(maskOf(secret).hideIn('shop logs in with plum-teapot')).toBe('shop logs in with (masked)');
});

test.each(['x', 'Zq7x9', 'p@ss/word'])(
  'an export has no password %s of a URL, whether or not a Secret has it',
  (password) => {
    const recordOf = (word: string) => {
      const url = `postgres://app:${word}@db/app`;
      const pod = { kind: 'Pod', metadata: {}, spec: { env: [{ name: 'URL', value: url }] } };
      return { pod, env: { URL: url }, text: `cannot reach ${url} now`, other: 'http://db:80/@scope' };
    };
    for (const mask of [maskOf(password), new SecretMask({ isForExport: true })])
      for (const hidden of [mask.hide(recordOf(password)), mask.hideInPage(recordOf(password))])
        expect(hidden).toEqual(recordOf('(masked)'));
  },
);

test('a saved state whose objects refer to each other is masked', () => {
  const mask = new SecretMask();
  mask.addObject({ kind: 'Secret', metadata: { name: 'key' }, stringData: { key: 'correct-horse' } });
  const socket = { text: 'AUTH correct-horse', timer: {} };
  socket.timer = { socket };
  const record = { what: 'actor.saved', atMs: 0, clockMs: 0, host: '', address: 'a', state: { socket } } as const;
  mask.handleRecord(record);
  expect(mask.hide(record).state).toEqual({ socket: { text: 'AUTH (masked)', timer: { socket: '(circular)' } } });
});
