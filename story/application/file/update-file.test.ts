/** Later runs keep what the team has written into `troupe-app.yaml`, and update the rest. */

import { expect, test } from 'vitest';
import { filesInMemory } from '../../../cluster/files/files.ts';
import type { Mistake } from '../../../protocol/text/input-error.ts';
import { readApplicationFile } from '../../application-file.ts';
import { callsOf, learn, workload } from '../testing/small-applications.ts';
import { updateApplicationFile } from './update-file.ts';

const file = 'troupe-app.yaml';

/** Runs on a shop that calls some of its Services, and returns the file afterwards. */
function run(before: string | undefined, called = ['cart', 'ads'], entry: string[] = []) {
  const mistakes: Mistake[] = [];
  const known =
    before === undefined ? undefined : readApplicationFile(file, filesInMemory({ [file]: before }), mistakes)?.known;
  const env = Object.fromEntries(called.map((name) => [`${name.toUpperCase()}_URL`, `http://${name}`]));
  const learnt = learn([workload('shop', { type: 'NodePort', env }), ...called.map((name) => workload(name))], {
    known,
    entry,
  });
  return {
    ...learnt,
    known,
    mistakes,
    text: mistakes.length > 0 ? '' : updateApplicationFile(before, learnt.application),
  };
}

const first = run(undefined).text;
const lineOf = (callee: string) => new RegExp(`    ${callee}: .*\n`);

test('the first run writes a line for each fact, with its origin', () => {
  expect(first).toMatchInlineSnapshot(`
    "# What Troupe knows about this application. Correct it, and commit it: later runs keep your changes and comments.

    # The Services where clients enter. Add their load at busy times as "rate: 50/s".
    entries:
      shop: { port: 80, origin: manifests (type NodePort) }

    # role: server, store (gets no further replicas), worker, telemetry or load-generator.
    # Add "startup: 20s" where you know how long a container takes until it listens.
    workloads:
      shop: { role: server, origin: manifests (has a Service) }
      cart: { role: server, origin: manifests (has a Service) }
      ads: { role: server, origin: manifests (has a Service) }

    # The Services that each workload calls. Delete a call that is wrong, and add those that are missing.
    # need: required (requests fail without it), optional, unsure (both are tried), background, at-start or telemetry.
    calls:
      shop:
        cart: { need: required, port: 80, protocol: http, origin: manifests (env CART_URL) }
        ads: { need: unsure, port: 80, protocol: http, origin: manifests (env ADS_URL) }

    # The findings that you accept, each with a reason, such as "rollout/admin: only used in office hours".
    accept:

    # What Troupe has written above, to recognise your changes. Do not edit it.
    learnt:
      ENTRIES: shop 80
      ads: server
      cart: server
      shop: server; ads unsure 80 http; cart required 80 http
    "
  `);
});

test('a run without news leaves the bytes alone, however they are formatted', () => {
  const odd = first.replace('shop: { port: 80,', 'shop:    {port:   80 ,').replaceAll('\n', '\r\n');
  expect(run(odd).text).toBe(odd);
});

test('new calls are added and stale ones removed, without losing a comment', () => {
  const commented = first.replace(lineOf('ads'), (line) => `    # above\n${line.trimEnd()} # beside\n`);
  const { text } = run(commented, ['cart', 'stock']);
  expect(text).toMatch(lineOf('stock'));
  expect(text).not.toMatch(/\bads\b/);
  expect(text.match(/# (above|beside)/g)).toEqual(['# above', '# beside']);
  expect(run(text, ['cart', 'stock']).text).toBe(text);
});

test('a deleted call stays deleted, even after a run that does not find it', () => {
  const without = run(first.replace(lineOf('ads'), ''), ['cart']).text;
  const later = run(without, ['cart', 'ads', 'stock']);
  expect(callsOf(later)).toEqual(['shop → cart required', 'shop → stock required']);
  expect(later.text).not.toMatch(lineOf('ads'));
});

test('changed and added fields win, in this run and in later ones', () => {
  const corrected = first
    .replace('{ need: required', '{ need: optional, client: { timeout: 2s }')
    .replace('cart: { role: server', 'cart: { role: store, startup: 1m30s')
    .replace('shop: { port: 80', 'shop: { port: 80, rate: 120/m');
  const later = run(run(corrected, ['cart', 'stock']).text, ['cart']);
  expect(later.application).toMatchObject({
    entries: [{ rate: 2 }],
    workloads: [{}, { role: 'store', startupMs: 90_000 }],
    calls: [{ need: 'optional', client: { timeout: '2s' }, origin: { source: 'team' } }],
  });
});

test('a call of the team needs only a word, and one that leads nowhere is named', () => {
  const written = first.replace('calls:\n  shop:', 'calls:\n  cart:\n    ads: optional\n    adz: required\n  shop:');
  const later = run(written);
  expect(callsOf(later)).toContain('cart → ads optional');
  expect(later.notes).toEqual([
    expect.stringMatching(/names adz, but the manifests have no such Service.* Did you mean ads\?/),
  ]);
  expect(later.text).toBe(written);
});

test('an entry from the command line is added, and the others stay', () => {
  const { text, application } = run(first, ['cart', 'ads'], ['cart']);
  expect(application.entries.map(({ service }) => service)).toEqual(['cart']);
  expect(run(text).application.entries.map(({ service }) => service)).toEqual(['cart', 'shop']);
});

test.each(['', '# Ours.\n', '{}', 'calls: {}\n', 'workloads:\n  cart:\n', 'accept: { rollout/shop: at night }\n'])(
  'a file with only %j is completed',
  (written) => {
    const { text } = run(written);
    expect(run(text).text).toBe(text);
    expect(run(text).application).toEqual(run(undefined).application);
    expect(text).toContain(written.match(/# Ours|at night/)?.[0] ?? 'calls');
  },
);

test('mistakes have their line and a fix', () => {
  const { mistakes } = run('calls:\n  shop:\n    cart: { need: optinal }\naccept:\n  rollout/shop: ""\n  shop: fine\n');
  expect(mistakes.map(({ line, fix }) => `${line}: ${fix}`)).toEqual([
    '3: did you mean "optional"?',
    '5: expected: why the team accepts this finding',
    '6: write SCENARIO/WORKLOAD, such as rollout/ui',
  ]);
});
