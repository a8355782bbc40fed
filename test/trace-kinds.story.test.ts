/**
 * Goal: every trace command, and the page, read the same run from every kind of trace, or refuse it with the reason.
 *
 * Method: each kind is recorded in virtual time, or is a file of an earlier release. `info` and `walk` say what it has,
 * and the others must agree.
 */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { captureOutput } from '../cli/shared/testing/captured-output.ts';
import { VirtualTime } from '../engine/testing/virtual-time.ts';
import type { EmbeddedRunHead } from '../page/exported/embedded-run.ts';
import { RecordedRuns } from '../page/rerun/recorded-runs.ts';
import { FileRecordings } from '../page/rerun/recordings.ts';
import type { ClusterChange } from '../page/snapshot/cluster-change.ts';
import { ClusterSnapshot } from '../page/snapshot/cluster-snapshot.ts';
import type { ShownDiagram } from '../page/snapshot/diagram-requests.ts';
import { LiveRun } from '../replay/incident/testing/live-run.ts';
import { recordOnSite } from '../story/live/testing/recorded-site.ts';
import { VirtualSite } from '../story/live/testing/virtual-site.ts';
import { parseStory } from '../story/parse-story.ts';
import { clusterSpecOf } from '../story/story-cluster.ts';
import { FlightRecorder } from '../trace/flight/flight-recorder.ts';
import { runBuiltTroupe } from './built.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-trace-kinds-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

async function troupe(...words: string[]) {
  Object.assign(output, { out: '', err: '' });
  return { code: await runBuiltTroupe(words), ...output };
}

async function jsonOf(...words: string[]) {
  const { out, err } = await troupe(...words);
  expect(out, err).not.toBe('');
  return JSON.parse(out);
}

const storyText = (steps: string) => `
name: web
cluster: { nodes: 3 }
manifests:
  - { apiVersion: v1, kind: Service, metadata: { name: web }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
  - apiVersion: v1
    kind: Pod
    metadata: { name: web, labels: { app: web } }
    spec: { nodeName: node-2, containers: [{ name: web, image: nginx, ports: [{ containerPort: 80 }] }] }
traffic: [{ name: visitors, to: "http://web/", rate: 2/s, timeout: 1s, from: 8s }]
story: [${steps}]
end: 25s
`;
const cutStep = '{ at: 12s, cut: { node: node-2 }, for: 5s }';
const cutFault = { kind: 'cut', a: 'b-1', b: '*' } as const;

async function recordStory(path: string): Promise<void> {
  writeFileSync(join(folder, 'web.yaml'), storyText(cutStep));
  await troupe('run', join(folder, 'web.yaml'), '--record', path);
}

function recordHosts(path: string, steps: string, prepare = (_site: VirtualSite) => {}): void {
  const story = parseStory(storyText(steps), { file: 'web.yaml', folder });
  const site = new VirtualSite(clusterSpecOf(story.story));
  prepare(site);
  recordOnSite(site, story, path);
}

function runningCluster(): LiveRun {
  const run = new LiveRun();
  run.deploy('web', 3);
  run.sendTraffic('http://web/', 5);
  return run;
}

function recordMidway(path: string): void {
  const run = runningCluster();
  run.record(path);
  run.engine.runFor(4_000);
  run.fault(cutFault, 5_000);
  run.finish(6_000);
}

async function recordFlight(path: string): Promise<void> {
  const run = runningCluster();
  const clock = new VirtualTime();
  const data = join(folder, 'data');
  const describe = () => ({ cluster: run.spec, seed: 1, foundedAt: 0, hosts: ['a'] });
  const host = { engine: run.engine, host: 'a', seed: 1, numbersFrom: 0, version: 'test', code: '', clock, describe };
  const limits = { folder: join(data, 'flight-recorder'), keepMs: 120_000, bytesMax: 2 ** 28 };
  const recorder = new FlightRecorder(limits, { ...host, warn: () => {} });
  recorder.start();
  for (let second = 0; second < 20; second++) {
    if (second === 12) run.fault(cutFault, 5_000);
    run.engine.runFor(1_000);
    await clock.pass(1_000);
  }
  recorder.close();
  await troupe('trace', 'record', '--folder', data, '--last', '18s', '-o', path);
}

const released = (name: string) => (path: string) =>
  writeFileSync(path, readFileSync(join(import.meta.dirname, 'released', 'traces', `${name}.troupe`)));

interface TraceKind {
  readonly kind: string;
  readonly record: (path: string) => unknown;
  /** How many nodes it has, and what its only fault is called. */
  readonly nodes: number;
  readonly fault?: RegExp;
  /** Set if it has no failed requests. */
  readonly isQuiet?: true;
  /** The commands that refuse it. */
  readonly refused: readonly string[];
}

const kinds: readonly TraceKind[] = [
  { kind: 'one process', record: recordStory, nodes: 3, fault: /^cut/, refused: [] },
  { kind: 'begun midway', record: recordMidway, nodes: 3, fault: /^cut/, refused: ['rerun'] },
  { kind: 'a flight record', record: recordFlight, nodes: 3, fault: /^cut/, refused: ['rerun', 'why'] },
  { kind: 'several hosts', record: (path) => recordHosts(path, cutStep), nodes: 3, fault: /^cut/, refused: ['rerun'] },
  {
    kind: 'a dead host',
    record: (path) => recordHosts(path, '', (site) => site.at(12_000, () => site.kill('b'))),
    nodes: 3,
    fault: /^host b died/,
    refused: ['rerun'],
  },
  {
    kind: 'a live cluster of 0.2.0',
    record: released('0.2.0-live'),
    nodes: 1,
    fault: /^cut/,
    isQuiet: true,
    refused: [],
  },
  { kind: 'the hosts of 0.5.0', record: released('0.5.0-hosts'), nodes: 1, isQuiet: true, refused: ['rerun'] },
];

/** The command lines of each command that has no test of its own below. */
const otherCommands: Record<string, (path: string) => string[][]> = {
  cat: (path) => [[path]],
  grep: (path) => [['object', path]],
  diff: (path) => [[path, path]],
  rerun: (path) => [[path]],
  replay: (path) => [[path]],
  whatif: (path) => [[path, '--at', '1s', '--fault', 'crash: { component: kube-scheduler }', '--for', '2s']],
  export: (path) => ['otlp', 'mermaid', 'csv', 'jsonl'].map((as) => [path, '--format', as, '--type', 'object.replace']),
};

test('every trace command is among these', async () => {
  const { out } = await troupe('trace', '--help');
  const listed = [...out.matchAll(/^ {2}([a-z]+) {2,}[A-Z]/gm)].map(([, name]) => name);
  expect(listed.sort()).toEqual(
    [...Object.keys(otherCommands), 'exec', 'info', 'logs', 'record', 'view', 'walk', 'why'].sort(),
  );
});

function embeddedIn<Value>(html: string, attribute: string): Value[] {
  const elements = html.matchAll(new RegExp(`<script type="text/plain" data-${attribute}="[^"]*">([^<]*)<`, 'g'));
  return [...elements].map(([, data = '']) => JSON.parse(inflateRawSync(Buffer.from(data, 'base64')).toString()));
}

test('the page of a host without etcd says why it has no nodes, as walk does', async () => {
  const path = join(folder, 'host-b.troupe');
  released('0.2.0-host-b')(path);
  const { out: html } = await troupe('trace', 'export', path, '--format', 'html');
  expect(embeddedIn<EmbeddedRunHead>(html, 'run')[0]?.run.lacks).toContain('no member of etcd');
  expect((await troupe('trace', 'walk', path, 'until 1h', 'get nodes')).err).toContain('no etcd member');
});

/** Records traffic while the messages of host b are held up for a time. Returns the path of the trace. */
function recordHoldUp(ms: number, timeout: string): string {
  const path = join(folder, `held-up-${ms}.troupe`);
  const text = storyText('').replace('rate: 2/s, timeout: 1s', `rate: 20/s, timeout: ${timeout}`);
  const story = parseStory(text, { file: 'web.yaml', folder });
  const site = new VirtualSite(clusterSpecOf(story.story));
  site.at(12_000, () => site.holdUp('b', true));
  site.at(12_000 + ms, () => site.holdUp('b', false));
  recordOnSite(site, story, path);
  return path;
}

test('why names the host whose outage has only slowed requests', async () => {
  const { out } = await troupe('trace', 'why', recordHoldUp(4_000, '10s'));
  expect(out.replaceAll(/\s+/g, ' ')).toMatch(
    /Requests from \S+ took .*, because of a fault from [^(]*\(a link or a NATS server failed between host b and the others/,
  );
});

test('why proves nothing if the reconstruction lacks the failure', async () => {
  // Too short to count as an outage, so that the story of the trace has no step for it.
  const { out } = await troupe('trace', 'why', recordHoldUp(800, '100ms'), '--prove');
  expect(out).toContain('Not proven: the reconstruction lacks this failure.');
  expect(out).not.toMatch(/Proven|program/);
});

test('why proves the cause of a stuck object on several hosts by a reconstruction', async () => {
  const path = join(folder, 'stuck.troupe');
  recordHosts(path, '{ at: 12s, patch: { service/web: { spec: { selector: { app: other } } } } }');
  const { out, err } = await troupe('trace', 'why', path, 'service/web', '--prove');
  expect(err).toContain('The answers are about the reconstruction.');
  expect(out).toMatch(/because service\/web was changed at (\S+) .*Proven: without the change at \1/s);
});

/** Times count from the beginning of the trace. */
interface TimedFault {
  readonly what: string;
  readonly fromMs: number;
  readonly toMs?: number | undefined;
}

function expectRefusal({ code, err }: { code: number; err: string }): void {
  expect({ code, err }).toEqual({ code: 1, err: expect.stringMatching(/fix: /) });
}

const near = (ms: number | undefined) => (ms === undefined ? undefined : expect.closeTo(ms, -1));

describe.each(kinds)('a trace of $kind', ({ kind, record, nodes, fault, isQuiet, refused }) => {
  const path = join(folder, `${kind.replaceAll(' ', '-')}.troupe`);
  let lastsMs = 0;
  let faults: TimedFault[] = [];
  const namesOf = async (resource: string, column: number) => {
    const { out } = await troupe('trace', 'walk', path, 'until 1h', `get ${resource}`);
    const [, ...rows] = out
      .slice(out.search(/^NAME|^No resources/m))
      .trim()
      .split('\n');
    return rows.map((row) => row.split(/ +/)[column]).sort();
  };

  test('info has its fault once', async () => {
    await record(path);
    const info = await jsonOf('trace', 'info', path, '--json');
    const since = (ms: number | undefined) => ms && ms - info.epochMs;
    lastsMs = info.toMs - info.epochMs;
    faults = info.faults.map(({ what, fromMs, toMs }: TimedFault) => ({
      what,
      fromMs: since(fromMs),
      toMs: since(toMs),
    }));
    expect(faults.map(({ what }) => what)).toEqual(fault === undefined ? [] : [expect.stringMatching(fault)]);
  });

  test('the page has the nodes and pods of walk, and the duration and the faults of info', async () => {
    const { out: html } = await troupe('trace', 'export', path, '--format', 'html');
    const [{ track }] = embeddedIn<EmbeddedRunHead>(html, 'run') as [EmbeddedRunHead];
    const last = new ClusterSnapshot();
    for (const change of embeddedIn<ClusterChange[]>(html, 'run-chunk').at(-1) ?? []) last.apply(change);
    expect(last.nodes.size).toBe(nodes);
    expect([...last.nodes.keys()].sort()).toEqual(await namesOf('nodes', 0));
    expect([...last.pods.values()].map(({ name }) => name).sort()).toEqual(await namesOf('pods -A', 1));
    // The page ends with its last change, and counts requests by whole seconds.
    expect(Math.floor(track.endMs / 1000)).toBe(Math.floor(lastsMs / 1000));
    expect(track.faults.map(({ text, fromMs, toMs }) => [text, fromMs, toMs])).toEqual(
      faults.map(({ what, fromMs, toMs }) => [what, near(fromMs), near(toMs)]),
    );
  });

  test('view draws what the API server hears, with states and within the duration of info', () => {
    const runs = new RecordedRuns(new FileRecordings({ trace: path, folder: mkdtempSync(join(folder, 'view-')) }));
    const { diagram } = runs.diagram(0, { do: 'diagram', subject: 'apiserver' }) as { diagram: ShownDiagram };
    const transitionAt = (row: string) =>
      Object(runs.diagram(0, { do: 'diagram', subject: 'apiserver', row })).details.transition;
    const { rows } = Object(runs.diagram(0, { do: 'diagram', subject: 'apiserver', detail: 'all' }))
      .diagram as ShownDiagram;
    expect(rows.some((row) => 'key' in row && transitionAt(row.key) !== undefined)).toBe(true);
    expect(diagram.rows.at(-1)?.atMs).toBeLessThanOrEqual(Math.ceil(lastsMs));
  });

  test('Perfetto gets the same faults', async () => {
    const { traceEvents } = await jsonOf('trace', 'export', path, '--format', 'perfetto');
    const events: { pid: number; ph: string; name: string; ts: number }[] = traceEvents;
    const begun = events.filter(({ pid, ph }) => pid === 0 && 'bBX'.includes(ph));
    expect(begun.map(({ name, ts }) => [name, ts / 1000])).toEqual(
      faults.map(({ what, fromMs }) => [what, near(fromMs)]),
    );
  });

  test('why names that fault at its time, and proves it', async () => {
    if (refused.includes('why')) return expectRefusal(await troupe('trace', 'why', path));
    const { groups } = await jsonOf('trace', 'why', path, '--prove', '--json');
    const causes = groups.map(({ cause }: { cause?: { what: string; atMs: number } }) => [cause?.what, cause?.atMs]);
    const [only] = faults;
    expect(causes.length === 0).toBe(isQuiet === true);
    // Each host applies a fault a moment before the story names it.
    for (const cause of causes) expect(cause).toEqual([only?.what, expect.closeTo(only?.fromMs ?? 0, -2)]);
    for (const { proof } of groups) expect(proof.length).toBeGreaterThan(0);
  });

  test('import makes a story with as many nodes, and leaves no fault out', async () => {
    const story = join(mkdtempSync(join(folder, 'import-')), 'story.yaml');
    const { code, out, err } = await troupe('import', path, '-o', story);
    expect(code, err).toBe(0);
    expect(out + err).not.toMatch(/^left out: .*(cut|host)/m);
    const imported = parseStory(readFileSync(story, 'utf8'), { file: story, folder: join(story, '..') });
    expect(clusterSpecOf(imported.story).nodes).toHaveLength(nodes);
  });

  test('logs has its fault and its calls, or says what it lacks', async () => {
    const { out, err } = await troupe('trace', 'logs', path);
    if (fault !== undefined) expect(/== fault: (.*)/.exec(out)?.[1], err).toMatch(fault);
    if (!isQuiet && !err.includes('without packets')) expect(out).toMatch(/ → web\S* {2}GET \/ → 200/);
    expect(err).not.toMatch(/^ +at /m);
  });

  test('exec finds its moment, or refuses with the reason', async () => {
    const { code, err } = await troupe('trace', 'exec', path, '--at', '1s', 'web', '--', 'true');
    expectRefusal({ code, err });
    const reason = refused.includes('rerun') ? /several hosts/ : /no container of "web" runs at 1s|a different run/;
    expect(err).toMatch(reason);
  });

  test.each(Object.keys(otherCommands))('%s works, or refuses with the reason', async (command) => {
    for (const words of otherCommands[command]?.(path) ?? []) {
      const { code, out, err } = await troupe('trace', command, ...words);
      if (refused.includes(command)) expectRefusal({ code, err });
      else expect(out, err).not.toBe('');
      expect(err).not.toMatch(/^ +at /m);
    }
  });
});
