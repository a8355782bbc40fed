/** Holds an answer of `troupe trace why` against the mishap that was really done. */

import type { Mishap } from './mishap-plan.ts';

/** `missed`: some failure has no trigger. `wrong`: a healthy machine, a program or another kind of mishap is blamed. */
export type WhyVerdict = 'right' | 'nothing failed' | 'missed' | 'wrong';

const expected: Record<Mishap['kind'], RegExp> = {
  power: /went down|died/,
  kill: /died/,
  silence: /lost its (network|link)/,
  cut: /the link between/,
  'freeze-nats': /: the NATS server of/,
};

/** Judges the output of `why --all`. */
export function judgeWhy(text: string, { kind, machine, other }: Mishap, machines: readonly string[]): WhyVerdict {
  const lines = text.replace(/\n {13}(?!A fault)/g, ' ').split('\n');
  const faults = lines.filter((line) => line.includes('A fault '));
  const isRight = (line: string) =>
    expected[kind].test(line) && machines.every((name) => line.includes(name) === (name === machine || name === other));
  if (text.includes('program') || !faults.every(isRight)) return 'wrong';
  if (text.includes('None found')) return 'missed';
  return faults.length > 0 ? 'right' : 'nothing failed';
}
