/** `npm run check:all` leaves no check out, and the docs quote what it has measured. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { formatTally } from '../live-stories/tally.ts';
import { afterCrash, describeLastRun, quoteOf, quotingPages, renewQuote, root } from './figures.ts';
import { parts, partsNamed } from './parts.ts';

const read = (path: string) => readFileSync(join(root, path), 'utf8');

test.each(quotingPages)('%s has the figures of the last run', async (page) => {
  await expect(renewQuote(page)).toMatchFileSnapshot(join(root, page));
});

test('each tier and each check is a part, and the daily workflow plays every part', () => {
  const scripts = Object.keys(JSON.parse(read('package.json')).scripts).filter((name) =>
    /^(test|check):(?!all)/.test(name),
  );
  const commands = Object.values(parts).map(({ command }) => command);
  expect(scripts.filter((name) => !commands.some((command) => command.startsWith(`npm run ${name}`)))).toEqual([]);
  const daily: string[] = parse(read('.github/workflows/daily.yaml')).jobs.check.strategy.matrix.part;
  expect(daily.flatMap(partsNamed)).toEqual(Object.keys(parts));
});

test.each([
  ['conformance', '445 passed, 1 failed; 0 not as failing.md says', { passed: 445, failed: 1, skipped: 0 }],
  [
    'other-specs',
    '14 skipped themselves\n9 passed, 5 failed; 0 not as failing.md says',
    { passed: 9, failed: 5, skipped: 14 },
  ],
  [
    'outages',
    'seeds 1..20: 23 outages fail only without the fix; 1 other does not',
    { seeds: 20, right: 23, wrong: 1 },
  ],
  [
    'hosts',
    formatTally([
      ['same verdict', ''],
      ['same verdict', ''],
      ['differs', ''],
      ['not run', ''],
    ]),
    { same: 2, differ: 1, unfit: 0, notRun: 1 },
  ],
  [
    'pull-requests',
    '19 of 20 failed, as they should\n\nright  a\n20 of 21 passed, as they should',
    { caught: 19, weakening: 20, passed: 20, harmless: 21 },
  ],
  ['bench:start', '{"readySeconds":6.5}', { readySeconds: 6.5 }],
])('%s has figures only if it has printed them', (name, ending, figures) => {
  expect(parts[name]?.figuresIn?.(`before\n${ending}\n`)).toEqual(figures);
  expect(parts[name]?.figuresIn?.('it does not build\n')).toBeUndefined();
});

test('a page quotes two digits of a benchmark, and nothing of a part that has not run', () => {
  const result = { isPassed: true, commit: 'abc', date: '2030-01-02', figures: { requestsPerSecond: 18_518 } };
  const text = quoteOf('docs/reference/performance.md', { 'bench:serving': result });
  expect(text).toMatch(/\| 19,000 requests a second +\| `serving` \| 2030-01-02, `abc` \|/);
  expect(text).not.toContain('`start`');
  expect(quoteOf('docs/reference/live-stories.md', {})).toBe('<!-- figures -->\n\n<!-- end of figures -->');
});

test('a part that has crashed is not shown as passed, and its daily job uploads only what it has written', () => {
  const hosts = afterCrash({ isPassed: true, commit: 'old', figures: { same: 62 } }, 'new');
  expect([hosts.isPassed, describeLastRun('hosts', { hosts })]).toEqual([false, 'crashed new']);
  expect(quoteOf('docs/reference/live-stories.md', { hosts })).toMatch(/62 stories .*\(old\)/);
  const [run, upload] = parse(read('.github/workflows/daily.yaml')).jobs.check.steps.slice(-2);
  expect(upload.with.path).toBe(run.env.TROUPE_RESULTS);
});
