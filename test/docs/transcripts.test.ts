/** No transcript escapes the tests, and they notice what differs. */

import { expect, test } from 'vitest';
import { isExcerpt, isLiveExcerpt, renewExcerpt, renewLiveExcerpt } from './excerpts.ts';
import { parsePage, readPages, withOutputs } from './transcripts.ts';

test('every block with a prompt is a console block, which a test runs', () => {
  const unchecked = readPages().flatMap(({ path, uncheckedBlocks }) =>
    uncheckedBlocks.map((line) => `${path}:${line}`),
  );
  expect(unchecked).toEqual([]);
});

const printed = ['title', '0:01 web-a ready', '0:02 web-b ready', '', '812 messages', 'PASSED'];

test.each([
  [printed, true],
  [['...', '0:02 web-b ready', '...', 'PASSED'], true],
  [['title', '0:01 ... ready', '...'], true],
  [['...', '813 messages', 'PASSED'], false],
  [['title', '0:02 web-b ready', '...'], false],
  [['...', '812 messages'], false],
  [['...', 'PASSED', '...', 'title', '...'], false],
])('%j is an excerpt of an output: %s', (shown, is) => {
  expect(isExcerpt(shown, printed)).toBe(is);
});

test('the figures of a live cluster may differ, but not its words', () => {
  const live = ['NAME   READY   AGE', 'web-5d8f6c9b7d-4kx2p   1/1   Running   1m8s'];
  expect(isLiveExcerpt(['web-7c9dd5-bb2zz 1/1 Running 8s'], live)).toBe(true);
  expect(isLiveExcerpt(['web-5d8f6c9b7d-4kx2p 1/1 Pending 8s'], live)).toBe(false);
});

test('a renewed excerpt has the corresponding lines, and keeps its omissions', () => {
  const shown = ['  ...', '0:05 web-b ready', '  ...', '990 messages', 'FAILED'];
  expect(renewExcerpt(shown, printed)).toEqual(['  ...', '0:02 web-b ready', '  ...', '812 messages', 'PASSED']);
  expect(() => renewExcerpt(['id,type', '1,a', '2,b'], ['id,type'])).toThrow('but it printed');
  expect(() => renewExcerpt(shown, ['there is no such option'])).toThrow('but it printed\nthere is no such option');
});

test('a renewed table takes no row from another table, even one that is more like the old row', () => {
  const lost = ['LOST   MEDIAN', '1   70   the baseline', '2   40   -9 to -2   better'];
  const latency = ['LATENCY   MEDIAN', '1   6   the baseline', '2   6   0 to 0   no clear difference'];
  const shown = ['LOST   MEDIAN', '1   64   the baseline', '2   62   -9 to 2   no clear difference', '...'];
  expect(renewExcerpt(shown, [...lost, '', ...latency])).toEqual([...lost, '...']);
});

test('a renewed excerpt of a live cluster changes words, but neither figures nor its length', () => {
  const shown = ['nodes ready 100/100', 'Ctrl-C ends this host'];
  const live = ['nodes ready 0/10', 'nodes ready 10/10', 'Ctrl-C stops this host'];
  expect(renewLiveExcerpt(shown, live)).toEqual(['nodes ready 100/100', 'Ctrl-C stops this host']);
});

test('a line that was cut is renewed at the same width', () => {
  const long = '0:02 web-b ready, after its image was pulled and its probes had all passed';
  expect(renewExcerpt(['0:05 web-b ready, ...'], [long])).toEqual(['0:02 web-b ready, ...']);
});

test('a page is read with its files and steps, and written with other output', () => {
  const block = (info: string, ...lines: string[]) => [`\`\`\`${info}`, ...lines, '```'].join('\n');
  const story = ['$ troupe run a.yaml \\', '  --seed 2', '...', '$ kubectl get pods', '$ troupe status', 'none'];
  const text = [block('yaml file=a.yaml', 'name: a'), block('console', ...story), block('sh', '$ ls')].join('\n');
  const page = parsePage('page.md', text);
  const [run, status] = page.transcripts[0]?.steps ?? [];
  expect(page.transcripts[0]?.files).toEqual(new Map([['a.yaml', 'name: a\n']]));
  expect(run).toMatchObject({ command: 'troupe run a.yaml \\\n  --seed 2', output: ['...', '$ kubectl get pods'] });
  expect(page.uncheckedBlocks).toEqual([12]);
  const outputs = new Map([
    [run!, ['PASSED']],
    [status!, ['one', 'two']],
  ]);
  expect(withOutputs(page, outputs)).toBe(
    text.replace('...\n$ kubectl get pods', 'PASSED').replace('none', 'one\ntwo'),
  );
});
