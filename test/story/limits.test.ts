/** Tests of the limits of a story. */

import { describe, expect, test } from 'vitest';
import { cluster } from '../../cli/testing/world/cluster.ts';
import { describeMistake, InputError } from '../../protocol/text/input-error.ts';
import { parseStory, type StoryOptions } from '../../story/parse-story.ts';

/** Returns the mistakes of a story, each on one line. */
function mistakesOf(text: string, options?: StoryOptions): string[] {
  try {
    parseStory(text.startsWith('{') ? text : `name: a\n${text}`, { file: 'a.yaml', folder: '' }, options);
    return [];
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return error.mistakes.map((mistake) => describeMistake(mistake).replaceAll(/\s+/g, ' '));
  }
}

const traffic = (fields: string) => `traffic: [{ name: a, to: "http://a/", ${fields} }]`;
const cut = 'cut: { node: node-1 }';

const excesses = [
  [traffic('rate: 100001/s'), 'traffic[0].rate', 'write at most 100000/s'],
  [traffic('rate: 1/s, client: { retries: 10001 }'), 'traffic[0].client.retries', 'write at most 10000'],
  ['end: 99999999999999999999h', 'end', 'write at most 10000h'],
  ['story: [{ at: 10001h }]', 'story[0].at', 'end it within 10000h'],
  ['story: [{ after: 6000h }, { steps: [{ after: 6000h }] }]', 'story[1].steps[0].after', 'end it within 10000h'],
  ['story: [{ say: a, every: about 1000h, times: 12 }]', 'story[0].every', 'end it within 10000h'],
  [`story: [{ ${cut}, for: 10001h }]`, 'story[0].for', 'end it within 10000h'],
  [`story: [{ random: [{ ${cut} }], for: 10001h }]`, 'story[0].for', 'end it within 10000h'],
  ['eventually: [{ ready: all, within: 10001h }]', 'eventually[0].within', 'write at most 10000h'],
  ['story: [{ say: a, every: 1ms, times: 1000000000 }]', 'story[0].times', 'at most 100,000 steps'],
  [
    'story: [{ every: 1s, times: 400, steps: [{ say: a, every: 1s, times: 400 }] }]',
    'story[0].steps[0].times',
    'at most 100,000 steps',
  ],
  ['cluster: { nodes: [{ count: 40000 }, { count: 40000 }] }', 'cluster.nodes[1].count', 'at most 65,000 full nodes'],
  ['story: [{ join: { count: 1000 }, every: 1s, times: 66 }]', 'story[0].join', 'at most 65,000 full nodes'],
  [
    'cluster: { nodeGroups: [{ name: a, max: 1, interruptions: 2/s }] }',
    'cluster.nodeGroups[0].interruptions',
    'write at most 1/s',
  ],
  [
    'cluster: { nodeGroups: [{ name: a, max: 1, boot: 9999999h }] }',
    'cluster.nodeGroups[0].boot',
    'write at most 2562047h',
  ],
  ['cluster: { nodeGroups: [{ name: a, max: 1, repair: 0s }] }', 'cluster.nodeGroups[0].repair', 'write at least 1s'],
  ['date: "9999-12-31T23:59:59Z"', 'date', 'from 1970 to 9000'],
] as const;

describe('a story past a limit', () => {
  test.each(excesses)('is refused with its file, field and fix: %s', (text, field, fix) => {
    const [mistake, ...others] = mistakesOf(text);
    expect(mistake).toMatch(/^a\.yaml:2:\d+/);
    expect(mistake).toContain(` ${field}: `);
    expect(mistake).toContain(fix);
    expect(others).toEqual([]);
  });

  test('opens from a trace or a data folder', () => {
    const stored = excesses.filter(([, , fix]) => !fix.includes('nodes'));
    expect(stored.flatMap(([text]) => mistakesOf(text, { isStored: true }))).toEqual([]);
  });

  test('is refused where an option or a variant makes it so', () => {
    expect(mistakesOf('', { set: ['end=10001h'], isStored: true })).toEqual([expect.stringMatching(/^--set end=/)]);
    expect(mistakesOf('variants: { long: { set: { end: 10001h } } }')).toEqual([expect.stringContaining('10000h')]);
  });

  test('is refused before it is parsed if it has too many steps', () => {
    const refusal = [expect.stringMatching(/^a\.yaml: story: has 100,001 steps/)];
    expect(mistakesOf(`story:\n${'  - show:\n      - pods\n'.repeat(100_001)}end: 1m`)).toEqual(refusal);
    expect(mistakesOf(JSON.stringify({ name: 'a', story: Array(100_001).fill({ say: 'a' }) }))).toEqual(refusal);
  });

  test('is refused in a test of a user', () => {
    const world = cluster({ nodes: 0 });
    expect(() => world.runFor('10001h')).toThrow('write at most 10000h');
    expect(() => world.until(() => false, { within: '10001h' })).toThrow('write at most 10000h');
  });
});

test.each([
  traffic('rate: 100000/s, client: { retries: 10000, backoff: 0s }'),
  'end: 10000h\ncluster: { certificates: { ca: 87600h } }',
  'story: [{ say: a, every: 10s, times: 100000 }]',
  `story: [{ ${cut}, for: 99999h }]\nend: 1h`,
])('a story within the limits is valid: %s', (text) => {
  expect(mistakesOf(text)).toEqual([]);
});
