/** The calls that Compose files show, by the rules of the Compose specification. */

import { expect, test } from 'vitest';
import { callsOf, textOf, workload } from '../../story/application/testing/small-applications.ts';
import { read } from './testing/small-files.ts';

const manifests = textOf(workload('web', { type: 'NodePort' }), workload('prices'), workload('stock'));
const others = '  prices: { image: prices }\n  stock: { image: stock }\n';
const readWith = (web: string, more: Record<string, string> = {}) =>
  read({ 'all.yaml': manifests, 'compose.yaml': `services:\n  web: ${web}\n${others}`, ...more });
const shownCalls = (found: ReturnType<typeof read>) => callsOf(found).filter((call) => !call.endsWith('assumed'));

test.each([
  ['{A:-prices}', ['web → prices required']],
  ['{A:-#{B:-prices}}', ['web → prices required']],
  ['{A-#{B-#{C:-stock}}}', ['web → stock required']],
  ['{A:+prices}stock', ['web → stock required']],
  ['{A:?prices}', []],
])('the host $%s is what it is without any variable', (host, calls) => {
  const url = `http://$${host.replaceAll('#', '$')}:80`;
  expect(shownCalls(readWith(`{ image: web, environment: { URL: "${url}" } }`))).toEqual(calls);
});

test('a dependency that is not required is optional, also where a variable names it', () => {
  const dependencies = '{ prices: { required: false }, stock: { required: false } }';
  const found = readWith(`{ image: web, environment: [URL=http://stock], depends_on: ${dependencies} }`);
  expect(shownCalls(found).sort()).toEqual(['web → prices optional', 'web → stock optional']);
});

test('a service has the variables of those that it extends, unless it sets them itself', () => {
  const base = `services:
  root: { environment: { A_URL: "http://prices", B_URL: "http://prices" } }
  base: { extends: root, environment: { A_URL: "http://stock" } }`;
  const web = '{ image: web, extends: { file: .shared/base.yaml, service: base }, environment: { B_URL: none } }';
  expect(shownCalls(readWith(web, { '.shared/base.yaml': base }))).toEqual(['web → stock required']);
});

test('included files are read, each once, and one that is missing is named', () => {
  const found = read({
    'all.yaml': manifests,
    'compose.yaml': 'include: [.a/compose.yaml, { path: [gone.yaml] }]',
    '.a/compose.yaml': `include: [../compose.yaml]\nservices:\n  web: { image: web, depends_on: [stock] }\n${others}`,
  });
  expect(shownCalls(found)).toEqual(['web → stock required']);
  expect(found.notes).toContain(
    'compose.yaml refers to gone.yaml, which is not a file here, so its services are left out.',
  );
});

test.each([
  ['web', 'services extend each other in a circle'],
  ['wbe', 'there is no service "wbe"'],
])('a service that extends %s is refused', (name, what) => {
  expect(readWith(`{ image: web, extends: ${name} }`).mistakes).toMatchObject([
    { file: 'compose.yaml', line: 2, what: expect.stringContaining(what) },
  ]);
});
