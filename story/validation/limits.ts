/**
 * The limits of a story: past them a run would not end, or would fill the memory. These are the ones that its
 * schema cannot express.
 */

import { fullNodesMax, type NodeGroup, nodesMax } from '../../cluster/cluster-spec.ts';
import { longestDurationMs } from '../../protocol/flags.ts';
import { isHollow } from '../../protocol/hollow-nodes.ts';
import type { Mistake } from '../../protocol/text/input-error.ts';
import type { YamlPath } from '../field-path.ts';
import type { Step, StoryAction } from '../format/step.ts';
import type { Story } from '../format/story.ts';
import { visitStory } from '../schema/validator.ts';
import { alternativeActions } from '../story-actions.ts';
import { peakOf } from '../traffic-rate.ts';
import { formatMs, maxStoryMs, parseMs, parseRate, valuePatterns } from '../value-formats.ts';
import type { YamlSource } from '../yaml-source.ts';

const maxSteps = 100_000;
const maxRequestsPerSecond = 100_000;
// All times of the longest story can then be written with a year of four digits.
const firstYear = 1970;
const lastYear = 9000;

const withCommas = (number: number) => number.toLocaleString('en-US');
const stepsFix = `run at most ${withCommas(maxSteps)} steps; each repetition counts`;

/** Returns the numbers that are past a limit in a story that matches its schema. */
export function findExcesses(source: YamlSource, story: Story): Mistake[] {
  const found = new Map<string, Mistake>();
  const refuse: Refuse = (path, what, fix) => {
    if (!found.has(path.join())) found.set(path.join(), source.mistake(path, what, fix));
  };
  checkTotals(story, refuse);
  visitStory(story, (value, { pattern }, path) => {
    if (typeof value !== 'string' || (pattern !== valuePatterns.duration && pattern !== valuePatterns.interval)) return;
    const mostMs = path.at(-1) === 'within' || path[0] === 'end' ? maxStoryMs : longestDurationMs;
    if (intervalMs(value) > mostMs) refuse(path, `${value} is too long`, `write at most ${formatMs(mostMs)}`);
  });
  for (const [i, { rate }] of (story.traffic ?? []).entries()) {
    if (parseRate(peakOf(rate)) <= maxRequestsPerSecond) continue;
    const fix = `write at most ${maxRequestsPerSecond}/s, and scale the servers down to match`;
    refuse(['traffic', i, 'rate'], `${peakOf(rate)} is too many requests to simulate`, fix);
  }
  for (const [i, { interruptions = '0/s', repair = '1s' }] of (story.cluster?.nodeGroups ?? []).entries()) {
    const path = ['cluster', 'nodeGroups', i];
    const what = 'replaces each machine before it can start';
    if (parseRate(interruptions) > 1)
      refuse([...path, 'interruptions'], `${interruptions} ${what}`, 'write at most 1/s');
    if (parseMs(repair) < 1000) refuse([...path, 'repair'], `${repair} ${what}`, 'write at least 1s');
  }
  const year = Number(story.date?.slice(0, 4));
  if (year < firstYear || year > lastYear)
    refuse(['date'], `the year ${year} is out of range`, `write one from ${firstYear} to ${lastYear}`);
  return [...found.values()];
}

type Refuse = (path: YamlPath, what: string, fix: string) => void;

function intervalMs(text = '0'): number {
  return parseMs(text.replace('about ', ''));
}

/** Adds up nodes, steps and time, and refuses the field with which each sum passes its limit. */
function checkTotals({ cluster = {}, story = [], end }: Story, refuse: Refuse): void {
  const limit = (most: number, describe: (sum: number) => string, fix: string) => {
    let isPassed = false;
    return (path: YamlPath, sum: number) => {
      if (sum > most && !isPassed) refuse(path, describe(sum), fix);
      isPassed ||= sum > most;
    };
  };
  const nodesFix = `start at most ${withCommas(nodesMax)} nodes in all`;
  const checkNodes = limit(nodesMax, (sum) => `brings the cluster to ${withCommas(sum)} nodes`, nodesFix);
  const fullFix = `start at most ${withCommas(fullNodesMax)} full nodes, and make the others hollow`;
  const checkFull = limit(fullNodesMax, (sum) => `brings the cluster to ${withCommas(sum)} full nodes`, fullFix);
  const checkSteps = limit(maxSteps, (sum) => `brings the story to ${withCommas(sum)} steps`, stepsFix);
  const checkTime = limit(maxStoryMs, () => 'makes the story too long', `end it within ${formatMs(maxStoryMs)}`);
  let nodes = 0;
  let fullNodes = 0;
  let steps = 0;
  const addNodes = (path: YamlPath, count: number, group: Omit<NodeGroup, 'count'> = {}) => {
    nodes += count;
    if (!group.hollow && !isHollow(group)) fullNodes += count;
    if (fullNodes > fullNodesMax) checkFull(path, fullNodes);
    else checkNodes(path, nodes);
  };
  const addAction = (path: YamlPath, act: StoryAction, runs: number, atMs: number) => {
    for (const group of [act.join ?? []].flat()) addNodes([...path, 'join'], group.count * runs, group);
    if (end === undefined && act.for !== undefined) checkTime([...path, 'for'], atMs + parseMs(act.for));
    addSteps([...path, 'steps'], act.steps ?? [], runs, atMs);
  };
  const addSteps = (path: YamlPath, group: readonly Step[], groupRuns: number, startMs: number) => {
    let atMs = startMs;
    for (const [i, step] of group.entries()) {
      const { at, after = '0', every, times = 1 } = step;
      const own = [...path, i];
      steps += groupRuns * times;
      checkSteps(times > 1 ? [...own, 'times'] : own, steps);
      atMs = typeof at === 'string' ? Math.max(atMs, startMs + parseMs(at)) : atMs + parseMs(after);
      checkTime([...own, at === undefined ? 'after' : 'at'], atMs);
      // What is repeated after the end of the story does not run.
      const lastMs = end === undefined ? atMs + intervalMs(every) * (times - 1) : atMs;
      checkTime([...own, 'every'], lastMs);
      if (step.random !== undefined && end === undefined) checkTime([...own, 'for'], lastMs + intervalMs(step.for));
      for (const [choice, act] of alternativeActions(step).entries())
        addAction(act === step ? own : [...own, 'random', choice], act, groupRuns * times, lastMs);
    }
  };
  if (typeof cluster.nodes === 'number') addNodes(['cluster', 'nodes'], cluster.nodes);
  else
    for (const [i, group] of (cluster.nodes ?? []).entries())
      addNodes(['cluster', 'nodes', i, 'count'], group.count, group);
  for (const [i, group] of (cluster.nodeGroups ?? []).entries())
    addNodes(['cluster', 'nodeGroups', i, 'min'], group.min ?? 0, group);
  addSteps(['story'], story, 1, 0);
}

/** Returns a mistake if a text plainly has too many steps. To parse it as YAML would take minutes. */
export function findTooManySteps(file: string, text: string): Mistake[] {
  const count = text.length < maxSteps ? 0 : countSteps(text);
  return count > maxSteps ? [{ file, field: 'story', what: `has ${withCommas(count)} steps`, fix: stepsFix }] : [];
}

/** Counts the steps of a story in JSON, or in YAML with a dash before each step. */
function countSteps(text: string): number {
  try {
    const { story } = JSON.parse(text);
    return Array.isArray(story) ? story.length : 0;
  } catch {
    const lines = text.split('\n');
    const first = lines.findIndex((line) => line.startsWith('story:')) + 1;
    const last = lines.findIndex((line, i) => i >= first && /^\w/.test(line));
    const own = first === 0 ? [] : lines.slice(first, last < 0 ? undefined : last);
    const item = own.find((line) => line.trimStart().startsWith('-')) ?? '-';
    const dash = item.slice(0, item.indexOf('-') + 1);
    return own.filter((line) => line.startsWith(dash)).length;
  }
}
