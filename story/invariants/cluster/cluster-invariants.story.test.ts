/** Each invariant finds the component that violates it, and reports nothing for a correct cluster. */

import pc from 'picocolors';
import { expect, test } from 'vitest';
import type { ActorDefinition } from '../../../protocol/actor.ts';
import { parseStory } from '../../parse-story.ts';
import { ClusterInvariants } from '../../play/cluster-invariants.ts';
import { playStory } from '../../play/play-story.ts';
import { consoleReporter } from '../../report/console-reporter.ts';
import { livenessProperties, safetyInvariants } from './built-in.ts';
import { assertionsHold } from './crashes.ts';
import { clusterMutants } from './testing/wrong-clusters.ts';

const nobody = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };

/** Runs a story and returns the violations. */
function watch(story: string, cast?: readonly ActorDefinition[]): { expected: string; what: string }[] {
  const invariants = new ClusterInvariants();
  const { verdicts } = playStory(parseStory(story, { file: 'a.yaml', folder: '' }), nobody, invariants, cast);
  return [
    ...invariants.violations.map(({ invariant, what }) => ({ expected: invariant, what })),
    ...verdicts.filter(({ holds }) => !holds).map(({ expected, seen }) => ({ expected, what: seen })),
  ];
}

test.each(clusterMutants)('the invariants find that $wrong', ({ story, cast, says: [expected, what] }) => {
  const found = watch(story, cast).filter((one) => one.expected === expected);
  expect(found.map((one) => one.what).join('\n')).toMatch(new RegExp(what.source, 'm'));
});

test.each(clusterMutants)('they report nothing in a correct cluster for the story in which $wrong', ({ story }) => {
  expect(watch(story)).toEqual([]);
});

test('a violation with its time makes a story fail that passed otherwise', () => {
  const { story, cast } = clusterMutants.find(({ wrong }) => wrong === 'a kubelet runs the pods of all nodes') ?? {};
  const invariants = new ClusterInvariants();
  const played = playStory(parseStory(story ?? '', { file: 'a.yaml', folder: '' }), nobody, invariants, cast);
  expect(played.passed).toBe(true);
  const lines: string[] = [];
  const paper = { print: (line: string) => lines.push(line), width: 120, colours: pc.createColors(false) };
  consoleReporter(paper, { quiet: true }).end(invariants.addResults(played));
  expect(lines[0]).toMatch(/^✗ 0:\d\d\.\d {2}no pod runs twice at once: pod default\/web runs on node-\d/);
  expect(lines.at(-1)).toMatch(/^FAILED/);
});

test('each invariant has a mutant', () => {
  // No component can break a program's assertion. The program that does is in test/go/assertions.live.test.ts.
  const seen = new Set([...clusterMutants.map(({ says: [invariant] }) => invariant), assertionsHold.name]);
  expect(
    [...safetyInvariants, ...livenessProperties].map(({ name }) => name).filter((name) => !seen.has(name)),
  ).toEqual([]);
});
