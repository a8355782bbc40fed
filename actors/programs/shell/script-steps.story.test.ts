/** Tests of scripts that run long or grow large. The expected outputs are those of BusyBox 1.35. */

import { describe, expect, test } from 'vitest';
import { callWorkMax, stepWork, workPerMs } from './script-limits.ts';
import { simulateCommand, type TestSurroundings } from './testing/simulate-command.ts';

const sh = (script: string, surroundings: TestSurroundings = {}) =>
  simulateCommand(['sh', '-c', script], { untilMs: 60_000, ...surroundings });

describe('a script gives the output of a real shell, even if it is saved and restored after each step', () => {
  test.each([
    ['seq 5000 | tail -1', '5000\n'],
    ['seq 2 4 11; seq 1 -1 0', '2\n6\n10\n1\n0\n'],
    ['seq 1000000000 | head -2; yes | head -1', '1\n2\ny\n'],
    ['while true; do echo x; done | head -1', 'x\n'],
    ['i=0; while [ $i -lt 3000 ]; do i=$((i+1)); done; echo $i', '3000\n'],
    ['seq 30000 | grep -c 7; seq 30000 | wc', '10317\n    30000     30000    168894\n'],
    ["seq 30000 | sed -n '$p;12000,12001p'", '12000\n12001\n30000\n'],
    ["seq 30000 | awk '{s+=$1} END {print s, NR}'", '450015000 30000\n'],
    ['seq 20000 | cut -c1 | uniq -c | tail -2', '  10000 1\n      1 2\n'],
    ['seq 20000 | gzip | gunzip | tail -c 6', '20000\n'],
    ['seq 20000 | xargs -n 5000 echo | wc -l', '4\n'],
    ['head -c 300000 /dev/zero > f; wc -c < f', '300000\n'],
    ['seq 2 > f; while read x; do echo "<$x>"; done < f', '<1>\n<2>\n'],
    [
      'for i in 1 2; do for j in a b c; do [ $j = b ] && continue; [ $i = 2 ] && break 2; echo $i$j; done; done',
      '1a\n1c\n',
    ],
    ['i=1; i=$((i+1)) j=$(echo $i); echo $i $j "$(echo "a b")" $((2*(3+(4-1))))', '2 2 a b 12\n'],
    ['x=1; (x=2; exit 3); echo $? $x; y=$(exit 4); echo $?', '3 1\n4\n'],
    ['(sleep 1; echo b) & echo a; wait; echo c', 'a\nb\nc\n'],
    ['yes > /dev/null & sleep 1; kill $!; wait $!; echo $?', '143\n'],
    ["timeout 1 sh -c 'while :; do :; done'; echo $?", '143\n'],
    ["printf '%5000s\\n' '' | tr ' ' a | grep -cE '(a*)*[bc]'", '0\n'],
  ])('%s', (script, output) => {
    expect(sh(script, { isCopied: true })).toMatchObject({ end: 'exits', output, notRun: [] });
  });
});

describe('the work of a script', () => {
  const count = (rounds: number) => `i=0; while [ $i -lt ${rounds} ]; do i=$((i+1)); done`;

  test('takes the CPU time of a real shell, and grows no faster than the script runs', () => {
    const short = sh(count(2000));
    const long = sh(count(20_000));
    // BusyBox takes 3 µs for a round.
    expect(long.cpuMs / 20_000).toBeGreaterThan(0.002);
    expect(long.cpuMs / 20_000).toBeLessThan(0.005);
    expect(long.work / short.work).toBeCloseTo(10, 0);
    expect(long.stepWorkMax).toBeLessThan(stepWork + 10);
  });

  test('takes no time if the script mostly sleeps', () => {
    const script = 'for i in $(seq 500); do date > /tmp/now; sleep 0.1; done';
    expect(sh(script)).toMatchObject({ end: 'exits', atMs: 50_000, cpuMs: 0 });
  });

  test.each([
    ['while :; do :; done', 1],
    ['while true; do sleep 0; done', 1],
    ['yes > /dev/null & dd if=/dev/zero of=/dev/null & cat /dev/zero > /dev/null', 3],
    ['while true; do sleep 1; done', 0],
  ])('is next to nothing for "%s", which keeps %i cores busy', (script, busyCores) => {
    const outcome = sh(script);
    expect(outcome).toMatchObject({ end: 'lasts', busyCores, notRun: [] });
    expect(outcome.work).toBeLessThan(100);
  });

  test.each([count(1e15), 'seq 1e15 | wc -l', "x='eval $x'; eval $x", 'yes | grep n'])(
    'is limited for "%s", which stays busy and says that it is slowed',
    (script) => {
      const { end, work, cpuMs, output, notRun } = sh(script, { spareWork: 10_000, untilMs: 10_000 });
      expect(end).toBe('lasts');
      expect(work).toBeLessThan(2 * 10_000 * workPerMs);
      expect(cpuMs).toBeGreaterThanOrEqual(10_000);
      expect(output).toBe('sh: Troupe runs the rest of this long computation at 5,000 commands a second\n');
      expect(notRun).toMatchObject([{ what: expect.stringContaining('slowed') }]);
    },
  );
});

describe('what is more than Troupe simulates fails, and says so', () => {
  test.each([
    ['a=x; while true; do a=$a$a; done', 'sh with a text of more than 16 MiB'],
    ['printf %1000000000s x', 'printf with a text of more than 16 MiB'],
    ['printf %.1000f 1', 'printf with more than 100 digits'],
    ['a=$(head -c 17M /dev/zero)', 'sh with a text of more than 16 MiB'],
    [
      'a=$(printf %9000000s); for i in $(seq 99); do export v$i="$a"; done',
      'sh with more than 64 MiB of text in memory',
    ],
    ['while :; do sleep 1000 & done', 'sh with more than 2,000 processes'],
    ["echo 'sh /r; exit' > /r; sh /r", 'sh with more than 2,000 processes'],
    ["x='eval $x; exit'; eval $x", 'eval with more than 200 levels of nesting'],
    ['('.repeat(5000), 'sh with more than 200 levels of nesting'],
    [`echo $((${'-'.repeat(5000)}1))`, 'sh with more than 200 levels of nesting'],
    [`awk 'BEGIN { a = "x"; while (1) a = a a }'`, 'awk with a text of more than 16 MiB'],
    ["awk 'BEGIN { $1000000000 = 1 }'", 'awk with a text of more than 16 MiB'],
    [`printf %9000s | sed 's/.*/${'&'.repeat(9000)}/'`, 'sed with a text of more than 16 MiB'],
    ["echo aa | grep '\\(a\\)\\1'", 'grep with the regular expression \\(a\\)\\1'],
    ['fallocate -l 9G /f; tar cf /t /f', 'tar with a text of more than 64 MiB'],
    ['fallocate -l 9G /f; gzip /f', 'gzip with a text of more than 16 MiB'],
  ])('case %#', (script, what) => {
    const { end, exitCode, output, notRun, stepWorkMax } = sh(script);
    expect({ end, notRun }).toEqual({ end: 'exits', notRun: [{ what, taken: 'fails' }] });
    expect(exitCode).not.toBe(0);
    expect(output).toContain('Troupe does not simulate');
    expect(stepWorkMax).toBeLessThan(callWorkMax);
  });
});
