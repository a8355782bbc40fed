/** What the scripts on Linux cannot show: the long timers of TCP, and the faults of sockets. */

import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import type { BuiltInProgram } from '../../actors/programs/built-in-program.ts';
import { buildGoPackage } from '../../runtimes/go/build/build-package.ts';
import { goProgram } from '../../runtimes/go/program.ts';
import { hasGo } from './has-go.ts';
import { folder, playInTroupe, type ScriptStep } from './socket-scripts.ts';

type Step = readonly [seconds: number, who: ScriptStep['who'], what: string];

describe.skipIf(!hasGo)('a TCP connection between Go programs', () => {
  let programs: BuiltInProgram[];
  beforeAll(() => {
    const { file } = buildGoPackage(folder);
    programs = [goProgram('probe', () => readFileSync(file))];
  }, 600_000);

  /** Returns the results of all calls of one name. */
  function resultsOf(call: string, steps: readonly Step[], faults?: readonly string[]): string[] {
    const script = steps.map(([seconds, who, what]) => ({ atMs: 1000 * seconds, who, what }));
    const end = { atMs: (script.at(-1)?.atMs ?? 0) + 1000, who: 'end', what: 'both' } as const;
    return playInTroupe(programs, [...script, end], faults).flatMap((line) => line.split(`:${call} `).slice(1));
  }
  const idle: Step[] = [
    [0, 'client', 'usualKeepAlive'],
    [1, 'server', 'write'],
    [2, 'client', 'drain'],
  ];
  const readsAt = (...times: number[]) => times.map((seconds): Step => [seconds, 'client', 'read']);

  test("ends 150 s after the last packet of a peer that has vanished, by Go's default keep-alives", () => {
    const results = resultsOf('read', [...idle, [3, 'cut', 'both'], ...readsAt(150, 152)]);
    expect(results).toEqual(['blocks', 'connection timed out']);
  });

  test('outlasts a long pause of its peer, whose kernel answers the keep-alives', () => {
    expect(resultsOf('read', [...idle, [3, 'pause', 'server'], ...readsAt(600)])).toEqual(['blocks']);
  });

  test('waits for 15 minutes, in spite of keep-alives, while written data is not acknowledged', () => {
    const results = resultsOf('read', [...idle, [3, 'cut', 'both'], [4, 'client', 'write'], ...readsAt(920, 935)]);
    expect(results).toEqual(['blocks', 'connection timed out']);
  });

  test('does not learn of a kill during a cut', () => {
    const results = resultsOf('read', [[0, 'cut', 'both'], [1, 'kill', 'server'], ...readsAt(2)]);
    expect(results).toEqual(['blocks']);
  });

  test('takes 8 KiB for a peer that does not read, with small buffers at both ends', () => {
    const writes = Array.from({ length: 90 }, (_, i): Step => [i, 'client', 'write']);
    const faults = ['shrink-buffers pod/client', 'shrink-buffers pod/server'];
    expect(resultsOf('write', writes, faults).indexOf('blocks')).toBe(Math.floor(8192 / 100));
    expect(resultsOf('write', writes)).not.toContain('blocks');
  });

  test('delivers every byte in order while reads are split', () => {
    const steps = Array.from({ length: 20 }, (_, i): Step[] => [
      [i, 'client', 'read'],
      [i + 0.05, 'server', 'write'],
      [i + 0.5, 'client', 'drain'],
    ]).flat();
    const faults = ['split-reads pod/client'];
    expect(new Set(resultsOf('read', steps))).toEqual(new Set(['100 bytes']));
    expect(new Set(resultsOf('read', steps, faults)).size).toBeGreaterThan(3);
    expect(new Set(resultsOf('drain', steps, faults))).toEqual(new Set(['blocks']));
  });
});
