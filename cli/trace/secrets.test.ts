/** What the commands print of a recorded run has no value of a Secret, unless the user asks for it. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { playImported } from '../../replay/incident/trace-import.ts';
import { smallStory, workload } from '../../story/testing/small-stories.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { NamedLog, styledAs } from './logs/named-log.ts';
import { searchedLog, shortText } from './logs/searched-log.ts';
import { TraceMask } from './secrets.ts';

const secret = 'correct-horse-battery';
const folder = mkdtempSync(join(tmpdir(), 'troupe-trace-secrets-'));
afterAll(() => rmSync(folder, { recursive: true }));

const container = {
  image: 'busybox',
  command: ['sh', '-c', 'echo key $KEY; sleep 99'],
  envFrom: [{ secretRef: { name: 'key' } }],
};
const manifests = [
  { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'key' }, stringData: { KEY: secret } },
  ...workload('web', { kind: 'Pod', container }),
];
const story = smallStory({ cluster: { nodes: 1 }, manifests, end: '7s' });
const paths = { messages: join(folder, 'messages.troupe'), inputs: join(folder, 'inputs.troupe') };
for (const level of ['messages', 'inputs'] as const) playImported(story, { path: paths[level], level });

test.each(Object.entries(paths))('a trace of %s tells which values to mask', (_, path) => {
  const state = { env: [`KEY=${secret}`] };
  const shownBy = (mask: TraceMask) => [mask.hideLoose(`it is ${secret}`), mask.hideState(state)];
  expect(shownBy(new TraceMask({}, [path]))).toEqual(['it is (masked)', { env: ['KEY=(masked)'] }]);
  expect(shownBy(new TraceMask({ 'show-secrets': true }, [path]))).toEqual([`it is ${secret}`, state]);
});

test('the log names containers as users do, and only lines have no colour', () => {
  using reader = new TraceReader(paths.messages);
  const log = new NamedLog(reader, {});
  const items = log.items.filter(({ kind }) => kind === 'line' || kind === 'container');
  expect(items.map((item) => styledAs(item, log.textOf(item)))).toEqual([
    ['yellow', '== web starts on node-1'],
    'web  | key (masked)',
  ]);
  expect(log.notes()).toEqual([]);
});

test.each([
  [false, '| key (masked)'],
  [true, `| key ${secret}`],
])('a search with --show-secrets %s has the line, after the records before it', async (showsSecrets, text) => {
  using reader = new TraceReader(paths.messages);
  const records = [...reader.records()];
  const entries = [records[0], records.at(-1)].flatMap((record) => (record ? { record } : []));
  const merged = await Array.fromAsync(searchedLog(reader, {}, 'also', showsSecrets)?.mergeWith([entries]) ?? []);
  const logged = merged.flat().map((entry) => entry.logged?.text);
  expect([logged[0], logged.filter((one) => one?.startsWith('|')), logged.at(-1)]).toEqual([
    undefined,
    [text],
    undefined,
  ]);
});

test('a trace of inputs has no log, which is an error only if nothing else is searched', () => {
  using reader = new TraceReader(paths.inputs);
  expect(searchedLog(reader, {}, 'also', false)).toBeUndefined();
  expect(() => searchedLog(reader, {}, 'only', false)).toThrow('has only the inputs of its run');
});

test('a line is cut after 400 characters', () => {
  expect([400, 401].map((length) => shortText('a'.repeat(length)))).toEqual(['a'.repeat(400), `${'a'.repeat(400)}…`]);
});
