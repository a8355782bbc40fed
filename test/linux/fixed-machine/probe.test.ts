/** Goal: a program sees the same on every machine of an architecture. Each machine that runs the tests is one more case. */

import { expect, test } from 'vitest';
import { probeOutput, recordedOutput } from './probe-output.ts';

test('a program sees here what it has seen where its output was recorded', async () => {
  await expect(probeOutput()).toMatchFileSnapshot(recordedOutput);
});
