/** Tests that the results in the JSON of a check say what its table says. */

import { expect, test } from 'vitest';
import { findingOf, reportOf } from '../../check/output/testing/made-up-reports.ts';
import { captureOutput } from '../shared/testing/captured-output.ts';
import type { CheckCommandOptions } from './options.ts';
import { printResult } from './write-outputs.ts';

const output = captureOutput();

test('a loss of 0 after a death says that the first seconds were not counted', () => {
  const results = [...['node/ui', 'zone/ui', 'pod/ui'].map((key) => findingOf(key, 0, 0)), findingOf('node/db', 9, 9)];
  const effects = { stories: new Map(), wroteApplication: false, isRendered: false, plan: undefined };
  printResult(reportOf(results.slice(-1), { results }), effects, { asJson: true } as CheckCommandOptions);
  const printed: { recoversWithinSeconds?: number }[] = JSON.parse(output.out).results;
  expect(printed.map((one) => one.recoversWithinSeconds)).toEqual([90, 90, undefined, undefined]);
});
