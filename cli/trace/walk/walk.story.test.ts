/** Tests the output and exit codes of `troupe trace walk`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { recordShortRun } from '../../../replay/rerun/testing/short-run.ts';
import { captureOutput } from '../../shared/testing/captured-output.ts';
import { runTroupe } from '../../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-walk-cli-'));
const path = join(folder, 'run.troupe');

beforeAll(() => void recordShortRun(path, 'messages'));
afterAll(() => rmSync(folder, { recursive: true }));

const output = captureOutput();

/** Runs commands of a walk, and returns the output. */
async function walk(...commands: string[]): Promise<string> {
  output.out = '';
  expect(await runTroupe(['trace', 'walk', path, ...commands]), output.err).toBe(0);
  return output.out;
}

/** Returns the time of the last printed event. */
function lastTime(out: string): string {
  return [...out.matchAll(/^ +(\d+\.\d+s) /gm)].at(-1)?.[1] ?? '';
}

describe('troupe trace walk until', () => {
  test('stops where an actor enters a state, and why prints the causes', async () => {
    const out = await walk('--until', 'scheduler enters leading', 'actor scheduler', 'why scheduler');
    expect(out).toMatch(/received +leadership\.acquired .* -> c\.master\.scheduler\.0/);
    expect(out).toMatch(/^state +leading\.idle$/m);
    // The causes go back to an outside input.
    expect(out).toMatch(/object\.create(.*\n)*.*leadership\.acquired/);
  });

  test('stops where a request enters a stage, and the actor names it', async () => {
    const out = await walk('until 8s', 'until apiserver enters creating', 'actor apiserver');
    expect(out).toMatch(/^works on create pods default\/web: creating since 8\.\d+s$/m);
  });

  test('stops at a time, which can be relative to the present position', async () => {
    expect(lastTime(await walk('until 2s'))).toMatch(/^1\.\d+s$/);
    const back = await walk('until 9s', 'until -5s', 'until +5s');
    const there = await walk('until 9s');
    const away = await walk('until 4s');
    expect(lastTime(back)).toBe(lastTime(there));
    expect(lastTime(away)).not.toBe(lastTime(there));
  });

  test('stops at a message by its id, or at the next one of a type', async () => {
    const [, id = ''] = /object\.create +(\S+#\d+) ->/.exec(await walk('until apiserver takes object.create')) ?? [];
    expect(await walk(`until ${id}`)).toContain(`object.create  ${id} ->`);
    expect(await walk('until 8s', 'until apiserver takes object.create')).toContain('object: Pod default/web');
  });

  test('refuses a goal or command that does not exist, and suggests a fix', async () => {
    const refused = async (command: string) => {
      output.err = '';
      expect(await runTroupe(['trace', 'walk', path, command])).toBe(1);
      return output.err;
    };
    expect(await refused('until schedler enters leading')).toContain('did you mean "scheduler"?');
    expect(await refused('until scheduler enters leadin')).toContain('did you mean "leading"?');
    expect(await refused('until apiserver takes pod.bound')).toContain('does not happen in this trace');
    expect(await refused('until tomorrow')).toContain('ACTOR enters STATE');
    expect(await refused('nxt')).toContain('did you mean');
    expect(await refused('actor informer')).toContain('could mean');
    expect(await refused('get pots')).toContain('did you mean "pods"?');
  });
});

describe('the steps of troupe trace walk', () => {
  test('lead back to the same position as forward', async () => {
    const there = await walk('until 5s', 'step');
    expect((await walk('until 5s', 'next 7', 'back 7')).endsWith(there.slice(there.length / 2))).toBe(true);
  });

  test('of one actor show what it receives, and all that it does then', async () => {
    const out = await walk('until 8s', 'next kubelet 3');
    const [first, ...others] = out.trimEnd().split('\n').slice(-4);
    expect(`${first}${others.join('')}`).toMatch(/c\.node\.node-1\.kubelet/);
    expect(out).toMatch(/^ {18}sent .*c\.node\.node-1\.kubelet#/m);
  });
});

describe('at any position, troupe trace walk', () => {
  test('prints objects as kubectl would have printed them', async () => {
    expect(await walk('until 8s', 'get pods')).toContain('No resources found in default namespace.');
    expect(await walk('until 17s', 'get pods')).toMatch(/^web +1\/1 +Running +0 +\d+s$/m);
    expect(await walk('until 17s', 'get pod web -o yaml')).toMatch(/^ {2}nodeName: node-1$/m);
  });

  test('prints the same state of an actor, whichever way led there', async () => {
    const look = ['actor etcd', 'actor apiserver'];
    const direct = await walk('until 10s', ...look);
    const around = await walk('until 16s', 'actor etcd', 'until 3s', 'actor etcd', 'until 10s', ...look);
    expect(around.endsWith(direct.slice(direct.indexOf('c.master.etcd.0  etcd')))).toBe(true);
  });

  test('lists the living actors with their incarnation', async () => {
    expect(await walk('until 13s', 'actors node.*.kubelet')).toMatch(/^c\.node\.node-1\.kubelet +kubelet +1 /m);
    expect(await walk('until 16s', 'actors node.*.kubelet')).toMatch(/^c\.node\.node-1\.kubelet +kubelet +2 /m);
  });
});

test('troupe trace walk first plays the run again if the trace has only inputs', async () => {
  const inputs = join(folder, 'inputs');
  recordShortRun(inputs, 'inputs');
  expect(await runTroupe(['trace', 'walk', inputs, 'until scheduler enters leading'])).toBe(0);
  expect(output.err).toContain('rerunning it');
  expect(output.out).toContain('leadership.acquired');
});

test('troupe trace walk --page names a file that is no trace, without a stack', async () => {
  expect(await runTroupe(['trace', 'walk', import.meta.filename, '--page'])).toBe(1);
  expect(output.err).toContain('is not a trace');
  expect(output.err).not.toContain('    at ');
});
