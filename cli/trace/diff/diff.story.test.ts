/** Tests the output and exit codes of `troupe trace diff`. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { recordShortStory } from '../../../replay/diff/testing/short-story.ts';
import { captureOutput } from '../../shared/testing/captured-output.ts';
import { runTroupe } from '../../troupe.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-diff-cli-'));
const [a, again, b] = ['a', 'again', 'b'].map((name) => join(folder, name)) as [string, string, string];
const output = captureOutput();

beforeAll(() => {
  // With these seeds the control plane starts in the same order.
  recordShortStory(a, { seed: 1 });
  recordShortStory(again, { seed: 1, level: 'full' });
  recordShortStory(b, { seed: 2 });
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('troupe trace diff', () => {
  test('exits with 0 and prints SAME when two runs are the same', async () => {
    expect(await runTroupe(['trace', 'diff', a, again])).toBe(0);
    expect(output.out).toMatch(/^SAME {3}[\d,]+ messages, each at the same time\n/);
  });

  test('exits with 1 and prints the first difference, its causes and its consequences', async () => {
    expect(await runTroupe(['trace', 'diff', a, b])).toBe(1);
    expect(output.out).toMatch(/\nseed +1 +2\n/);
    const first = output.out
      .slice(output.out.indexOf('FIRST DIFFERENCE'), output.out.indexOf('WHAT HAPPENED'))
      .split('\n');
    expect(first[1]).toMatch(/^both .* from outside {2}c\.client\.admin asks$/);
    expect(first[2]).toMatch(/ object\.create {2}replicationcontrollers\/default\/web {2}c\.client\.admin#/);
    expect(first.find((line) => line.startsWith('a '))).toMatch(/ pods\/default\/web-\w{5}\/binding /);
    expect(first.find((line) => line.startsWith('b '))).toMatch(/ pods\/default\/web-\w{5}\/binding /);
    expect(first.join('\n')).toMatch(/\n +object\.target\.name +node-1 +node-2\n/);
    expect(output.out).toMatch(/\npod\/web-\w{5} \| web-\w{5} +spec\.nodeName +node-\d +node-\d\n/);
  });

  test('prints the differences as one JSON object', async () => {
    expect(await runTroupe(['trace', 'diff', a, b, '--json'])).toBe(1);
    const difference = JSON.parse(output.out) as Record<string, unknown>;
    expect(difference).toMatchObject({ isSame: false, setUp: [{ what: 'seed', values: [1, 2] }] });
    expect(difference).toHaveProperty('first.causes.1.1.message.type', 'object.create');
  });

  test('exits with 2, not 1, when the traces cannot be compared', async () => {
    const inputs = join(folder, 'inputs');
    const text = join(folder, 'text');
    recordShortStory(inputs, { level: 'inputs' });
    writeFileSync(text, 'not a trace');
    expect(await runTroupe(['trace', 'diff', a])).toBe(2);
    expect(await runTroupe(['trace', 'diff', a, join(folder, 'nowhere')])).toBe(2);
    expect(await runTroupe(['trace', 'diff', a, text])).toBe(2);
    expect(await runTroupe(['trace', 'diff', inputs, a])).toBe(2);
    expect(output.out).toBe('');
    expect(output.err).toContain('nowhere: does not exist\n    fix: ');
    expect(output.err).toContain(`fix: troupe trace rerun ${inputs} --record more.troupe`);
  });
});
