/** The commands of the pairs. Each plays a case in its own way, and checks that its step has had its effect. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import { stringify } from 'yaml';
import { storyOfTrace } from '../../page/recorded/trace-page.ts';
import type { KeyChanged } from '../../protocol/messages/etcd.ts';
import { storyEnvironment } from '../../story/expression-environment.ts';
import { StoredObjects } from '../../story/invariants/cluster/stored-objects.ts';
import { evaluateBoolean } from '../../story/invariants/custom/evaluate.ts';
import { compile } from '../../story/invariants/custom/expression.ts';
import { VirtualSite } from '../../story/live/testing/virtual-site.ts';
import { loadStory } from '../../story/load-story.ts';
import { clusterSpecOf } from '../../story/story-cluster.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import type { PairStep } from './steps.ts';

/** A row of the covering array, with its files written. */
export interface PairCase {
  /** The working folder. */
  readonly folder: string;
  /** The story without steps. */
  readonly frame: object;
  readonly step: PairStep;
  /** The files of its manifests, relative to the folder. */
  readonly manifestFiles: readonly string[];
  /** The resource of the object that steps change, with its group. */
  readonly resource: string;
  /** Returns one of some values, by the seed. */
  pick<Value>(values: readonly Value[]): Value;
  /** Runs a command line, and returns what it prints. @throws Error with that text, for another exit code */
  troupe(args: readonly string[], exitCode?: number): Promise<string>;
}

/** When the step is done, in s. */
const stepSecond = 20;

/** Writes the story of a case. Before its step, the program has answered requests, and the effect is not there. */
function writeStory(
  { folder, frame, step }: PairCase,
  change: { step?: object; expect?: object[]; assume?: string[] } = {},
): string {
  const { before = {}, effect, seconds = 3 } = step;
  const story = {
    ...frame,
    traffic: [
      {
        name: 'visitors',
        to: 'http://web.shop/',
        method: 'PUT',
        latency: '20ms',
        rate: '1/s',
        steady: true,
        from: '14s',
        until: '16s',
      },
    ],
    story: [
      { at: '17s', when: { traffic: { success: '100%', p50: '>= 20ms' } }, within: '0s', ...before },
      { at: '19s', ...(!step.prints && { when: { cel: `!(${effect})` }, within: '0s' }) },
      { at: `${stepSecond}s`, ...(change.step ?? step.step) },
    ],
    end: `${stepSecond + seconds}s`,
    expect: change.expect ?? [{ say: 'the step has had its effect', cel: effect }],
    ...(change.assume && { assume: change.assume }),
  };
  writeFileSync(join(folder, 'story.yaml'), stringify(story, { aliasDuplicateObjects: false }));
  return join(folder, 'story.yaml');
}

/** Removes the manifests of a case, and Helm and kubectl from the path. */
function removeSources({ folder, manifestFiles }: PairCase): void {
  for (const file of manifestFiles) rmSync(join(folder, file.split('/', 1)[0] ?? ''), { recursive: true, force: true });
  vi.stubEnv('PATH', '');
}

/** Evaluates the effect of a case on the objects at the end of a trace. */
function effectIn(trace: string, { step }: PairCase, story: string) {
  const script = loadStory([story]);
  const reader = new TraceReader(trace);
  const objects = new StoredObjects();
  let nowMs = 0;
  for (const record of reader.recordsIn(reader.index.blocks)) {
    nowMs = record.atMs;
    if (record.what !== 'message.sent' || record.message.type !== 'key.changed') continue;
    for (const { kv } of (record.message.body as KeyChanged['body']).events) objects.applyChange(kv);
  }
  reader.close();
  const expression = compile(step.effect, storyEnvironment(script.story, script.manifests), 'truth');
  if (!('program' in expression)) throw new Error(expression.what);
  return evaluateBoolean(expression, { objects, now: () => nowMs, cost: () => 0, flow: () => expect.unreachable() });
}

const passed = /the step has had its effect[\s\S]*PASSED/;
/** The invariants wait until the cluster has settled, which takes longer than the story. */
const quickly = '--no-invariants';

export const commands = {
  async run(one) {
    const printed = await one.troupe(['run', writeStory(one)]);
    expect(printed).toMatch(passed);
    expect(printed).toMatch(one.step.prints ?? '');
    expect(printed).not.toContain('left-out');
  },

  async 'record and rerun'(one) {
    expect(await one.troupe(['run', writeStory(one), quickly, '--record', 'run.troupe'])).toMatch(passed);
    removeSources(one);
    expect(await one.troupe(['trace', 'rerun', 'run.troupe'])).toMatch(/^SAME/m);
  },

  async 'what-if'(one) {
    // Without the step, the object that it would create is never there.
    const story = writeStory(one, {
      step: { say: 'nothing happens' },
      expect: [{ cel: `!(${one.step.effect})` }],
      assume: ['no-subject'],
    });
    const change = ['--at', `${stepSecond}s`, '--fault', JSON.stringify(one.step.step), '--record', 'other.troupe'];
    // The effect of a table comes without it.
    await one.troupe(['run', story, quickly, '--record', 'run.troupe'], one.step.prints ? 1 : 0);
    expect(await one.troupe(['trace', 'whatif', 'run.troupe', ...change])).toContain('DIFFERENT');
    expect(effectIn('other.troupe', one, story)).toMatchObject({ holds: true });
  },

  async export(one) {
    await one.troupe(['run', writeStory(one), quickly, '--record', 'run.troupe']);
    // The page of a trace plays its story again.
    const reader = new TraceReader('run.troupe');
    reader.close();
    expect(reader.header && storyOfTrace(reader.header)).toBeDefined();
    removeSources(one);
    const format = one.pick(['perfetto', 'otlp', 'mermaid', 'csv', 'jsonl']);
    const filter = ['--object', `${one.resource}/tea`, '--type', 'object.*'];
    await one.troupe(['trace', 'export', 'run.troupe', '--format', format, ...filter, '-o', 'exported']);
    expect(readFileSync('exported', 'utf8')).toContain('object.create');
    await one.troupe(['import', 'run.troupe', '-o', 'imported.yaml']);
    expect(await one.troupe(['run', 'imported.yaml', quickly])).toMatch(passed);
  },

  async lab(one) {
    const printed = await one.troupe(['lab', 'run', writeStory(one), quickly, '--seeds', '2..2', '--jobs', '1']);
    expect(printed).toMatch(/^PASSED/m);
  },

  async shrink(one) {
    const story = writeStory(one, { expect: [{ say: 'the step has no effect', cel: `!(${one.step.effect})` }] });
    await one.troupe(['lab', 'shrink', story, quickly, '--budget', '2', '--jobs', '1', '-o', 'small.yaml']);
    removeSources(one);
    expect(await one.troupe(['run', 'small.yaml', quickly], 1)).toMatch(/FAILED.*the step has no effect/s);
  },

  // It ignores the steps of a story, so it must not take their missing effect for a finding.
  async explore(one) {
    const story = writeStory(one, { assume: ['dropped-client', 'dropped-expectations', 'no-subject'] });
    const printed = await one.troupe(['lab', 'explore', story, '--runs', '1', '--jobs', '1', '--no-shrink']);
    // The search leaves the steps out, so a claim that a step has removed something may check nothing, or be named as ignored.
    // It must not fail.
    expect(printed).not.toMatch(/(?<!than the story: )the step has had its effect(?!" checked nothing)/);
  },

  // The runner and three hosts with their agents, in virtual time.
  async live(one) {
    const script = loadStory([writeStory(one)]);
    const { stop, verdicts } = new VirtualSite(clusterSpecOf(script.story)).play(script, { isWatched: false });
    if (stop !== undefined) throw new Error(stop.what);
    expect(verdicts).toMatchObject([{ holds: true }]);
  },
} as const satisfies Record<string, (one: PairCase) => Promise<void>>;
