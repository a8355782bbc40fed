/** Tests `troupe trace cat` and `troupe trace grep` on a run in which a user creates a pod. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { recordShortRun } from '../../replay/rerun/testing/short-run.ts';
import { BlockWriter } from '../../trace/format/block-writer.ts';
import { writeRecord } from '../../trace/format/write-record.ts';
import { TraceFile } from '../../trace/trace-file.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import { runTroupe } from '../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-listing-'));
const path = join(folder, 'run.troupe');
beforeAll(() => recordShortRun(path, 'messages'), 60_000);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const output = captureOutput();

/** Runs a subcommand on the trace, and returns the printed lines. */
async function runTrace(part: 'cat' | 'grep', args: readonly string[], code = 0): Promise<string[]> {
  Object.assign(output, { out: '', err: '' });
  const [pattern, ...options] = args;
  const line = part === 'cat' ? ['cat', path, ...args] : ['grep', pattern ?? '', path, ...options];
  expect({ code: await runTroupe(['trace', ...line]), err: output.err }).toEqual({ code, err: '' });
  return output.out.split('\n').slice(0, -1);
}

const cat = (...words: string[]) => runTrace('cat', words);
const grep = (...words: string[]) => runTrace('grep', words);
/** Returns the type of the message in a line. */
const messageType = (line: string) => /(?:\s)([a-z-]+\.[a-z-]+) {2}/.exec(line)?.[1];

describe('troupe trace cat', () => {
  test('prints one line for each message, with time, latency, type, id, receiver and content', async () => {
    const [created] = await cat('--type', 'object.create', '--subject', 'client.user');
    expect(created).toMatch(
      /^ +8\.\d{6}s {2}\+\S+ +object\.create {2}c\.client\.user#1 -> c\.master\.apiserver\.0 {2}\{object: Pod default\/web, resource: pods, .*\}$/,
    );
    const all = await cat();
    const records = await cat('--all', '--type', '*');
    const messages = new Set(all.flatMap((line) => /\S+#\d+(?= ->)/.exec(line)?.[0] ?? []));
    expect(messages.size).toBeGreaterThan(500);
    expect(records.length).toBeGreaterThan(1.9 * messages.size);
  });

  test('--object lists all messages about an object, from its creation on', async () => {
    const lines = await cat('--object', 'pod/web', '-n', 'default');
    const types = lines.map(messageType);
    expect(types).toEqual(expect.arrayContaining(['object.create', 'kv.txn', 'sandbox.run', 'container.begin']));
    expect(lines.filter((line) => !/web|PodList/.test(line))).toEqual([]);
    expect(await cat('--object', 'pods/default/web')).toEqual(lines);
    expect(await runTroupe(['trace', 'cat', path, '--object', 'pod/web', '-n', 'kube-system'])).toBe(0);
    expect(output.err).toBe('no record matches; troupe trace info shows what the trace contains\n');
  });

  test('--from, --to, --subject and --type narrow the listing together', async () => {
    const some = await cat('--subject', 'node.*.kubelet', '--type', 'object.*', '--start', '8s', '--until', '10s');
    expect(some.length).toBeGreaterThan(0);
    for (const line of some) expect(line).toMatch(/^ +(8|9)\.\d+s .* object\.\S+ .*c\.node\.node-1\.kubelet/);
  });

  test('--why lists the causes of a message step by step, from the outside input on', async () => {
    const [fetch] = await cat('--type', 'image.fetch');
    const id = /\S+#\d+/.exec(fetch ?? '')?.[0] ?? '';
    const steps = await cat('--why', id);
    expect(steps[0]).toMatch(/ input +c\.client\.user {2}ask /);
    expect(steps[1]).toContain('c.client.user#1');
    expect(steps.at(-1)).toBe(fetch);
  });

  test('--cause lists all consequences of a message; --tree indents each below its cause', async () => {
    const lines = await cat('--cause', 'client.user#1');
    expect(lines[0]).toContain('c.client.user#1');
    expect(lines.map(messageType)).toContain('image.fetch');
    const tree = await cat('--cause', 'client.user#1', '--tree');
    const sorted = (some: readonly string[]) => some.map((line) => line.replace(/ +/g, ' ')).sort();
    expect(sorted(tree)).toEqual(sorted(lines));
    expect(tree[1]).toMatch(/s {2}\S+ +kv\.txn/);
    expect(tree[1]?.indexOf('kv.txn')).toBe((tree[0]?.indexOf('object.create') ?? 0) + 2);
    // Entries that are not listed still connect the others.
    const [created, changed] = await cat('--cause', 'client.user#1', '--tree', '--type', 'object.*');
    expect(changed?.indexOf('object.changed')).toBe((created?.indexOf('object.create') ?? 0) + 2);
  });

  test('--columns draws messages as arrows between components, and --column between the named ones', async () => {
    const lines = await cat('--columns', '--object', 'pod/web', '--type', 'object.create');
    expect(lines[0]).toMatch(/^ +clients +scheduler +others$/);
    expect(lines[1]).toMatch(/^ +apiserver +kubelets$/);
    expect(lines.find((line) => line.includes('c.client.user#1 '))).toMatch(/ ●─+▶ /);
    const own = await cat('--column', 'etcd', '--column', 'api=master.apiserver', '--type', 'kv.*');
    expect(own[0]).toMatch(/^ +etcd +api +others$/);
    expect(own[1]).toMatch(/ ◀─+● +│ +kv\./);
  });

  test('--json prints one complete record per line', async () => {
    const [line = ''] = await cat('--json', '--type', 'object.create', '--subject', 'client.user');
    const { what, message } = JSON.parse(line);
    expect({ what, name: message.body.object.metadata.name }).toEqual({ what: 'message.delivered', name: 'web' });
  });

  test.each([
    [['--object', 'podd/web'], 'did you mean "pod"'],
    [['--object', 'pod/a/b/c'], '--object must be KIND/NAME'],
    [['--why', 'web'], 'copy one from the listing'],
    [['--tree'], '--tree needs --cause'],
    [['--json', '--columns'], 'choose one of them'],
    [['--namespace', 'x'], 'add --object KIND/NAME'],
    [['--follow', '--why', 'c.x#1'], 'omit --follow'],
  ])('refuses %j with a fix', async (args, fix) => {
    expect(await runTroupe(['trace', 'cat', path, ...args])).toBe(2);
    expect(output.err).toContain(fix);
  });

  test('exits with 1 when the trace does not have the id', async () => {
    expect(await runTroupe(['trace', 'cat', path, '--why', 'c.client.user#999'])).toBe(1);
    expect(output.err).toContain('has no message or timer c.client.user#999');
  });
});

describe('troupe trace grep', () => {
  test('finds text in the printed lines, and deep inside messages', async () => {
    const lines = await grep('registry.example/web:1');
    expect(lines.length).toBeGreaterThan(3);
    for (const line of lines) expect(line).toContain('registry.example/web:1');
    expect(await grep('REGISTRY.EXAMPLE/web:1', '-i', '-F')).toEqual(lines);
    expect(await grep('registry.example/web:1', '--count')).toEqual([String(lines.length)]);
    expect(await grep('registry.example/web:1', '-m', '2')).toEqual(lines.slice(0, 2));
  });

  test('prints context lines, and a separator where lines are left out', async () => {
    const all = await cat();
    const found = await grep('c\\.client\\.user#1 ', '-C', '1');
    const at = all.findIndex((line) => line.includes('c.client.user#1 '));
    expect(found).toEqual(all.slice(at - 1, at + 2));
    expect((await grep('sandbox\\.run |c\\.client\\.user#1 ', '-A', '1')).filter((line) => line === '--')).toHaveLength(
      1,
    );
  });

  test('exits with 1 when nothing is found, and with 2 for an invalid pattern', async () => {
    expect(await runTrace('grep', ['nowhere at all'], 1)).toEqual([]);
    expect(await runTroupe(['trace', 'grep', '(', path])).toBe(2);
    expect(output.err).toContain('with -F');
  });

  test('suggests the right order when the file stands before the pattern', async () => {
    expect(await runTroupe(['trace', 'grep', path, 'NotReady'])).toBe(2);
    expect(output.err).toContain(`the pattern comes first: troupe trace grep NotReady ${path}`);
  });
});

test('troupe trace cat --follow prints present and new records, and ends when the trace is closed', async () => {
  const reader = new TraceReader(path);
  const header = reader.header;
  const records = [...reader.records({ kinds: ['line.logged'] })];
  reader.close();
  if (header === undefined) throw new Error('the run has no header');
  const growing = join(folder, 'growing.troupe');
  const file = new TraceFile(growing, header);
  const add = (from: number, to: number) => {
    const writer = new BlockWriter({ host: '', baseMs: header.epochMs, offsetMs: 0 });
    for (const record of records.slice(from, to)) writeRecord(writer, record);
    const block = writer.finishBlock();
    if (block !== undefined) file.add(block);
  };
  add(0, 2);
  const over = runTroupe(['trace', 'cat', growing, '--follow']);
  const count = () => output.out.split('\n').length - 1;
  await vi.waitFor(() => expect(count()).toBe(2));
  add(2, 5);
  await vi.waitFor(() => expect(count()).toBe(5));
  file.close();
  expect(await over).toBe(0);
  expect(count()).toBe(5);
});
