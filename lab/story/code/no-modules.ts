/** Stands for the modules of stories in browsers, where stories have no functions from files. */

import type { Mistake } from '../../../protocol/text/input-error.ts';
import type { CheckFunction } from '../../invariants/custom/check-code.ts';

export function functionAt(reference: string): CheckFunction | undefined {
  throw new Error(`${reference} is a function in a file, which cannot run in a browser`);
}

export function sourcesOf(): readonly string[] {
  return [];
}

export function problemOfFunction(reference: string): Pick<Mistake, 'what' | 'fix'> {
  return {
    what: `${reference} is a function in a file, which cannot run in a browser`,
    fix: 'use an expression instead, or run the story with "troupe run"',
  };
}
