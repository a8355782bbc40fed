/** Goal: commands show what the traces of earlier releases have, and say where this version may show something else. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';
import { copyInSmallBlocks } from '../../trace/testing/small-blocks.ts';
import { TraceReader } from '../../trace/trace-reader.ts';
import { builtProgram, runBuiltTroupe } from '../built.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-released-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const output = captureOutput();
const trace = (name: string) => join(import.meta.dirname, 'traces', `${name}.troupe`);
const copy = join(folder, 'copy.troupe');
const more = join(folder, 'more.troupe');

async function troupe(...words: string[]): Promise<{ code: number; out: string; err: string }> {
  Object.assign(output, { out: '', err: '' });
  return { code: await runTroupe(words), ...output };
}

/** Returns one actor of each kind that a trace has whole by its end, and that lives then. */
function lastActors(path: string): string[] {
  const reader = new TraceReader(path);
  const kinds = new Map<string, string>();
  for (const record of reader.records()) {
    if (record.what === 'actor.saved') kinds.set(record.address, (record.state as SavedActor).kind);
    else if (record.what === 'actor.spawned' && record.kind !== 'puppet') kinds.set(record.address, record.kind);
    else if (record.what === 'actor.ended') kinds.delete(record.address);
  }
  reader.close();
  return [...new Map([...kinds].map(([address, kind]) => [kind, address])).values()];
}

describe('the actors of another version', () => {
  test.each(['messages', '0.1.0-hosts', '0.2.0-full', '0.2.0-hosts'])('all have a state in %s', async (name) => {
    const actors = lastActors(trace(name));
    const { code, out, err } = await troupe(
      'trace',
      'walk',
      trace(name),
      'until 1h',
      ...actors.map((one) => `actor ${one}`),
    );
    expect(err).toMatch(/^\S+ was recorded by Troupe 0\.\d\.0\+\w+; this is .* reconstructed by this version\.\n$/);
    expect(out.match(/^state +\S/gm)).toHaveLength(actors.length);
    expect(out).toMatch(/kubelet on [\w-]+\nstate +runtime\.connected registration\.registered /);
    expect(code).toBe(0);
  });

  test('etcd has the objects that release 0.1.0 shows', async () => {
    const { out } = await troupe('trace', 'walk', trace('messages'), 'until 20s', 'get pods');
    expect(out).toMatch(/^web +1\/1 +Running +1 \(15s ago\) +17s$/m);
  });

  test('are replayed, even if this version cannot start one of them', async () => {
    copyInSmallBlocks(trace('messages'), copy, 1_000, (record) => {
      if (record.what !== 'actor.spawned') return [record];
      if (record.kind === 'kubelet') return [{ ...record, input: undefined }];
      return [record.kind === 'kube-proxy' ? { ...record, kind: 'kube-router' } : record];
    });
    const { code, out } = await troupe('trace', 'replay', copy, '--continue');
    expect(out).toMatch(/kubelet behaves differently:\n.*\n +but +this version cannot start it from the record: /);
    expect(out).toContain('it has no actors of the kind "kube-router"');
    expect(out).toMatch(/^etcd +1 +[1-9]\d+ +[1-9]\d+$/m);
    expect(out).toMatch(/^DIFFERENT in \d+ places$/m);
    expect(code).toBe(1);
    const { err } = await troupe('trace', 'walk', copy, 'until 9s', 'actor node-1.kubelet');
    expect(err).toContain('the state of c.node.node-1.kubelet is unknown here: this version cannot start it');
  });

  test.each([
    ['messages', (record: TraceRecord) => (record.what === 'actor.spawned' ? { ...record, input: {} } : record)],
    [
      '0.2.0-hosts',
      (record: TraceRecord) => {
        if (record.what !== 'actor.saved') return record;
        const state = record.state as SavedActor;
        const memory = Object.fromEntries(Object.keys(state.memory ?? {}).map((field) => [field, null]));
        return { ...record, state: { ...state, memory } };
      },
    ],
  ])('crash no command, however their data has changed since %s', async (name, garble) => {
    copyInSmallBlocks(trace(name), copy, 1_000, (record) => [garble(record)]);
    const { out, err } = await troupe('trace', 'replay', copy, '--continue');
    expect(out, err).toMatch(/^DIFFERENT in \d+ places$/m);
    for (const command of ['get pods', ...lastActors(copy).map((address) => `actor ${address}`)])
      expect((await troupe('trace', 'walk', copy, 'until 1h', command)).err, command).not.toMatch(/^ +at /m);
  });
});

describe('the inputs of a run that this version does not repeat', () => {
  const note = /was recorded by Troupe 0\.1\.0\+\w+; this is .* so the run may differ\./;

  test('are played for a walk', async () => {
    const { code, out, err } = await troupe('trace', 'walk', trace('live'), 'until 1h', 'get deployments');
    expect(err).toMatch(note);
    expect(out).toMatch(/^web +3\/3 /m);
    expect(code).toBe(0);
  });

  test('are played for a page, which says so', async () => {
    await runBuiltTroupe(['trace', 'export', trace('inputs'), '--format', 'html']);
    const { out, err } = output;
    expect(err).toMatch(note);
    expect(out).toMatch(/<title>inputs\.troupe \(may be a different run\)/);
    const data = /<script type="text\/plain" data-run="0">([^<]*)</.exec(out)?.[1] ?? '';
    expect(inflateRawSync(Buffer.from(data, 'base64')).toString()).toMatch(note);
  });

  test('are played for troupe walk --page, which ends cleanly', async () => {
    const child = spawn(process.execPath, [
      join(builtProgram(), 'cli', 'main.js'),
      'trace',
      'walk',
      trace('inputs'),
      '--page',
    ]);
    let printed = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (printed += text));
    const closed = once(child, 'close');
    try {
      await expect.poll(() => printed).toContain('Ctrl-C ends it.');
      expect((await fetch(/http:\S+/.exec(printed)?.[0] ?? '')).status).toBe(200);
    } finally {
      child.kill('SIGINT');
    }
    expect(await closed, printed).toEqual([0, null]);
    expect(printed).toMatch(note);
  });

  test('are played to their end by a rerun that records, into a trace that names them', async () => {
    const { code, out } = await troupe('trace', 'rerun', trace('inputs'), '--record', more);
    expect(out).toMatch(note);
    expect(out).toMatch(/\nTroupe 0\.1\.0\+aafc4a0eb5f0 runs it as recorded\nwrote .*\nANOTHER RUN\n$/);
    expect(code).toBe(1);
    expect((await troupe('trace', 'info', more)).out).toMatch(
      /the inputs of a run of Troupe 0\.1\.0.*lasts +20\.000 s/s,
    );
    expect((await troupe('trace', 'rerun', more)).code).toBe(0);
  });

  test('are run by this version on both sides of troupe whatif, so only the change differs', async () => {
    const change = ['--at', '9s', '--fault', 'crash: { node: node-1 }'];
    const { code, out, err } = await troupe('trace', 'whatif', trace('full'), ...change);
    expect(err).toContain('Both sides of the comparison are runs of this version.');
    expect(out).toMatch(/^DIFFERENT {3}from 0:09\.0 on$/m);
    expect(code).toBe(0);
  });

  test('are run by this version for a proof', async () => {
    const { code, err } = await troupe('trace', 'why', trace('full'), '--prove');
    expect(err).toContain('are from that run, not from the recording');
    expect(code).toBe(0);
  });
});

test('troupe trace whatif changes the story of the trace of one host', async () => {
  const { code, out, err } = await troupe(
    'trace',
    'whatif',
    trace('0.2.0-host-a'),
    '--at',
    '9s',
    '--fault',
    'crash: { component: etcd }',
  );
  expect(err).toContain('is from a cluster of several hosts, so this plays its story');
  expect(err).toContain('the trace lacks all hosts but a');
  expect(out).toMatch(/^at 0:09\.0 {2}crash etcd\n.*^DIFFERENT {3}from 0:09\.0 on$/ms);
  expect(code).toBe(0);
});

test('troupe trace whatif leaves out the fault of a live cluster at the time that troupe trace info prints', async () => {
  await troupe('trace', 'rerun', trace('0.2.0-live'), '--record', more);
  // The engine cut the link at 15.285872 s, and the fault got its name at 15.286982 s.
  expect((await troupe('trace', 'info', more)).out).toMatch(/^15\.287s +17\.287s +cut node-1/m);
  expect((await troupe('trace', 'whatif', more, '--at', '15.287s', '--without-fault', '--record', copy)).code).toBe(0);
  expect((await troupe('trace', 'grep', '--all', 'a fault drops it|tellFault', copy)).out).toBe('');
});

describe('a trace of several hosts', () => {
  test('has one line for the beginning of a fault in troupe diff, and one for its end', async () => {
    copyInSmallBlocks(trace('0.2.0-hosts'), copy, 1_000, (record) => (record.what === 'input.entered' ? [] : [record]));
    const { happened } = JSON.parse((await troupe('trace', 'diff', trace('0.2.0-hosts'), copy, '--json')).out);
    expect(happened.map(({ told }: { told: [{ text: string }] }) => told[0].text)).toEqual([
      'cut b-1 and everything',
      'cut b-1 and everything: healed',
    ]);
  });

  test('has no message that arrives before it was sent, though the clock of a host lags', async () => {
    copyInSmallBlocks(trace('0.2.0-hosts'), copy, 1_000, (record) => [
      record.host === 'b' ? { ...record, clockMs: record.clockMs - 700 } : record,
    ]);
    expect((await troupe('trace', 'cat', copy)).out).not.toMatch(/^ *\S+ +[ab] +-\d/m);
    type Span = Record<'spanId' | 'parentSpanId' | 'startTimeUnixNano' | 'endTimeUnixNano', string>;
    const spans: Span[] = (await troupe('trace', 'export', copy, '--format', 'otlp')).out
      .trim()
      .split('\n')
      .flatMap((line) => JSON.parse(line).resourceSpans)
      .flatMap(({ scopeSpans }) => scopeSpans[0].spans);
    const starts = new Map(spans.map((span) => [span.spanId, span.startTimeUnixNano]));
    expect(spans.length).toBeGreaterThan(300);
    expect(spans.filter((span) => span.endTimeUnixNano < span.startTimeUnixNano)).toEqual([]);
    expect(spans.filter((span) => span.startTimeUnixNano < (starts.get(span.parentSpanId) ?? ''))).toEqual([]);
  });

  test('is a table with the columns of release 0.1.0 in their places, and with cells that spreadsheets can hold', async () => {
    const { out, err } = await troupe('trace', 'export', trace('0.2.0-hosts'), '--format', 'csv');
    const [head, ...rows] = out.split('\r\n');
    expect(head).toBe('seconds,time,host,record,address,type,from,to,id,cause,role,request,stream,place,detail,via');
    expect(rows.find((row) => /actor\.saved,c\.master\.etcd/.test(row))).toMatch(
      /""kind"":""etcd"",""state"":.{1,1000}$/,
    );
    expect(err).toBe('');
    copyInSmallBlocks(trace('0.2.0-hosts'), copy, 1_000, (record) => [
      record.what === 'fault.told' ? { ...record, fault: 'x'.repeat(40_000) } : record,
    ]);
    const long = await troupe('trace', 'export', copy, '--format', 'csv');
    expect(long.out).toContain(',"{""omittedCharacters"":40000}",');
    expect(long.err).toMatch(
      /the content of \d+ records is too long for a spreadsheet and was omitted; --format jsonl/,
    );
  });
});
