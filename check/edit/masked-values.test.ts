/** A quoted line shows only what is known to be harmless. */

import { expect, test } from 'vitest';
import { maskValues } from './masked-values.ts';

test.each([
  ['- { name: COLOUR, value: hush }', '- { name: COLOUR, value: … }'],
  ['{ "name": "A", "value": "hush" }', '{ "name": "A", "value": … }'],
  ['- { name: A, value: hu,sh }', '- { name: A, value: …,… }'],
  ['args: [--key=hush, hush]', 'args: […, …]'],
  ['pin: 481516', 'pin: …'],
  ['data: { name: hush, tries: 3 }', 'data: { name: …, tries: … }'],
  ['httpGet: { path: /ready?key=hush, port: 8080 }', 'httpGet: { path: …, port: 8080 }'],
  ['# was: hush\r\nreplicas: 2 # hush\r\n', '# …\r\nreplicas: 2 # …\r\n'],
  ['script: |\n  name: hush\n\n  hush\nkind: Job', 'script: …\n  …\n\n  …\nkind: Job'],
  ['key: "hush\n  name: hush"', 'key: …\n  …'],
  ['values: |\n  pods: 2\n  login: hush\n', 'values: |\n  pods: 2\n  login: …\n'],
  ['a: &shared hush\nb: *shared\n---\nc: hush', 'a: &shared …\nb: *shared\n---\nc: …'],
  ['name: [hush\n  broken: {', '…\n  …'],
])('%j is masked', (text, masked) => {
  expect(maskValues(text, text)).toEqual({ before: masked, after: masked });
});

test.each([
  'image: example.com/tickets:1.2',
  'ports: [{ name: http, containerPort: 8080 }]',
  'selector: { matchLabels: { app: tickets } }',
  'resources: { limits: { memory: 1Gi } }',
  'lifecycle: { preStop: { sleep: { seconds: 5 } } }',
  'enabled: true',
])('%j stays', (text) => {
  expect(maskValues(text, text).before).toBe(text);
});

test('what an edit sets is shown, but not what it only copies', () => {
  expect(
    maskValues('a: { login: hush }\nspread: none', 'a: { login: hush }\nb: { login: hush }\nspread: zone'),
  ).toEqual({
    before: 'a: { login: … }\nspread: none',
    after: 'a: { login: … }\nb: { login: … }\nspread: zone',
  });
});
