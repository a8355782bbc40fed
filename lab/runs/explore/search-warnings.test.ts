/** A search keeps every warning of its runs. */

import { expect, test } from 'vitest';
import type { RunWarning } from '../../../story/outcome.ts';
import { SearchWarnings } from './search-warnings.ts';

const excused = (count: number): RunWarning => ({ name: 'excused-items', text: `${count} items never came out` });
const unchecked = (count: number): RunWarning => ({ name: 'unchecked', text: `"${count} pods" checked nothing` });
const outage = (fault: string, why: string): RunWarning => ({ name: 'outage', text: `It came with ${fault}. ${why}.` });

test('each warning is kept once, with the story of its first run, also if the run without faults lacks it', () => {
  const warnings = new SearchWarnings();
  const runs = [
    [unchecked(2), excused(3)],
    [excused(7), unchecked(1)],
    [outage('a cut', 'A member was slow'), outage('a cut', 'A member had bad links')],
    [outage('a pause', 'A member was slow')],
  ];
  warnings.add([unchecked(1), { name: 'late-end', text: 'The steps ran past the end that the search has set.' }]);
  expect(runs.map((some, i) => warnings.add(some, () => `${i}.yaml`))).toEqual([true, false, true, false]);
  expect(warnings.all).toEqual([
    { ...unchecked(1), times: 2, file: undefined },
    { ...unchecked(2), times: 1, file: '0.yaml' },
    { ...excused(3), times: 2, file: '0.yaml' },
    { ...outage('a cut', 'A member was slow'), times: 2, file: '2.yaml' },
    { ...outage('a cut', 'A member had bad links'), times: 1, file: '2.yaml' },
  ]);
});
