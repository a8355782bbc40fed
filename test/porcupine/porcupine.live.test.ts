/** Holds the checkers of the clients' histories against Porcupine, on drawn histories that are too long for brute force. */

import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { describeSetup, drawHistory, judge, setups } from '../../story/invariants/clients/testing/drawn-histories.ts';
import { callMixes, describeMix, drawWatchedHistory } from '../../story/invariants/clients/testing/drawn-watches.ts';
import { problemsOf } from '../../story/invariants/clients/testing/specification.ts';
import { watchedProblemOf } from '../../story/invariants/clients/testing/watch-specification.ts';
import { hasGo } from '../go/has-go.ts';

const count = Number(process.env.TROUPE_TEST_SEEDS ?? 1000);

/** Returns the problems that Porcupine does not find linearizable. */
function findViolated<Problem>(problems: readonly Problem[]): Set<Problem> {
  const input = problems.map((problem) => JSON.stringify(problem)).join('\n');
  const options = { cwd: import.meta.dirname, input, encoding: 'utf8', maxBuffer: Infinity, timeout: 600_000 } as const;
  const answers = execFileSync('go', ['run', '.'], options).trimEnd().split('\n');
  expect(answers).toHaveLength(problems.length);
  return new Set(problems.filter((_, i) => answers[i] !== 'true'));
}

test.skipIf(!hasGo).each(setups.map((setup) => [describeSetup(setup), setup] as const))(
  'a %s is wrong exactly where Porcupine says so',
  (_, setup) => {
    const drawn = Array.from({ length: count }, (_, i) => {
      const history = drawHistory(setup, i + 1, 10 + (i % 21));
      return { seed: i + 1, found: judge(history), problems: problemsOf(history) };
    });
    const violated = findViolated(drawn.flatMap(({ problems }) => problems));
    const differing = drawn.filter(({ found, problems }) => problems.some((one) => violated.has(one)) !== !!found);
    expect(differing.slice(0, 3).map(({ seed, found }) => ({ seed, found }))).toEqual([]);
    const wrongShare = drawn.filter(({ found }) => found !== undefined).length / count;
    expect(Math.min(wrongShare, 1 - wrongShare)).toBeGreaterThan(0.05);
  },
);

test.skipIf(!hasGo).each(callMixes.map((mix) => [describeMix(mix), mix] as const))(
  'a history with %s is wrong exactly where Porcupine says so',
  (_, mix) => {
    const drawn = Array.from({ length: count }, (_, i) => {
      const history = drawWatchedHistory(mix, i + 1, 10 + (i % 21));
      return { seed: i + 1, found: judge(history), problem: watchedProblemOf(history) };
    });
    const violated = findViolated(drawn.map(({ problem }) => problem));
    const differing = drawn.filter(({ found, problem }) => !!found !== violated.has(problem));
    expect(differing.slice(0, 3).map(({ seed, found }) => ({ seed, found }))).toEqual([]);
    expect(Math.min(violated.size, count - violated.size)).toBeGreaterThan(0.05 * count);
  },
);
