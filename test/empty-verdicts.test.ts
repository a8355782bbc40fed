/**
 * Silence is no evidence: each verdict gets an input on which it sees nothing, and has to fail or to say so. The rows of
 * conditions share a few runs. The compiler asks for the rows of a new condition.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { checkMeasured } from '../cli/lab/compare.ts';
import { exitCodeOfLab, exitCodeOfSearch } from '../cli/lab/verdict.ts';
import { exitCodeOfTest } from '../cli/test-controller/test-reporter.ts';
import { addonWriter } from '../cluster/testing/inline-addons.ts';
import type { PlanResult } from '../lab/controller/play.ts';
import { wordForTest } from '../lab/controller/report.ts';
import { compareLabs } from '../lab/runs/compare/comparison.ts';
import { trialThatLost, trialWith } from '../lab/runs/compare/testing/made-up-trials.ts';
import { runOnce } from '../lab/runs/trial/run-once.ts';
import { deployment, service } from '../story/assumptions/testing/small-app.ts';
import type { ConditionFields } from '../story/format/condition-fields.ts';
import { loadStory } from '../story/load-story.ts';
import type { RunOutcome } from '../story/outcome.ts';
import { playStory } from '../story/play/play-story.ts';
import { silentReporter } from '../story/play/run-reporter.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-empty-verdicts-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Writes a text, or a value as JSON. Returns the path. */
function write(name: string, content: string | object): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(folder, name);
}

const play = (content: object) => playStory(loadStory([write('story.yaml', content)]), silentReporter);

write('changes.jsonl', '{"at":"1s"}\n');
write(
  'checks.ts',
  `export const jobsSucceed = ({ jobs }) => jobs.every((job) => !job.status.failed);
  export const lateIsServed = ({ traffic }) => traffic.late.success > 0.99;
  export const podsAreNamed = ({ jobs, pods }) => [...jobs, ...pods].every((one) => one.metadata.name);`,
);

const settings = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' } };
const bare = { containers: [{ name: 'app', image: 'example.com/web:1' }], serviceAccountName: 'nobody' };
const refused = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'refused', labels: { app: 'refused' } },
  spec: bare,
};
const idle = deployment('idle') as { spec: object };

const stories = {
  /** `web` runs, `old` is scaled down, `idle` wants no pod, and `refused` is not admitted. */
  shop: {
    cluster: { nodes: 1, nodeGroups: [{ name: 'spare', max: 1, labels: { pool: 'spare' } }] },
    manifests: [deployment('web'), service('web'), deployment('old')],
    traffic: [
      { name: 'visitors', to: 'http://web', rate: '2/s' },
      { name: 'lost', to: 'http://web:81', rate: '2/s', timeout: '1s' },
      { name: 'late', to: 'http://web', rate: '2/s', from: '1h' },
    ],
    story: [
      { when: { ready: 'all' } },
      { after: '3s', scale: { 'deployment/old': 0 } },
      { apply: { ...idle, spec: { ...idle.spec, replicas: 0 } } },
      { apply: refused, refused: 'service account' },
      { when: { pods: { matching: 'app=old', count: 0 } } },
    ],
  },
  /** Nothing runs, and the step that would replay changes never comes. */
  empty: {
    cluster: { nodes: 1 },
    manifests: [settings],
    story: [{ steps: [{ after: '1h', play: 'changes.jsonl' }] }],
    end: '8s',
  },
};

/** A condition fails, passes without a warning, or passes with a warning that has this reason. */
type Result = 'fails' | 'passes' | `warns: ${string}`;

/** The result is the same under `expect` and `always`, unless a second one is given for `always`. */
type Row<Value> = readonly [story: keyof typeof stories, value: Value, result: Result, always?: Result];

const labelled = (app: string) => `p.metadata.labels.app == '${app}'`;
const running = "p.status.phase == 'Running'";
const notFailed = "p.status.phase != 'Failed'";
const noSuchPods = 'warns: none of the pods ever had the name, namespace or labels that it selects';

/** The first row of a condition sees nothing. Those that pass are its healthy counterparts, often about something that is gone. */
const conditions: {
  [Name in keyof ConditionFields]-?: [
    readonly [keyof typeof stories, NonNullable<ConditionFields[Name]>, Exclude<Result, 'passes'>],
    ...Row<NonNullable<ConditionFields[Name]>>[],
  ];
} = {
  ready: [
    ['shop', 'deployment/wbe', 'fails'],
    ['shop', 'deployment/idle', 'warns: deployment/idle never had a pod'],
    ['shop', 'deployment/old', 'passes', 'fails'],
  ],
  stable: [
    ['empty', '1s', 'warns: no pod was created'],
    ['shop', '1s', 'passes'],
  ],
  pods: [
    ['shop', { matching: 'app=wbe' }, 'fails'],
    ['shop', { matching: 'app=wbe', count: 0 }, 'warns: there never was a pod with app=wbe'],
    ['shop', { matching: 'app=wbe', status: 'Running', count: '<= 1' }, 'warns: there never was a pod with app=wbe'],
    ['shop', { namespace: 'shop', count: 0 }, 'warns: there never was a namespace shop'],
    ['shop', { namespace: 'shop', status: 'Error', count: 0 }, 'warns: there never was a pod in shop'],
    ['empty', { restarts: '>= 1', count: 0 }, 'warns: there never was a pod'],
    ['empty', { count: 0 }, 'passes'],
    ['shop', { matching: 'app=old', count: 0 }, 'passes', 'fails'],
    ['shop', { matching: 'app=idle', count: 0 }, 'passes'],
    ['shop', { matching: 'app=refused', count: 0 }, 'passes'],
    ['shop', { matching: 'app=web', status: 'Error', count: 0 }, 'passes'],
    ['shop', { matching: '!app', namespace: 'default', count: 0 }, 'passes'],
  ],
  nodes: [
    ['shop', { matching: 'pool=gpu', status: 'NotReady', count: 0 }, 'warns: there never was a node with pool=gpu'],
    ['shop', { matching: 'pool=spare', count: 0 }, 'passes'],
  ],
  endpoints: [
    ['shop', { wbe: 0 }, 'warns: there never was a Service wbe'],
    ['shop', { 'shop/web': 0 }, 'warns: there never was a Service shop/web'],
    ['shop', { web: '<= 1' }, 'passes'],
  ],
  clientsSee: [
    ['shop', { pods: { matching: 'app=wbe', count: 0 } }, 'warns: there never was a pod with app=wbe'],
    ['shop', { pods: { matching: 'app=old', count: '<= 1' } }, 'passes'],
  ],
  answers: [['empty', 'all', 'warns: there is no Service to call']],
  traffic: [
    ['shop', { of: 'late', failed: 0 }, 'fails'],
    ['shop', { of: 'visitors', during: 'fault', success: '>= 99%' }, 'fails'],
    ['shop', { of: 'lost', p99: '< 1s' }, 'fails'],
    ['shop', { of: 'visitors', failed: 0 }, 'passes'],
  ],
  event: [
    ['shop', { reason: 'BackOff', about: 'pod/wbe-*', count: 0 }, 'warns: there never was a pod/wbe-*'],
    ['shop', { reason: 'BackOff', about: 'pod/old-*', count: 0 }, 'passes'],
    ['shop', { reason: 'NodeNotReady', count: 0 }, 'passes'],
  ],
  log: [
    ['shop', { line: 'ERROR', pod: 'wbe-*', count: 0 }, 'warns: no such container has run'],
    ['shop', { line: 'ERROR', pod: 'old-*', count: 0 }, 'passes'],
  ],
  panics: [['shop', { count: 0 }, 'warns: the story has no program of yours']],
  messages: [
    ['shop', { type: 'object.delete', about: 'pod/wbe-*', count: 0 }, 'warns: there never was a pod/wbe-*'],
    ['shop', { type: 'object.delete', about: 'pod/web-*', count: 0 }, 'passes'],
  ],
  played: [
    ['empty', { left: 0, refused: 0 }, 'warns: nothing was replayed'],
    ['empty', { pods: '>= 90%' }, 'fails'],
  ],
  cel: [
    ['shop', `pods.filter(p, ${labelled('wbe')}).all(p, ${running})`, noSuchPods],
    ['shop', `pods.filter(p, ${labelled('wbe')} && ${running}).size() <= 1`, noSuchPods],
    ['shop', `pods.all(p, p.metadata.labels.app != 'wbe' || ${running})`, noSuchPods],
    ['shop', `nodes.size() > 0 && !pods.exists(p, p.metadata.name.startsWith('wbe') && ${running})`, noSuchPods],
    [
      'shop',
      "pods.filter(p, p.status.phase == 'Runing').all(p, p.spec.nodeName != '')",
      'warns: all() had no pods to test',
    ],
    ['shop', `pods.filter(p, ${labelled('old')}).all(p, ${notFailed})`, 'warns: all() had no pods to test', 'passes'],
    ['shop', 'jobs.all(j, j.status.failed == 0)', 'warns: there never were any jobs'],
    ['shop', `jobs.all(j, j.status.failed == 0) && pods.all(p, ${notFailed})`, 'passes'],
    ['shop', 'traffic.late.success >= 0.99', 'warns: no request of "late" was counted'],
    ['shop', "traffic.lost.p99 < duration('1s')", 'warns: no request of "lost" succeeded'],
    ['shop', "traffic.visitors.p99 < duration('1s') && traffic.late.requests == 0", 'passes'],
    ['shop', `pods.filter(p, ${labelled('web')}).all(p, ${notFailed})`, 'passes'],
    ['shop', `!pods.exists(p, ${labelled('old')} && p.status.phase == 'Failed')`, 'passes'],
    ['shop', '!pods.exists(p, !has(p.metadata.labels.app))', 'passes'],
    ['shop', "pods.all(p, p.metadata.labels.app != 'wbe')", 'passes'],
    ['shop', `jobs.exists(j, j.status.active > 0) || pods.exists(p, ${labelled('web')})`, 'passes'],
    ['empty', 'pods.size() == 0', 'passes'],
  ],
  is: [
    ['shop', 'checks.ts#jobsSucceed', 'warns: there never were any jobs.batch'],
    ['shop', 'checks.ts#lateIsServed', 'warns: no request of "late" was counted'],
    ['shop', 'checks.ts#podsAreNamed', 'passes'],
  ],
};

const rows = Object.entries(conditions).flatMap(([name, ofCondition]) =>
  (ofCondition as Row<unknown>[]).map(([story, value, result, always = result]) => ({
    story,
    condition: { [name]: value },
    title: `${name}: ${JSON.stringify(value)}`,
    results: { expect: result, always },
  })),
);

const outcomes = new Map<string, RunOutcome>();

/** Returns the run of a story with all its rows. */
function outcomeOf(story: keyof typeof stories): RunOutcome {
  const claimsUnder = (field: string) =>
    rows
      .filter((row) => row.story === story)
      .map(({ condition, title }) => ({ ...condition, say: `${field} ${title}` }));
  return outcomes.getOrInsertComputed(story, () =>
    play({ name: story, ...stories[story], expect: claimsUnder('expect'), always: claimsUnder('always') }),
  );
}

function resultOf({ verdicts, sometimes, warnings = [] }: RunOutcome, claim: string): Result {
  const holds =
    verdicts.find(({ expected }) => expected === claim)?.holds ??
    sometimes.some(({ expected, atMs }) => expected === claim && atMs !== undefined);
  const start = `"${claim}" checked nothing: `;
  const warning = warnings.find(({ text }) => text.startsWith(start));
  if (warning !== undefined) return `warns: ${warning.text.slice(start.length)}`;
  return holds ? 'passes' : 'fails';
}

test.each(rows)('$title', ({ story, title, results }) => {
  const outcome = outcomeOf(story);
  expect(outcome.stop).toBeUndefined();
  expect({ expect: resultOf(outcome, `expect ${title}`), always: resultOf(outcome, `always ${title}`) }).toEqual(
    results,
  );
});

describe('other claims', () => {
  const invariants = `{ calm: ({ objects }) => objects('jobs').every((job) => !job.status.failed) }`;
  const addon = addonWriter()(`{ name: 'mine', invariants: ${invariants} }`);
  const misspelled = { endpoints: { wbe: 0 } };
  const story = {
    name: 'other claims',
    cluster: { nodes: 1, addons: [addon] },
    always: [{ nodes: { count: 1 }, during: 'fault', say: 'during a fault that never comes' }],
    sometimes: [{ ...misspelled, say: 'sometimes' }],
    eventually: [{ ...misspelled, say: 'eventually' }],
  };

  test.each<[string, Result]>([
    ['during a fault that never comes', 'warns: the run never was in its phase'],
    ['sometimes', 'warns: there never was a Service wbe'],
    ['eventually', 'warns: there never was a Service wbe'],
    ['mine: calm', 'warns: there never were any jobs.batch'],
  ])('%s', (claim, result) => {
    const outcome = outcomes.getOrInsertComputed(story.name, () => play(story));
    expect([outcome.passed, resultOf(outcome, claim)]).toEqual([true, result]);
  });

  test('the default story of manifests says so in its lines, since nobody has asked for them', () => {
    const { verdicts, warnings } = play(settings);
    expect(verdicts.map(({ seen }) => seen).slice(1)).toEqual(['there is no Service to call', 'no pod was created']);
    expect(warnings).toBeUndefined();
  });
});

describe('invariants', () => {
  const run = (more: object, isWatched: boolean) => {
    const story = loadStory([write('story.yaml', { name: 'nothing', cluster: { nodes: 1 }, end: '4s', ...more })]);
    return runOnce(story, silentReporter, { isWatched }).outcome;
  };
  const lastingFault = { story: [{ at: '3s', crash: { node: 'node-1' } }] };
  const clients = { cluster: { nodes: 1, images: [{ image: 'callers', workload: { clients: { adapter: 'db' } } }] } };

  test('a run with a fault that lasts says that it has not checked the recovery', () => {
    expect(run(lastingFault, true)).toMatchObject({ passed: true, invariants: { isRecoveryUnchecked: true } });
    expect(run({}, true)?.invariants).toEqual({ tried: expect.any(Number), violations: [] });
  });

  test.each([{}, { for: '1s' }])(
    'a fault with %j that has ended with its process does not spare that check',
    (length) => {
      const skew = { at: '8s', skew: { pod: { matching: 'app=web' }, container: 'app', ahead: '1s' }, ...length };
      const crash = { at: '8.5s', crash: { pod: { matching: 'app=web' } } };
      const outcome = run({ manifests: [deployment('web')], story: [skew, crash], end: '10s' }, true);
      expect([outcome?.passed, outcome?.invariants?.isRecoveryUnchecked]).toEqual([true, undefined]);
    },
  );

  test('clients that never start fail, also while a fault lasts', () => {
    expect(run({ ...clients, ...lastingFault }, true)).toMatchObject({
      passed: false,
      invariants: { violations: [{ what: 'no call was made, since no container of callers has started' }] },
    });
  });

  test('a run without them warns if it has no claim, or clients that nobody judges', () => {
    expect(run({}, false)?.warnings).toMatchObject([{ name: 'unchecked' }]);
    expect(run(clients, false)?.warnings).toMatchObject([{ name: 'clients-unchecked' }]);
    expect(run({ expect: [{ nodes: { count: 1 } }] }, false)?.warnings).toBeUndefined();
  });
});

describe('commands', () => {
  const lab = { failed: 0, unseen: [], suffix: '' };
  const search = { runs: 5, reasons: 0, isInterrupted: false, hasTargets: true, suffix: '' };
  const controllerTest = (verdicts: PlanResult['verdict'][], planned = verdicts.length) => {
    const results = verdicts.map((verdict) => ({ verdict }));
    return exitCodeOfTest(wordForTest(results, planned), results.length < planned);
  };

  test.each([
    ['a lab in which no seed has finished', exitCodeOfLab({ ...lab, played: 0, missing: 5 }), 130],
    ['a lab that was interrupted', exitCodeOfLab({ ...lab, played: 4, missing: 1 }), 130],
    ['a search in which no run has finished', exitCodeOfSearch({ ...search, runs: 0, hasTargets: false }), 130],
    ['a search that was interrupted', exitCodeOfSearch({ ...search, isInterrupted: true }), 130],
    ['a search with nothing to hit', exitCodeOfSearch({ ...search, runs: 1, hasTargets: false }), 1],
    ['a search that has used up its time', exitCodeOfSearch(search), 0],
    ['a search that has found something', exitCodeOfSearch({ ...search, reasons: 1 }), 1],
    ['a controller test without a plan', controllerTest([]), 1],
    ['a controller test in which no plan has reached the controller', controllerTest(['not played']), 1],
    ['a controller test that was interrupted', controllerTest(['passed'], 2), 130],
    ['a controller test that was interrupted after a finding', controllerTest(['failed'], 2), 1],
    ['a controller test in which some plans have passed', controllerTest(['passed', 'not played']), 0],
    ['a controller test with an error that has not come each time', controllerTest(['passed', 'unsure']), 1],
    [
      'a controller test with an error that comes without a fault, too',
      exitCodeOfTest(wordForTest([{ verdict: 'passed' }, { verdict: 'unsure', isNatural: true }], 2), false),
      0,
    ],
  ])('the exit code of %s', (_, exitCode, expected) => {
    expect(exitCode).toBe(expected);
  });

  test('--fail-if-worse refuses a lab whose traffic never began', () => {
    const before = { name: 'before.jsonl', trials: [trialThatLost(1, 5)] };
    const after = { name: 'after.jsonl', trials: [trialWith(1, {})] };
    expect(() => checkMeasured(compareLabs([before, after]), 'visitors: lost')).toThrow('after.jsonl: has no value');
    expect(() => checkMeasured(compareLabs([before, before]), 'visitors: lost')).not.toThrow();
  });
});
