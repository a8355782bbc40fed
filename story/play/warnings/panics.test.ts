/** Which panics a run keeps. */

import { expect, test } from 'vitest';
import { programPanicked } from '../../../protocol/container-program.ts';
import { Panics } from './panics.ts';

test('many panics in one place do not hide one in another', () => {
  const panics = new Panics();
  for (const place of [...Array(2000).fill('handler'), 'recovery'])
    panics.handleLog('c.node.n1', programPanicked, { pod: 'db-0', text: 'panic', stack: [place], ageMs: 0 }, 0);
  expect(panics.findUnexplained([]).slice(1000)).toMatchObject([{ stack: ['recovery'] }]);
});
