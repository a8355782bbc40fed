/** Tests `troupe import` and `troupe trace whatif` on traces that begin in the middle of a live run. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { nodesOf, singleControlPlane } from '../../cluster/cluster-spec.ts';
import type { FaultSpec } from '../../faults/commands/fault-command.ts';
import { faultCatalog, faultKinds } from '../../faults/kinds/fault-catalog.ts';
import type { KubernetesObject, Pod } from '../../protocol/objects.ts';
import { LiveRun } from '../../replay/incident/testing/live-run.ts';
import { playImported } from '../../replay/incident/trace-import.ts';
import { projectImageText } from '../../story/project-paths.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';
import { importTraceFile } from './import.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-import-trace-'));
const at = (name: string) => join(folder, name);
const output = captureOutput();
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const podsOf = ({ kubectl }: LiveRun) => kubectl.list<Pod>('pods');
const apply = ({ kubectl }: LiveRun, object: object) => kubectl.apply(object as KubernetesObject);

test('the import and the proof say that the programs of a project do not run in the story', async () => {
  const run = new LiveRun({ images: [{ image: 'nginx', about: projectImageText, workload: { ports: [80] } }] });
  run.deploy('web', 1);
  run.record(at('project.troupe'));
  run.sendTraffic('http://web/', 2);
  run.engine.runFor(2_000);
  run.fault({ kind: 'crash', whom: podsOf(run)[0]?.spec.nodeName ?? '' }, 5_000);
  run.finish(1_000);
  await runTroupe(['import', at('project.troupe'), '-o', folder]);
  expect(output.out).toMatch(/^different +the real programs of nginx do not run in the story/m);
  await runTroupe(['trace', 'why', at('project.troupe'), '--prove']);
  expect(output.out).toContain('Your real programs do not run in the reconstruction');
});

describe('an incident under traffic', () => {
  const trace = at('incident.troupe');
  let used = '';
  let idle = '';

  beforeAll(() => {
    const run = new LiveRun({ nodes: nodesOf([{ count: 8, prefix: 'b-' }]) });
    run.deploy('web', 2);
    const nodes = podsOf(run).map(({ spec }) => spec.nodeName ?? '');
    used = nodes.find((node) => node !== 'b-1') ?? '';
    idle = ['b-2', 'b-3', 'b-4'].find((node) => !nodes.includes(node)) ?? '';
    run.sendTraffic('http://web/', 10);
    run.engine.runFor(5_000);
    run.record(trace);
    run.engine.runFor(5_000);
    run.fault({ kind: 'cut', a: idle, b: '*' }, 10_000);
    run.fault({ kind: 'crash', whom: used }, 65_000);
    run.finish(20_000);
  });

  test('becomes a story that agrees with it, fails by its faults, and passes without them', async () => {
    expect(await runTroupe(['import', trace, '-o', folder])).toBe(0);
    expect(output.out).toMatch(
      /^traffic traffic-1 +\d+ of \d+ failed, 0:1\d to 1:\d\d +\d+ of \d+ failed, .* agrees$/m,
    );
    expect(output.out).toMatch(new RegExp(`^node ${used} +NotReady .* NotReady .* agrees$`, 'm'));
    expect(output.out).toContain('The story agrees with the recording');
    expect(output.out).toContain('It fails "no request of traffic-1 fails", and passes without its faults.');
    expect(parse(readFileSync(at('incident.yaml'), 'utf8')).story.slice(1)).toEqual([
      { at: '1m5s', cut: { node: idle }, for: '10s' },
      { at: '1m15s', crash: { node: used }, for: '1m5s' },
    ]);
  });

  test('has its pods on the same nodes with every seed', async () => {
    await runTroupe(['import', trace, '-o', at('seeds.yaml')]);
    for (const seed of ['2', '3']) {
      const expectation = `expect=[{pods: {node: ${used}, count: 1}}, {pods: {node: ${idle}, count: 0}}]`;
      expect(await runTroupe(['run', at('seeds.yaml'), '--quiet', '--seed', seed, '--set', expectation])).toBe(0);
    }
  });

  test('loses no request without the fault that mattered, and as many without the other', async () => {
    expect(await runTroupe(['trace', 'whatif', trace, '--at', '15.4s', '--without-fault'])).toBe(0);
    expect(output.err).toContain('so this plays its story');
    expect(output.out).toMatch(new RegExp(`^at 0:15\\.0 {2}without crash ${used}\n`));
    expect(output.out).toMatch(/^traffic traffic-1 +\d+ of \d+ failed, .* none of \d+ failed$/m);
    expect(output.out).toMatch(/^DIFFERENT {3}from 0:15\.0 on$/m);
    output.out = '';
    expect(await runTroupe(['trace', 'whatif', trace, '--at', '5s', '--without-fault', '--json'])).toBe(0);
    const { agrees, effects } = JSON.parse(output.out).story;
    expect(agrees).toBe(true);
    expect(effects[0]).toMatchObject({ subject: 'traffic traffic-1', agrees: true });
  });

  test('takes a setting at a time of the trace', async () => {
    const setting = 'kube-controller-manager.node-monitor-grace-period=20s';
    expect(await runTroupe(['trace', 'whatif', trace, '--at', '1s', '--set', setting])).toBe(0);
    expect(output.out).toMatch(new RegExp(`^node ${used} +NotReady (0:5|1:0)\\d to .* NotReady 0:[23]\\d to `, 'm'));
  });

  test.each([
    [['trace', 'whatif', trace, '--at', '40s', '--without-fault'], 1, 'write --at 15.000s, or the time of another'],
    [['trace', 'whatif', trace, '--drop-message', 'master.scheduler.0#1'], 2, '--drop-message needs a single run'],
    [['trace', 'rerun', trace], 1, `troupe import ${trace} writes a story`],
    [['import', trace, '--speed', '2', '-o', at('fast.yaml')], 2, '--speed cannot be used with a trace'],
  ])('says what to do instead of %j', async (args, code, text) => {
    expect(await runTroupe(args)).toBe(code);
    expect(output.err).toContain(text);
  });
});

test('plays what clients wrote, and leaves the rest to the controllers', async () => {
  const run = new LiveRun();
  run.deploy('web', 2);
  apply(run, {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'key', namespace: 'kube-system' },
    stringData: { a: 'hunter2' },
  });
  run.kubectl.label({ resource: 'nodes', name: 'b-1' }, { disk: 'ssd' });
  run.record(at('writes.troupe'));
  run.engine.runFor(2_000);
  const [{ metadata, spec }] = podsOf(run) as [Pod];
  run.kubectl.delete({ resource: 'pods', namespace: 'default', name: metadata.name });
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  const autoscaler = {
    metadata: { name: 'web', namespace: 'default' },
    spec: { scaleTargetRef, minReplicas: 3, maxReplicas: 3 },
  };
  apply(run, { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', ...autoscaler });
  apply(run, { apiVersion: 'v1', kind: 'Node', metadata: { name: 'big', annotations: { 'troupe/machine': 'true' } } });
  run.engine.runFor(30_000);
  expect(podsOf(run)).toHaveLength(3);
  run.kubectl.label({ resource: 'deployments.apps', namespace: 'default', name: 'web' }, { tier: 'front' });
  run.finish(20_000);

  expect(await runTroupe(['import', at('writes.troupe'), '-o', folder])).toBe(0);
  expect(output.out).toContain('The story agrees with the recording');
  const lines = readFileSync(at('writes.changes.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(lines.flatMap(({ create }) => create?.kind ?? [])).toEqual([
    'Secret',
    'Service',
    'Deployment',
    'HorizontalPodAutoscaler',
    'Node',
  ]);
  expect(lines.flatMap(({ patch }) => patch ?? [])).toEqual([
    { 'node/b-1': { metadata: { labels: { disk: 'ssd' } } } },
    { 'default/deployment/web': { metadata: { labels: { tier: 'front' } } } },
  ]);
  expect(lines.find(({ create }) => create?.kind === 'Secret').create.data).toEqual({ a: '' });
  const pod = { workload: 'deployment/web', namespace: 'default', node: spec.nodeName, pick: 'oldest' };
  expect(parse(readFileSync(at('writes.yaml'), 'utf8')).story.slice(1)).toEqual([{ at: '1m2.002s', delete: { pod } }]);
});

test('warns where the story differs from the recording', async () => {
  const run = new LiveRun();
  run.deploy('web', 3);
  run.record(at('odd.troupe'));
  run.engine.runFor(1_000);
  run.fault({ kind: 'lose', from: 'node.b-1.>', skip: 1 }, 80_000);
  run.finish(1_000);
  expect(await runTroupe(['trace', 'whatif', at('odd.troupe'), '--at', '70s', '--fault', 'crash: b-2'])).toBe(0);
  expect(output.err).toContain('after the first: a story cannot skip messages');
  expect(output.err).toContain('warning: the story differs from the recording');
  expect(output.err).toMatch(/^node b-1 +NotReady .* Ready$/m);
});

// Regression: what each host did for a fault was "left out", beside the fault itself.
test('the faults of a story on a live cluster appear once, however late their names come', () => {
  const run = new LiveRun();
  const { engine } = run;
  const named = (what: string, begin: () => () => unknown) => {
    const end = begin();
    engine.runFor(200);
    engine.reportFault(what, { id: what, is: 'begin' });
    engine.runFor(2_000);
    end();
    engine.runFor(200);
    engine.reportFault(`${what}: healed`, { id: what, is: 'end' });
    engine.runFor(5_000);
  };
  const onTwoHosts = (a: string, b: string) => () => {
    const parts = [1, 2].map(() => engine.addMessageFault({ between: { a: [a], b: [b] } }, 'drop'));
    return () => parts.map((part) => part.heal());
  };
  const pause = (address: string) => () => {
    engine.pause(address, 1e9);
    return () => engine.resume(address, 0);
  };
  run.record(at('named.troupe'));
  named('cut off node b-3', onTwoHosts('b-3', '*'));
  named('cut off the link from node b-1 to node b-2', onTwoHosts('b-1', 'b-2'));
  named('pause kubelet of b-2', pause('c.node.b-2.kubelet'));
  named('pause kube-scheduler-0', pause('c.master.scheduler.0'));
  named('lose 50% of the messages of node b-3', onTwoHosts('b-3', '*'));
  run.finish(100);

  const { script, caveats } = importTraceFile(at('named.troupe'), at('named.yaml'), []).story;
  expect(script.story.story?.slice(1).map(({ at, for: length, ...action }) => action)).toEqual([
    { cut: { node: 'b-3' } },
    { cut: { from: 'b-1', to: 'b-2' } },
    { pause: { component: 'kubelet', node: 'b-2' } },
    { pause: { component: 'kube-scheduler', replica: 0 } },
  ]);
  expect(caveats.filter(({ kind }) => kind === 'left out').map(({ text }) => text)).toEqual([
    'lose 50% of the messages of node b-3: the trace has only its description',
  ]);
});

test('every kind of fault becomes a step, on a cluster with the same names, zones and replicas', () => {
  const nodes = nodesOf([
    { count: 4, prefix: 'rack2', zones: ['east', 'west'], labels: { disk: 'ssd' }, gpus: '1 × l4' },
  ]);
  const node = { labels: {}, taints: [], capacity: nodes[0]?.capacity as never };
  const nodeGroups = [{ name: 'spare', minSize: 0, maxSize: 1, bootMs: 45_000, node }];
  const run = new LiveRun({ nodes, nodeGroups, controlPlane: { ...singleControlPlane, etcd: 3, apiserver: 2 } });
  run.deploy('web', 1);
  run.record(at('kinds.troupe'));
  run.fault({ kind: 'pause', whom: 'master-0' }, 100);
  const link = { a: ['rack21', 'master-1'], b: '*' };
  const targets: Record<string, object> = {
    'machines and processes': { whom: 'node.rack22.kubelet' },
    'processes with files': { whom: 'master.etcd.2' },
    'API servers': { whom: 'kube-apiserver' },
    machines: { whom: 'rack23' },
    disks: { whom: 'rack23' },
    clocks: { whom: 'rack23' },
    GPUs: { whom: 'rack23' },
    programs: { whom: `pod/${podsOf(run)[0]?.metadata.name}` },
    'unchanged programs': { whom: `pod/${podsOf(run)[0]?.metadata.name}` },
    clients: { whom: `pod/${podsOf(run)[0]?.metadata.name}` },
    links: link,
    messages: { from: 'node.rack21.>', to: 'master.apiserver', share: '5%' },
    requests: { resource: 'pods' },
    'the image registry': { is: 'silent' },
    zones: { zone: 'west' },
  };
  const values = { span: '1s', byteRate: '1Mi/s', error: 503 } as Record<string, unknown>;
  // The faults of add-ons need a module.
  const kinds = faultKinds.filter((kind) => kind !== 'inject');
  for (const kind of kinds) {
    const { aim, parameters, needsParameters, endedBy } = faultCatalog[kind];
    const needed = Object.entries(parameters).filter(([, { isNeeded }], i) => isNeeded || (needsParameters && i === 0));
    const given = needed.map(([name, { format, example }]) => [name, example ?? values[format]]);
    const fault = { kind, ...targets[aim], ...Object.fromEntries(given) } as FaultSpec;
    const did = run.fault(fault, endedBy === 'nothing' || kind === 'crash' ? undefined : 100);
    expect({ kind, did }).not.toMatchObject({ did: 'refused' });
    run.engine.runFor(kind === 'crash' ? 11_000 : 100);
  }
  run.finish(100);

  const { script, caveats } = importTraceFile(at('kinds.troupe'), at('kinds.yaml'), []).story;
  const { cluster, story = [] } = script.story;
  expect(caveats.filter(({ kind }) => kind === 'left out')).toEqual([]);
  expect(kinds.filter((kind) => !story.some((step) => kind in step))).toEqual([]);
  expect(playImported(script).outcome.stop).toBeUndefined();
  expect(nodesOf(cluster?.nodes as never)).toEqual(nodes);
  expect(cluster?.controlPlane).toEqual({ etcd: 3, 'kube-apiserver': 2 });
  expect(story.find(({ crash }) => crash)).toMatchObject({
    crash: { component: 'kubelet', node: 'rack22' },
    for: '10s',
  });
  expect(story.find(({ cut }) => cut)?.cut?.between).toEqual([
    ['rack21', ...['etcd', 'kube-apiserver', 'dns'].map((component) => ({ component, replica: 1 }))],
    '*',
  ]);
});

test('a story that leaves out a fault does not agree, even where the fault did no harm', async () => {
  const run = new LiveRun();
  run.record(at('harmless.troupe'));
  run.fault({ kind: 'lose', from: 'node.b-1.>', skip: 1000 }, 1_000);
  run.finish(1_000);
  expect(await runTroupe(['import', at('harmless.troupe'), '-o', folder])).toBe(3);
  expect(output.out).toContain('The story DIFFERS from the recording: it leaves out recorded faults');
});

test('the objects that an API server makes for the first list of their kind are no changes', async () => {
  const run = new LiveRun();
  run.record(at('lists.troupe'));
  for (const resource of ['apiservices', 'flowschemas', 'prioritylevelconfigurations', 'servicecidrs', 'ipaddresses'])
    expect(run.kubectl.list(resource)).not.toEqual([]);
  run.finish(1_000);
  expect(await runTroupe(['import', at('lists.troupe'), '-o', folder])).toBe(0);
  expect(output.out).toContain('0 created, 0 changed, 0 deleted');
  expect(output.out).toContain('The story agrees with the recording');
});
