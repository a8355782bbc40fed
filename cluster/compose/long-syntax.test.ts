/** Each way to write a field of a service means what the Compose specification says. */

import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { parseCompose } from './compose-files.ts';
import { longSyntaxOf, mergeFields, withoutField } from './long-syntax.ts';

function read(line: string) {
  const document = parseCompose(`services:\n  api:\n    ${line}\n`, 'shop/compose.yaml');
  return longSyntaxOf({ document, name: 'api', fields: parse(line) }, (text) => text.replace('$PORT', '81'));
}

const tcp = (target: number, published?: number) => ({ target, published, protocol: 'tcp' });

test.each<[string, unknown]>([
  ['environment: [A=1, B=, FROM_SHELL, URL=a=b]', { A: '1', B: '', FROM_SHELL: null, URL: 'a=b' }],
  ['environment: { A: 1, B: "", FROM_SHELL: null, P: $PORT }', { A: '1', B: '', FROM_SHELL: null, P: '81' }],
  ['extra_hosts: ["a:10.0.0.1", "b=::1"]', { a: '10.0.0.1', b: '::1' }],
  [`command: sh -c 'echo a b'`, ['sh', '-c', 'echo a b']],
  ['entrypoint: [sleep, 5]', ['sleep', '5']],
  ['build: ./api', { context: 'shop/api' }],
  ['build: git@example.com:a.git', { context: 'git@example.com:a.git' }],
  ['build: { target: prod, args: [A=1, B] }', { target: 'prod', args: { A: '1', B: null } }],
  ['env_file: .env', { 'shop/.env': true }],
  ['env_file: [{ path: /a }, { path: b, required: false }]', { '/a': true, 'shop/b': false }],
  ['volumes: [/cache]', { '/cache': { type: 'volume' } }],
  ['volumes: ["data:/db/:ro"]', { '/db': { type: 'volume', source: 'data' } }],
  ['volumes: ["../init:/init"]', { '/init': { type: 'bind', source: 'init' } }],
  ['volumes: [{ type: bind, source: a, target: / }]', { '/': { type: 'bind', source: 'shop/a' } }],
  ['tmpfs: "/run:size=1m"', { '/run': { type: 'tmpfs' } }],
  ['secrets: [key, { source: a, target: /etc/b }]', { '/run/secrets/key': 'key', '/etc/b': 'a' }],
  ['configs: [{ source: app }]', { '/app': 'app' }],
  ['depends_on: [db]', { db: {} }],
  ['links: [db, "cache:redis"]', { db: 'db', redis: 'cache' }],
  ['healthcheck: { test: a || b, retries: 2 }', { test: ['CMD-SHELL', 'a || b'], retries: '2' }],
  ['healthcheck: { test: [CMD, a] }', { test: ['CMD', 'a'] }],
  ['healthcheck: { disable: true }', { disable: 'true' }],
  ['image: null', undefined],
  ['cap_add: [$PORT]', ['$PORT']],
])('%s', (line, long) => {
  expect(Object.values(read(line))[0]).toEqual(long);
});

test.each<[string, unknown[]]>([
  ['80, 65535', [tcp(80), tcp(65_535)]],
  ['"127.0.0.1:$PORT:80", "82:80"', [tcp(80, 81), tcp(80, 82)]],
  ['"0:80"', [tcp(80)]],
  ['"90-91:80-81"', [tcp(80, 90), tcp(81, 91)]],
  ['53, 53/udp', [tcp(53), { target: 53, protocol: 'udp' }]],
  ['{ target: 80, published: 81 }, "81:80"', [tcp(80, 81)]],
])('ports: [%s]', (list, ports) => {
  expect(Object.values(read(`ports: [${list}]`).ports as object)).toEqual(ports);
});

test.each([
  ['image: [a]', 'write a text'],
  ['ports: 80', 'write a list'],
  ['deploy: a', 'write a map'],
  [`command: echo 'a`, 'close its quotes'],
  ...['0', '65536', '81-80', 'http'].map((port) => [`ports: [${port}]`, 'write ports from 1 to 65535']),
])('%s is refused at its line: %s', (line, fix) => {
  const mistake = { line: 3, field: `services.api.${line.split(':')[0]}`, fix: expect.stringContaining(fix) };
  expect(() => read(line)).toThrow(expect.objectContaining({ mistakes: [expect.objectContaining(mistake)] }));
});

test('a later file adds to maps, replaces lists, and can reset a single field', () => {
  const earlier = { image: 'a', command: ['a', 'b'], environment: { A: '1', B: '2' } };
  const merged = mergeFields(earlier, { command: ['c'], environment: { B: null, C: '3' } });
  expect(merged).toEqual({ image: 'a', command: ['c'], environment: { A: '1', B: null, C: '3' } });
  expect(withoutField(earlier, ['environment', 'A'])).toEqual({ ...earlier, environment: { B: '2' } });
  expect(withoutField(earlier, ['environment'])).toEqual({ image: 'a', command: ['a', 'b'] });
});
