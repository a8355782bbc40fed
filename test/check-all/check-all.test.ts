/** `npm run check:all` leaves no check out, and the docs quote what it has measured. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { describeLastRun, quoteOf, quotingPages, renewQuote, root } from './figures.ts';
import { parts, partsNamed } from './parts.ts';

const read = (path: string) => readFileSync(join(root, path), 'utf8');

test.each(quotingPages)('%s has the figures of the last run', async (page) => {
  await expect(renewQuote(page)).toMatchFileSnapshot(join(root, page));
});

test('each tier and each check is a part, and the daily workflow plays every part', () => {
  const scripts = Object.keys(JSON.parse(read('package.json')).scripts).filter((name) =>
    /^(test|check):(?!all)/.test(name),
  );
  const commands = Object.values(parts).map(({ command }) => command.replace(' --silent', ''));
  expect(scripts.filter((name) => !commands.some((command) => command.startsWith(`npm run ${name}`)))).toEqual([]);
  const daily: string[] = parse(read('.github/workflows/daily.yaml')).jobs.check.strategy.matrix.part;
  expect(daily.flatMap(partsNamed)).toEqual(Object.keys(parts));
});

test('the final commit of a release needs the tiers, the upgrade and conformance, within two hours', () => {
  const finals = Object.entries(parts).filter(([, { step }]) => step === 'final');
  const tiers = ['test', 'stories', 'live', 'soak'];
  expect(finals.map(([name]) => name)).toEqual([...tiers, 'upgrade', 'conformance']);
  expect(finals.reduce((sum, [, { minutes }]) => sum + minutes, 0)).toBeLessThanOrEqual(120);
});

test.each([
  ['test', ['test']],
  ['bench:start', ['bench:start']],
  ['fast-forward', ['fast-forward']],
  ['real', []],
])('the word %s names the parts %j', (word, names) => {
  expect(partsNamed(word)).toEqual(names);
});

test('a page quotes two digits of a benchmark, and nothing of a part that has not run', () => {
  const result = { isPassed: true, commit: 'abc', date: '2030-01-02', figures: { requestsPerSecond: 18_518 } };
  const text = quoteOf('docs/reference/performance.md', { 'bench:serving': result });
  expect(text).toMatch(/\| 19,000 requests a second +\| `serving` \|/);
  expect(text).toContain('(2030-01-02, `abc`)');
  expect(text).not.toContain('`start`');
  expect(quoteOf('docs/reference/live-stories.md', {})).toBe('<!-- figures -->\n\n<!-- end of figures -->');
});

test('the comparison with the last release is in words, without the keys of its figures', () => {
  const figures = { check: 1.074, 'check-memory': 0.96, 'check-first-round': 1.13 };
  const text = quoteOf('docs/reference/performance.md', {
    'bench:release': { isPassed: true, commit: 'abc', figures },
  });
  expect(text).toMatch(/12 workloads, with fixes \| 1\.07 × +\| 0\.96 ×/);
  expect(text).not.toMatch(/check-|guestbook/);
});

test('a part that has crashed is not shown as passed, and its daily job uploads only what it has written', () => {
  const hosts = { isPassed: false, commit: 'old', figures: { same: 62 }, crashedAt: 'new' };
  expect(describeLastRun('hosts', { hosts })).toBe('crashed new');
  expect(quoteOf('docs/reference/live-stories.md', { hosts })).toMatch(/62 stories .*\(old\)/);
  const [run, upload] = parse(read('.github/workflows/daily.yaml')).jobs.check.steps.slice(-2);
  expect(upload.with.path).toBe(run.env.TROUPE_RESULTS);
});

test('a daily job without its runner only says that it was skipped', () => {
  const [note, ...others] = parse(read('.github/workflows/daily.yaml')).jobs.check.steps;
  expect(note).toEqual({ if: "env.HAS_RUNNER == 'false'", run: expect.stringContaining('was skipped') });
  for (const step of others) expect(step.if).toContain("env.HAS_RUNNER == 'true'");
});
