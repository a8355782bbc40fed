/** The sequence diagram of a pod's life, held against `troupe trace cat` and `troupe trace walk`. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { captureOutput } from '../cli/shared/testing/captured-output.ts';
import { CONTROL, SYSTEM } from '../engine/core/envelope.ts';
import type { StateValue } from '../engine/statechart/chart.ts';
import { describeState } from '../engine/statechart/state-name.ts';
import type { RunDiagrams } from '../page/diagram/run-diagrams.ts';
import { podLifeStory } from '../page/diagram/testing/pod-life.ts';
import { diagramsOfTrace } from '../page/diagram/trace-diagrams.ts';
import type { DiagramDetail, EventRow, RowDetails, ShownDiagram } from '../page/snapshot/diagram-requests.ts';
import { messageId } from '../protocol/message.ts';
import type { TraceRecord } from '../protocol/trace/records.ts';
import { readFailedRequests } from '../replay/why/failed-requests.ts';
import { recordOnSite } from '../story/live/testing/recorded-site.ts';
import { VirtualSite } from '../story/live/testing/virtual-site.ts';
import { parseStory } from '../story/parse-story.ts';
import { clusterSpecOf } from '../story/story-cluster.ts';
import { TraceReader } from '../trace/trace-reader.ts';
import { runBuiltTroupe } from './built.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-diagram-'));
afterAll(() => rmSync(folder, { recursive: true }));
const output = captureOutput();

async function troupe(...words: string[]): Promise<string> {
  Object.assign(output, { out: '', err: '' });
  await runBuiltTroupe(words);
  expect(output.out, output.err).not.toBe('');
  return output.out;
}

function recordRun(level: string) {
  return (path: string) => {
    writeFileSync(join(folder, 'life.yaml'), podLifeStory());
    return troupe('run', join(folder, 'life.yaml'), '--record', path, '--level', level);
  };
}

function recordHosts(path: string): void {
  const story = parseStory(podLifeStory(), { file: 'life.yaml', folder });
  recordOnSite(new VirtualSite(clusterSpecOf(story.story)), story, path);
}

const arrowKinds = ['message', 'request', 'reply', 'lost', 'dropped'];
const arrowsOf = ({ rows }: ShownDiagram) => rows.filter((row): row is EventRow => arrowKinds.includes(row.is));
const idOf = ({ key }: EventRow) => key.replace(/~\d+$/, '');

describe.each([
  ['recorded states', recordRun('full'), 1],
  ['only messages', recordRun('messages'), 1],
  ['several hosts', recordHosts, 2],
] as const)('a trace with %s', (kind, record, hosts) => {
  const path = join(folder, `${kind.replace(' ', '-')}.troupe`);
  let reader: TraceReader;
  let diagrams: RunDiagrams;
  afterAll(() => reader?.close());

  const draw = (subject = '', detail: DiagramDetail = 'overview') =>
    (diagrams.answer({ do: 'diagram', subject, detail }) as { diagram: ShownDiagram }).diagram;
  const detailsOf = (row: string) =>
    (diagrams.answer({ do: 'diagram', subject: '', row }) as { details: RowDetails }).details;
  const arrowAbout = (about: string) => arrowsOf(draw()).find((row) => row.text.includes(about))!;
  const drawn = (diagram: ShownDiagram) =>
    arrowsOf(diagram).map((row) => `${idOf(row)} ${row.name} ${diagram.lanes[row.to]!.address}`);

  async function listed(...filter: string[]): Promise<string[]> {
    const lines = (await troupe('trace', 'cat', path, '--json', ...filter)).trim().split('\n');
    return lines.flatMap((line) => {
      const one = JSON.parse(line) as TraceRecord;
      if (!('receiver' in one) || one.message.role === SYSTEM || one.message.role === CONTROL) return [];
      return [`${messageId(one.message)} ${one.message.type} ${one.receiver}`];
    });
  }

  test('opens with about a screen of the first pod, from its creation to its end', async () => {
    await record(path);
    reader = new TraceReader(path);
    diagrams = diagramsOfTrace(reader, (...which) => readFailedRequests(reader, reader.beginMs).messagesOf(...which));
    const diagram = draw();
    const lines = diagram.rows.map((row) => row.text);
    const steps = [
      '^creates pod web-',
      'binds pod \\S+ to node-2',
      'creates the sandbox of web-',
      'waits for the pull of nginx:1.27',
      'starts container web',
      'marks pod \\S+ as (Running and )?Ready',
      'lost: a fault drops it',
      'it is Terminating',
      'sends SIGTERM',
      'removes pod \\S+ from the API',
    ];
    expect(lines.join('\n')).toMatch(new RegExp(steps.join('.*'), 's'));
    expect(arrowsOf(diagram).length).toBeLessThanOrEqual(26);
    expect(diagram.hidden + arrowsOf(diagram).length).toBe(arrowsOf(draw('', 'all')).length);
    expect(new Set(diagram.lanes.map(({ host }) => host)).size).toBeGreaterThanOrEqual(hosts);
  });

  test('unfolds to the messages that cat lists, in their order, and adds only requests and replies', async () => {
    const diagram = draw('', 'all');
    const lists = [await listed('--object', diagram.subject), await listed('--subject', diagram.subject)];
    const arrows = drawn(diagram);
    for (const list of lists) expect(arrows.filter((arrow) => list.includes(arrow))).toEqual(list);
    const added = arrowsOf(diagram).filter((_, i) => !lists.flat().includes(arrows[i]!));
    expect(added.filter(({ is }) => is === 'message' || is === 'lost')).toEqual([]);
  });

  test('has the causes and the effects that cat lists', async () => {
    const id = idOf(arrowAbout('Terminating'));
    expect(drawn(draw(`causes/${id}`, 'all'))).toEqual(await listed('--why', id));
    expect(drawn(draw(`effects/${id}`, 'all'))).toEqual(await listed('--cause', id));
  });

  test('shows the states that walk shows after the same messages', async () => {
    const diagram = draw();
    const rows = arrowsOf(diagram).filter(({ is, states }) => is !== 'lost' && states.length > 0);
    const commands = rows.flatMap((row) => [`until ${idOf(row)}`, ...row.states.map(({ actor }) => `actor ${actor}`)]);
    const walked = [...(await troupe('trace', 'walk', path, ...commands)).matchAll(/^state +(.*)/gm)];
    expect(walked.length).toBeGreaterThanOrEqual(3);
    expect(rows.flatMap(({ states }) => states.map(({ value }) => describeState(value as StateValue)))).toEqual(
      walked.map(([, state]) => state),
    );
  });

  test('an arrow has its subject, its body, its change and the chart of its receiver, if that moves', () => {
    const binding = detailsOf(arrowAbout('binds').key);
    expect(binding.natsSubject).toMatch(/^c\.master\.apiserver/);
    expect(JSON.parse(binding.body!).object.kind).toBe('Binding');
    expect(binding.effect?.fields).toContainEqual({ path: 'spec.nodeName', before: '', after: '"node-2"' });
    const { transition } = detailsOf(arrowAbout('SIGTERM').key);
    expect(transition!.actor.address).toMatch(/container\.web$/);
    expect(transition!.after).not.toEqual(transition!.before);
    expect(binding.transition).toBeUndefined();
  });

  test('each fold opens to as many messages as it counts, and all folds to every message', () => {
    const { foldedLast } = draw();
    const rows = draw().rows.filter((row) => 'key' in row);
    const open = (...opened: string[]) =>
      drawn(Object(diagrams.answer({ do: 'diagram', subject: '', opened })).diagram);
    for (const { key, folded } of [...rows, { key: 'end', folded: foldedLast }])
      expect(open(key).length - open().length).toBe(folded);
    const ids = (arrows: string[]) => arrows.map((arrow) => arrow.split(' ')[0]);
    expect(ids(open('end', ...rows.map(({ key }) => key)))).toEqual(ids(drawn(draw('', 'all'))));
  });

  test('an episode leads from its act to the end of the pod, and a request to its answer', () => {
    const told = (subject: string) =>
      draw(subject)
        .rows.map(({ text }) => text)
        .join('\n');
    expect(told('episode/30500 kubectl scale deployment/web to 0')).toMatch(
      /^scales Deployment web to 0\nscales ReplicaSet \S+ to 0\ndeletes pod.*SIGTERM.*from the API$/s,
    );
    expect(told('episode/15000 to http://web/')).toMatch(/sends GET web\/\nanswers 200$/);
  });

  test('an ID may have the name of its pod, as cat prints it', () => {
    const id = idOf(arrowAbout('exits with'));
    const named = id.replace(/(?<=\.pod\.)[^.]+/, draw().title.replace('Pod ', ''));
    expect(drawn(draw(`causes/${named}`)).at(-1)).toContain(id);
  });

  test('the causes of the binding lead back to the creation of the same pod', () => {
    let details = detailsOf(arrowAbout('binds').key);
    while (details.cause?.isInSubject) details = detailsOf(details.cause.key);
    expect(details.key).toBe(arrowAbout('creates pod').key);
  });

  test('heartbeats are hidden until every message is asked for', () => {
    const renewals = (detail: DiagramDetail) =>
      arrowsOf(draw('lease/kube-system/kube-scheduler', detail)).filter(({ name }) => name === 'object.replace').length;
    expect(renewals('no-repeats')).toBe(1);
    expect(renewals('all')).toBeGreaterThan(10);
  });

  test.each(['request/1', 'incident/1', 'lost packet'])('%s has the packet that the fault has dropped', (subject) => {
    const { atMs } = arrowsOf(draw(subject)).find(({ text }) => text.includes('lost: a fault drops it'))!;
    expect(atMs).toBeGreaterThanOrEqual(20_000);
    expect(atMs).toBeLessThan(23_000);
  });

  test('a request that the trace lacks is refused, and an unknown pod has no rows', () => {
    expect(() => draw('request/999')).toThrow('no request with this number');
    expect(() => draw('causes/web')).toThrow('not the ID of a message');
    expect(draw('pod/nobody').rows).toEqual([]);
  });
});
