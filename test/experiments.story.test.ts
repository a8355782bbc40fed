/** The shipped stories and those in the docs: each one passes, has a page, and its trace can be run again. */

import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { actorDefinitions } from '../cluster/components.ts';
import { runOnce } from '../lab/runs/trial/run-once.ts';
import { loadStory } from '../story/load-story.ts';
import type { RunOutcome } from '../story/outcome.ts';
import { parseStory } from '../story/parse-story.ts';
import type { RunObserver } from '../story/play/run-observer.ts';
import type { RunReporter } from '../story/play/run-reporter.ts';
import type { PreparedStory } from '../story/prepared-story.ts';
import { storySchema } from '../story/schema/story.ts';
import { builtProgram } from './built.ts';
import { playsAllCases, sample } from './sample.ts';

const folder = join(import.meta.dirname, '..', 'experiments');
const pages = join(folder, '..', 'docs', 'examples', 'experiments');
const stories = readdirSync(folder).filter((file) => file.endsWith('.yaml'));
const main = join(builtProgram(), 'cli', 'main.js');
const traces = mkdtempSync(join(tmpdir(), 'troupe-experiments-'));
afterAll(() => rmSync(traces, { recursive: true }));

interface PlayedStory {
  readonly outcome: RunOutcome;
  readonly lines: readonly string[];
}

/** The stages at which a sync or a request has waited, each with the name of its table. */
const enteredStages = new Set<string>();

/**
 * A sync never waits where it begins. Any request can wait for a seat where it begins, for the lease of an Event, and for
 * webhooks and the processor of a busy API server, which only outages have.
 */
const commonStages = new Set(['begin', 'begun', 'leasing', 'webhooks', 'answering']);

/** Notes the stages of a run after each step of a controller or an API server. */
const stageObserver: RunObserver = {
  begin(engine) {
    const workers = new Set<string>();
    return {
      spawned: ({ address, kind }) => {
        if (actorDefinitions.some((one) => one.kind === kind && one.stages !== undefined)) workers.add(address);
      },
      stepped: (address) => {
        if (!workers.has(address)) return;
        for (const { table, stage } of engine.summarizeActor(address)?.activities ?? [])
          enteredStages.add(`${table} ${stage}`);
      },
    };
  },
};

/** Plays a story and returns its outcome and all lines of its timeline. */
function playToEnd(story: PreparedStory, observers: readonly RunObserver[] = []): PlayedStory {
  const lines: string[] = [];
  const reporter: RunReporter = {
    begin: () => {},
    line: ({ who, text }) => lines.push(`${who} ${text}`),
    table: () => {},
    end: () => {},
  };
  const { outcome, error } = runOnce(story, reporter, { observers });
  if (outcome === undefined) throw error;
  return { outcome, lines };
}

/** What was played of the shipped stories, by file. */
const played = new Map<string, PlayedStory>();

/** Plays a shipped story, once for all tests. */
function playShipped(file: string): PlayedStory {
  const result = played.get(file) ?? playToEnd(loadStory([join(folder, file)]), [stageObserver]);
  played.set(file, result);
  return result;
}

function expectPassed({ outcome }: PlayedStory): void {
  const failed = outcome.verdicts.filter(({ holds }) => !holds).map(({ expected, seen }) => `${expected}: ${seen}`);
  expect([...failed, outcome.stop?.what].filter((word) => word !== undefined)).toEqual([]);
  expect(outcome.passed).toBe(true);
}

/** Runs the program, and returns the fingerprint of the run. */
function fingerprintOf(...args: string[]): string | undefined {
  const { status, stdout, stderr } = spawnSync(process.execPath, [main, ...args], { encoding: 'utf8' });
  expect(status, stdout + stderr).toBe(0);
  return /fingerprint (\w{16})/.exec(stdout)?.[1];
}

describe('the shipped story', () => {
  test.each(sample(stories))('%s passes, and accepts all that it assumes', (file) => {
    expectPassed(playShipped(file));
    expect(playShipped(file).outcome.assumptions).toEqual([]);
  });

  test.each(stories)('%s is listed in the index, with its page', (file) => {
    const index = readFileSync(join(pages, 'README.md'), 'utf8');
    const [, page = ''] = new RegExp(`\\[${basename(file, '.yaml')}\\]\\((.+?)\\)`).exec(index) ?? [];
    expect(page, `docs/examples/experiments/README.md has a row for ${file}`).not.toBe('');
    const isShown = readFileSync(join(pages, page), 'utf8').includes(`experiments/${file}`);
    expect(isShown, `${page} shows how to run it`).toBe(true);
  });

  test('control-plane.yaml has the same fingerprint when it is recorded, and when its trace is run again', () => {
    const file = 'control-plane.yaml';
    const trace = join(traces, file);
    const { fingerprint } = playShipped(file).outcome;
    expect(fingerprintOf('run', join(folder, file), '--record', trace, '--quiet')).toBe(fingerprint);
    expect(fingerprintOf('trace', 'rerun', trace)).toBe(fingerprint);
  });

  test('guestbook.yaml shows the death of a node, the eviction and the recovery', () => {
    const { lines } = playShipped('guestbook.yaml');
    const firstLineMatching = (pattern: RegExp) => lines.findIndex((line) => pattern.test(line));
    const expectedEvents = [
      /^story crash node node-\d$/,
      /^node-controller node-\d NotReady$/,
      /^taint-eviction-controller evicts /,
      /^replication-controller created frontend-\w+.* for rc\/frontend$/,
      /^story everything applied is ready again$/,
    ];
    const indexes = expectedEvents.map((pattern) =>
      lines.findIndex((line, i) => i > firstLineMatching(expectedEvents[0] as RegExp) - 1 && pattern.test(line)),
    );
    expect(indexes.every((index) => index >= 0)).toBe(true);
    expect(indexes).toEqual([...indexes].sort((a, b) => a - b));
  });
});

// It needs the runs of all stories.
if (playsAllCases())
  test('only these stages of syncs and requests are entered in no story', () => {
    for (const file of stories) playShipped(file);
    expectPassed(playToEnd(loadStory([join(import.meta.dirname, 'busy-cluster.yaml')]), [stageObserver]));
    const unseen = actorDefinitions.flatMap(({ stages = {} }) =>
      Object.entries(stages).flatMap(([table, outline]) => {
        const names = Object.keys(outline).filter(
          (name) => !commonStages.has(name) && !enteredStages.has(`${table} ${name}`),
        );
        return names.length === 0 ? [] : [`${table}: ${names.join(', ')}`];
      }),
    );
    expect(unseen).toMatchInlineSnapshot(`
      [
        "get: awaiting",
        "get-scale: awaiting",
        "check-components: checking",
        "create: admitting, namespace, account, late account, trying",
        "bind: reading",
        "evict: reading",
        "request-token: account, bound",
        "replace: deciding, admitting, namespace, account, late account, queuing, trying, creating",
        "replace-scale: reading",
        "patch: deciding",
        "apply: reading, merging, decoding, deciding, admitting, namespace, account, late account, queuing, trying, creating",
        "delete-collection: awaiting",
        "connect: pod, node, proxied pod, proxied node, service, endpoints",
        "replicationcontroller-controller: claiming, adopting",
        "replicaset-controller: claiming, adopting",
        "deployment-controller: claiming, adopting, inspecting, colliding, refusing",
        "daemonset-controller: claiming, adopting, inspecting, renumbering",
        "statefulset-controller: claiming, adopting, inspecting, renumbering, amending, cleaning",
        "job-controller: claiming, adopting, ending",
        "cronjob-controller: cleaning, inspecting",
        "horizontal-pod-autoscaler-controller: rereading",
        "disruption-controller: scaling",
        "stale-disruption-controller: resetting",
        "endpointslice-controller: deletes",
        "endpointslice-mirroring-controller: updates",
        "local-path-provisioner: marking the claim, growing the volume, reporting",
        "persistentvolume-attach-detach-controller: checking",
        "resourceclaim-controller: reserving, checking",
        "node-lifecycle-controller: rereading, refreshing, refreshing node, labelling, marking pod",
        "namespace-controller: marking",
        "garbage-collector-controller: orphaning, rereading",
        "csi-drivers: deleting a volume, releasing a volume, growing the disk, growing the volume, reporting the growth",
        "service-lb-controller: protecting, ensuring, deleting, updating, releasing, publishing",
      ]
    `);
  });

describe('docs/reference/stories.md', () => {
  const text = readFileSync(join(folder, '..', 'docs', 'reference', 'stories.md'), 'utf8');
  const blocks = [...text.matchAll(/^```yaml\n(name: (.*)\n[^`]*)^```$/gm)];

  test('contains stories', () => {
    expect(blocks.length).toBeGreaterThan(0);
  });

  test.each(sample(blocks).map(([, story = '', name = '']) => [name, story]))(
    'its story "%s" passes',
    (name, story) => {
      expectPassed(playToEnd(parseStory(story, { file: name, folder })));
    },
  );
});

test('experiments/story.schema.json is the current schema of story files', async () => {
  await expect(`${JSON.stringify(storySchema, undefined, 2)}\n`).toMatchFileSnapshot(join(folder, 'story.schema.json'));
});
