/** Tests that experiments of Chaos Mesh and Litmus become stories with the same faults. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { deployment } from '../../story/assumptions/testing/small-app.ts';
import type { PodDeletion } from '../../story/format/action-fields.ts';
import type { Step } from '../../story/format/step.ts';
import { loadStory } from '../../story/load-story.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-experiments-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

writeFileSync(
  join(folder, 'app.yaml'),
  ['front', 'back']
    .map((name) =>
      JSON.stringify({
        apiVersion: 'apps/v1',
        kind: 'Deployment',
        metadata: { name },
        spec: {
          replicas: 2,
          selector: { matchLabels: { app: name } },
          template: {
            metadata: { labels: { app: name } },
            spec: { containers: [{ name: 'main', image: 'nginx', ports: [{ containerPort: 80 }] }] },
          },
        },
      }),
    )
    .join('\n---\n'),
);

/** Imports objects. Returns the steps of the story but the first and the last, which only wait; and the report. */
async function importObjects(
  name: string,
  ...objects: object[]
): Promise<{ steps: Step[]; report: string; story: string }> {
  const path = join(folder, `${name}.yaml`);
  const story = join(folder, `${name}.story.yaml`);
  writeFileSync(path, objects.map((object) => JSON.stringify(object, undefined, 1)).join('\n---\n'));
  output.out = '';
  const code = await runTroupe(['import', path, '-o', story, '--manifests', join(folder, 'app.yaml')]);
  expect(code, output.out + output.err).toBe(0);
  // The story is valid.
  loadStory([story]);
  return { steps: parse(readFileSync(story, 'utf8')).story.slice(1, -1), report: output.out, story };
}

const chaos = (kind: string, spec: object) => ({
  apiVersion: 'chaos-mesh.org/v1alpha1',
  kind,
  metadata: { name: 'it', namespace: 'default' },
  spec,
});
const podsOf = (app: string, mode = 'all') => ({
  mode,
  selector: { namespaces: ['default'], labelSelectors: { app } },
});
const podEnd = (app: string, pick = 'all') => ({ pod: { matching: `app=${app}`, namespace: 'default', pick } });

// Regression: the story ended at the instant of its last kill, when the API still showed the pod as ready.
describe('an application that does not survive its last kill', () => {
  const selector = { labelSelectors: { app: 'web' } };
  const kill = { action: 'container-kill', mode: 'one', containerNames: ['main'], selector };
  const env = [{ name: 'TOTAL_CHAOS_DURATION', value: '5' }];
  const engine = {
    ...chaos('ChaosEngine', {
      appinfo: { appns: 'default', applabel: 'app=web', appkind: 'deployment' },
      experiments: [{ name: 'container-kill', spec: { components: { env } } }],
    }),
    apiVersion: 'litmuschaos.io/v1alpha1',
  };
  const workflow = chaos('Workflow', {
    entry: 'all',
    templates: [
      { name: 'all', templateType: 'Serial', children: ['wait', 'kill'] },
      { name: 'wait', templateType: 'Suspend', deadline: '3m' },
      { name: 'kill', templateType: 'PodChaos', podChaos: kill },
    ],
  });

  test.each<[string, object, string, number]>([
    ['fails under Chaos Mesh', chaos('PodChaos', kill), 'exit 3', 1],
    ['fails under Litmus', engine, 'exit 3', 1],
    ['fails in a long workflow', workflow, 'exit 3', 1],
    ['fails if it is ready between its crashes', chaos('PodChaos', kill), '{ sleep 20; exit 3; }', 1],
    ['passes once it is mended', chaos('PodChaos', kill), 'true', 0],
  ])('%s', async (_, experiment, ifLocked, code) => {
    const command = ['sh', '-c', `mkdir /scratch/lock || ${ifLocked}; sleep 9999`];
    const container = { name: 'main', image: 'busybox', command, volumeMounts: [{ name: 'v', mountPath: '/scratch' }] };
    const web = deployment('web', container, { volumes: [{ name: 'v', emptyDir: {} }] });
    const { story } = await importObjects('last-kill', web, experiment);
    expect(await runTroupe(['run', story, '--quiet']), output.out + output.err).toBe(code);
    expect(output.out).not.toContain('could not continue');
    rmSync(story);
  });
});

describe('an experiment of Chaos Mesh', () => {
  test.each<[string, object, object]>([
    [
      'partition between two applications',
      { action: 'partition', direction: 'both', ...podsOf('front'), target: podsOf('back'), duration: '30s' },
      { cut: { between: [podEnd('front'), podEnd('back')] }, for: '30s' },
    ],
    [
      'delay in one direction',
      {
        action: 'delay',
        direction: 'from',
        ...podsOf('front'),
        target: podsOf('back'),
        delay: { latency: '90ms' },
        duration: '1m',
      },
      { slow: { from: podEnd('back'), to: podEnd('front'), by: '90ms' }, for: '1m' },
    ],
    [
      'loss of what pods send',
      { action: 'loss', ...podsOf('front', 'one'), loss: { loss: '25', correlation: '0' }, duration: '1m' },
      { lose: { from: podEnd('front', 'random'), message: 'packet.forward', share: '25%' }, for: '1m' },
    ],
    [
      'limit of bandwidth',
      {
        action: 'bandwidth',
        ...podsOf('front'),
        target: podsOf('back'),
        bandwidth: { rate: '1mbps', limit: 1, buffer: 1 },
        duration: '1m',
      },
      { throttle: { from: podEnd('front'), to: podEnd('back'), rate: '1M/s' }, for: '1m' },
    ],
  ])('of the network: %s', async (_name, spec, expected) => {
    const { steps } = await importObjects('network', chaos('NetworkChaos', spec));
    expect(steps).toEqual([{ after: '10s', say: 'NetworkChaos it', ...expected }]);
  });

  test('of pods, memory, disks and clocks becomes the fault that comes closest, and the report says what differs', async () => {
    const { steps, report } = await importObjects(
      'others',
      chaos('PodChaos', { action: 'pod-kill', ...podsOf('front', 'one') }),
      chaos('PodChaos', { action: 'container-kill', ...podsOf('front'), containerNames: ['main'] }),
      chaos('StressChaos', { ...podsOf('back'), stressors: { memory: { workers: 2, size: '128MB' } }, duration: '1m' }),
      chaos('IOChaos', { action: 'latency', ...podsOf('back'), volumePath: '/data', delay: '100ms', duration: '1m' }),
      chaos('TimeChaos', { ...podsOf('back'), timeOffset: '-10m', duration: '1m' }),
      chaos('HTTPChaos', { ...podsOf('back'), target: 'Request' }),
    );
    expect(steps.map(({ after, say, ...action }) => action)).toEqual([
      { delete: { ...podEnd('front', 'random'), force: true } },
      { crash: { ...podEnd('front'), container: 'main' } },
      { leak: { ...podEnd('back'), container: 0, rate: '128M/s' }, for: '1s' },
      { disk: { node: { most: 'app=back' }, fsync: '100ms' }, for: '1m' },
      { skew: { node: { most: 'app=back' }, behind: '10m' }, for: '1m' },
    ]);
    expect(report).toContain('left out   HTTPChaos it: this fault is not supported');
    expect(report).toContain('different  TimeChaos it: the clock of the whole node');
  });

  test('in a schedule is repeated, and in a workflow it has its turn', async () => {
    const kill = { action: 'pod-kill', ...podsOf('front', 'one') };
    const { steps } = await importObjects(
      'timed',
      chaos('Schedule', { schedule: '*/10 * * * *', type: 'PodChaos', podChaos: kill }),
      chaos('Workflow', {
        entry: 'all',
        templates: [
          { name: 'all', templateType: 'Serial', deadline: '10m', children: ['slow', 'wait', 'both'] },
          {
            name: 'slow',
            templateType: 'NetworkChaos',
            deadline: '30s',
            networkChaos: { action: 'delay', ...podsOf('front'), target: podsOf('back'), delay: { latency: '1s' } },
          },
          { name: 'wait', templateType: 'Suspend', deadline: '20s' },
          { name: 'both', templateType: 'Parallel', deadline: '1m', children: ['kill', 'kill2'] },
          { name: 'kill', templateType: 'PodChaos', deadline: '10s', podChaos: kill },
          { name: 'kill2', templateType: 'PodChaos', deadline: '10s', podChaos: kill },
        ],
      }),
    );
    expect(steps.map(({ after, every, times, for: length }) => [after, every, times, length])).toEqual([
      ['10s', '10m', 6, undefined],
      [undefined, undefined, undefined, '30s'],
      ['50s', undefined, undefined, undefined],
      [undefined, undefined, undefined, undefined],
    ]);
  });

  test('ends with the workflow around it, and what comes after never begins', async () => {
    const fail = { action: 'pod-failure', ...podsOf('front', 'one') };
    const { steps, report } = await importObjects(
      'deadline',
      chaos('Workflow', {
        entry: 'all',
        templates: [
          { name: 'all', templateType: 'Serial', deadline: '20s', children: ['fail', 'late'] },
          { name: 'fail', templateType: 'PodChaos', deadline: '1h', podChaos: fail },
          { name: 'late', templateType: 'PodChaos', deadline: '1h', podChaos: fail },
        ],
      }),
    );
    expect(steps.map((step) => step.for)).toEqual(['20s']);
    expect(report).toContain('late of workflow it: it never starts: the deadline expires first, after 20s');
  });

  test('reorders the packets that are late, and not those that are sent at once', async () => {
    const delay = { latency: '10ms', reorder: { reorder: '25', gap: 1 } };
    const { steps } = await importObjects(
      'reorder',
      chaos('NetworkChaos', { action: 'delay', ...podsOf('front'), delay, duration: '1m' }),
    );
    expect(steps[0]?.reorder).toMatchObject({ by: '10ms', share: '75%' });
  });

  test('is not repeated while it still runs, unless its schedule allows that', async () => {
    const podChaos = { action: 'pod-failure', ...podsOf('front', 'one'), duration: '150s' };
    const schedule = (concurrencyPolicy: string) =>
      chaos('Schedule', { schedule: '@every 1m', type: 'PodChaos', concurrencyPolicy, podChaos });
    const { steps } = await importObjects('concurrent', schedule('Forbid'), schedule('Allow'));
    expect(steps.map(({ every }) => every)).toEqual(['3m', '1m']);
  });

  test.each([
    ['a field that nobody knows', { device: 'eth0', burst: 3 }, 'burst has no equivalent here'],
    ['a mode that does not exist', { mode: 'some' }, 'unknown mode some'],
    ['a duration that cannot be read', { duration: '5min' }, '5min is not a duration'],
    [
      'an operator that does not exist',
      { selector: { expressionSelectors: [{ key: 'a', operator: 'Gt', values: ['1'] }] } },
      'unknown operator Gt',
    ],
  ])('is left out for %s', async (name, spec, reason) => {
    const good = chaos('PodChaos', { action: 'pod-kill', ...podsOf('front', 'one') });
    const network = { action: 'loss', ...podsOf('front'), loss: { loss: '25' }, duration: '1m', ...spec };
    const { steps, report } = await importObjects(name.replaceAll(' ', '-'), good, chaos('NetworkChaos', network));
    expect(steps).toHaveLength(1);
    expect(report).toContain(`left out   NetworkChaos it: ${reason}`);
  });

  test('is refused if a selector here would mean other pods', async () => {
    const path = join(folder, 'annotated.yaml');
    const spec = { action: 'pod-kill', mode: 'all', selector: { annotationSelectors: { a: 'b' } } };
    writeFileSync(path, JSON.stringify(chaos('PodChaos', spec), undefined, 1));
    output.err = '';
    expect(await runTroupe(['import', path, '-o', join(folder, 'no.yaml')])).not.toBe(0);
    expect(output.err).toContain('selector.annotationSelectors has no equivalent here');
  });
});

describe('an experiment of Litmus', () => {
  const engine = (...experiments: [string, Record<string, string>][]) => ({
    apiVersion: 'litmuschaos.io/v1alpha1',
    kind: 'ChaosEngine',
    metadata: { name: 'engine' },
    spec: {
      appinfo: { appns: 'default', applabel: 'app=front', appkind: 'deployment' },
      experiments: experiments.map(([name, env]) => ({
        name,
        spec: { components: { env: Object.entries(env).map(([key, value]) => ({ name: key, value })) } },
      })),
    },
  });

  test('becomes steps one after the other, which can be played', async () => {
    const { steps, report, story } = await importObjects(
      'litmus',
      engine(
        ['pod-delete', { TOTAL_CHAOS_DURATION: '30', CHAOS_INTERVAL: '10', FORCE: 'false' }],
        ['pod-network-latency', { TOTAL_CHAOS_DURATION: '20', NETWORK_LATENCY: '300', PODS_AFFECTED_PERC: '50' }],
        ['pod-cpu-hog', {}],
      ),
    );
    const ofDeployment = { matching: 'app=front', namespace: 'default', workload: 'deployment' };
    expect(steps.map(({ say, ...step }) => step)).toEqual([
      {
        after: '10s',
        delete: { pod: { ...ofDeployment, pick: 'random' } },
        every: '10s',
        times: 3,
        waitFor: { ready: 'all' },
      },
      {
        after: '30s',
        slow: { from: { pod: { ...ofDeployment, pick: 'at most 50%' } }, message: 'packet.forward', by: '300ms' },
        for: '20s',
      },
    ]);
    expect(report).toContain('left out   pod-cpu-hog of ChaosEngine engine: this fault is not supported');
    output.out = '';
    expect(await runTroupe(['run', story]), output.out + output.err).toBe(0);
    expect(output.out).toContain('kubectl delete pod/front-');
  });

  test('says in the report and in the story where it differs from the original', async () => {
    const { report, story } = await importObjects(
      'different',
      engine(
        ['pod-delete', { TOTAL_CHAOS_DURATION: '120', CHAOS_INTERVAL: '10' }],
        ['container-kill', {}],
        ['pod-cpu-hog', {}],
      ),
      chaos('PodChaos', { action: 'pod-failure', ...podsOf('back'), duration: '5m' }),
    );
    const comments = readFileSync(story, 'utf8').match(/^#.*/gm)?.join('\n');
    for (const text of [report, comments]) {
      expect(text).toContain('until everything applied is ready, whereas Litmus waits only for the workload');
      expect(text).toContain('Litmus also waits each time until the container has restarted');
      expect(text).toContain('Litmus keeps the ones it picked first');
      expect(text).toContain('PodChaos it: commands and exec probes still run');
      expect(text).toContain('pod-cpu-hog of ChaosEngine engine: this fault is not supported');
    }
    expect(loadStory([story]).story.about).toMatch(/The comments in this story list the differences\. Different in /);
  });

  test('breaks only workloads of its kind', async () => {
    // Regression: a StatefulSet with the same label lost its pods too.
    const path = join(folder, 'kinds.yaml');
    const workload = (kind: string, name: string) => ({
      apiVersion: 'apps/v1',
      kind,
      metadata: { name },
      spec: {
        replicas: 2,
        selector: { matchLabels: { app: name } },
        template: {
          metadata: { labels: { app: name, tier: 'app' } },
          spec: { containers: [{ name: 'main', image: 'nginx' }] },
        },
        ...(kind === 'StatefulSet' && { serviceName: name }),
      },
    });
    const { spec, ...rest } = engine(['pod-delete', { PODS_AFFECTED_PERC: '100' }]);
    const appinfo = { appns: 'default', applabel: 'tier=app', appkind: 'deployment' };
    const objects = [
      workload('Deployment', 'web'),
      workload('StatefulSet', 'db'),
      { ...rest, spec: { ...spec, appinfo } },
    ];
    writeFileSync(path, objects.map((object) => JSON.stringify(object, undefined, 1)).join('\n---\n'));
    const story = join(folder, 'kinds.story.yaml');
    expect(await runTroupe(['import', path, '-o', story])).toBe(0);
    output.out = '';
    expect(await runTroupe(['run', story]), output.out + output.err).toBe(0);
    expect(output.out).toContain('kubectl delete pod/web-');
    expect(output.out).not.toContain('pod/db-');
  });

  test('is left out for a setting that nobody knows', async () => {
    const { report, steps } = await importObjects(
      'settings',
      engine(['pod-delete', { NODE_LABEL: 'disk=ssd' }], ['pod-network-loss', { DESTINATION_PORTS: '80' }]),
    );
    expect(report).toContain('pod-network-loss of ChaosEngine engine: DESTINATION_PORTS has no equivalent here');
    expect(steps).toEqual([
      expect.objectContaining({ delete: { force: true, pod: expect.objectContaining({ node: 'disk=ssd' }) } }),
    ]);
    expect(report).toContain('the nodes of the story need the label disk=ssd');
  });

  test('is found in a workflow of Argo, and runs in its turn', async () => {
    const file = (chaosEngine: object) => ({
      artifacts: [{ name: 'engine', raw: { data: JSON.stringify(chaosEngine) } }],
    });
    const { metadata, ...unnamed } = engine(['pod-delete', { TOTAL_CHAOS_DURATION: '30' }]);
    const inParameter = JSON.parse(
      JSON.stringify(engine(['pod-delete', {}])).replace('app=front', '{{workflow.parameters.label}}'),
    );
    const { steps, report } = await importObjects('argo', {
      apiVersion: 'argoproj.io/v1alpha1',
      kind: 'Workflow',
      metadata: { name: 'all' },
      spec: {
        entrypoint: 'all',
        arguments: { parameters: [{ name: 'label', value: 'app=back' }] },
        templates: [
          {
            name: 'all',
            steps: [
              [{ name: 'install', template: 'install' }],
              [{ name: 'one', template: 'first' }],
              [{ name: 'two', template: 'second' }],
              [{ name: 'three', template: 'second', when: '1 == 2' }],
            ],
          },
          { name: 'install', container: { image: 'kubectl' } },
          { name: 'first', inputs: file({ ...unnamed, metadata: { generateName: 'first-' } }) },
          { name: 'second', inputs: file(inParameter) },
        ],
      },
    });
    expect(steps.map(({ after, delete: what }) => [after, (what as PodDeletion).pod])).toEqual([
      ['10s', expect.objectContaining({ matching: 'app=front' })],
      ['30s', expect.objectContaining({ matching: 'app=back' })],
    ]);
    expect(report).toContain('install of workflow all: its container is not run');
    expect(report).toContain('three of workflow all: when is not supported');
  });
});

test.each([
  ['Chaos Toolkit', '{"title": "a", "steady-state-hypothesis": {"title": "b", "probes": []}, "method": []}'],
  ['Chaos Toolkit', 'title: a\nmethod:\n- type: action\n  name: b\n  provider: {type: process, path: ls}\n'],
  ['PowerfulSeal', 'scenarios:\n- name: Kill\n  steps:\n  - podAction:\n      matches: []\n'],
  ['krkn', 'kraken:\n  kubeconfig_path: a\n  chaos_scenarios: []\n'],
  ['krkn', '- id: kill-pods\n  config:\n    namespace_pattern: ^shop$\n'],
])('a file of %s is recognized, and the message says what to do', async (tool, text) => {
  const path = join(folder, 'foreign.yaml');
  writeFileSync(path, text);
  // troupe run named the fields that a story lacks.
  for (const command of [
    ['import', path, '-o', join(folder, 'no.yaml')],
    ['run', path],
  ]) {
    output.err = '';
    expect(await runTroupe(command)).toBe(1);
    expect(output.err).toMatch(
      new RegExp(`^\\S+foreign.yaml: is a ${tool} .*, which Troupe cannot run\n.*as steps of a story`),
    );
  }
});
