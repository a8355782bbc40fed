/** Tests that a story is refused exactly where the API server would refuse its nodes. */

import { describe, expect, test } from 'vitest';
import { describeMistake } from '../../protocol/text/input-error.ts';
import { parseStory, type StoryOptions } from '../parse-story.ts';
import { playStory } from '../play/play-story.ts';
import type { RunReporter } from '../play/run-reporter.ts';

const silent: RunReporter = { begin() {}, line() {}, table() {}, end() {} };

const read = (text: string, options?: StoryOptions) =>
  parseStory(`name: a\n${text}`, { file: 'a.yaml', folder: '' }, options);
const withNode = (fields: string) =>
  `cluster: {nodes: [{count: 1, ${fields}}]}\nend: 10s\nexpect: [{cel: nodes.size() == 1}]`;
const registers = (fields: string) => playStory(read(withNode(fields), { isStored: true }), silent).passed;

describe('a node', () => {
  test.each([
    ['zones: [Zone A]', 'zones[0]: "Zone A" is not a valid zone name'],
    ['taints: [{key: a b, effect: NoSchedule}]', 'taints[0].key: "a b" is not a valid taint key'],
    ['taints: [{key: a, value: b/c, effect: NoSchedule}]', 'taints[0].value: "b/c" is not a valid taint value'],
    ['taints: [{key: a, effect: NoExecute}, {key: a, effect: NoExecute}]', 'taints[1].key: there are two taints'],
    ['capacity: {cpu: -1}', 'capacity.cpu: -1 must be greater than or equal to 0'],
    ['capacity: {example.com/fpga: 0.5}', '0.5 must be an integer'],
    [`prefix: ${'n'.repeat(63)}`, 'prefix: the names of its nodes have more than 63 characters'],
  ])('with %s cannot register, so the story is refused', (fields, message) => {
    expect(() => read(withNode(fields))).toThrow(message);
    expect(registers(fields)).toBe(false);
  });

  test.each([
    'zones: [Zone_A.1]',
    'taints: [{key: example.com/a, effect: NoExecute}, {key: example.com/a, value: b, effect: NoSchedule}]',
    'capacity: {cpu: 0.5, example.com/fpga: 2, hugepages-2Mi: 0}',
    `prefix: ${'n'.repeat(62)}`,
  ])('with %s registers', (fields) => {
    expect(read(withNode(fields)).warnings).toEqual([]);
    expect(registers(fields)).toBe(true);
  });
});

test.each([
  ['cluster: {zones: [a, b_]}', 'a.yaml:2:22: cluster.zones[1]'],
  ['cluster: {nodeGroups: [{name: g, max: 1, zones: [b_]}]}', 'cluster.nodeGroups[0].zones[0]'],
  ['story: [{at: 1s, join: {count: 1, zones: [b_]}}]', 'story[0].join.zones[0]'],
  ['story: [{at: 1s, join: [{count: 1, zones: [b_]}]}]', 'story[0].join[0].zones[0]'],
])('zones are checked in %s', (text, place) => {
  expect(() => read(text)).toThrow(`${place}: "b_" is not a valid zone name`);
});

test('the zones of the control plane alone can have any name', () => {
  const { story } = read('cluster: {zones: [Zone A], nodes: [{count: 1, zones: [a]}]}');
  expect(story.cluster?.zones).toEqual(['Zone A']);
});

test('a misspelt resource gets a warning', () => {
  expect(read(withNode('capacity: {cpus: 2}')).warnings.map(describeMistake)).toEqual([
    'a.yaml:2:41: cluster.nodes[0].capacity.cpus: no pod can request "cpus"\n    fix: did you mean "cpu"?',
  ]);
});
