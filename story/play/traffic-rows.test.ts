/** Tests of the table of traffic results. */

import { expect, test } from 'vitest';
import { trafficCells } from './traffic-rows.ts';

test('the table has a column for retries if there were any', () => {
  const measured = { ok: 3, failed: 1, failures: { 'http-error': 1 }, latency: { 1: 3 } };
  const row = { name: 'shop', phase: 'all', seconds: 4 } as const;
  const columnOf = (cells: string[][], name: string) => cells.map((line) => line[cells[0]?.indexOf(name) ?? -1]);
  const plain = { ...row, measured };
  const cells = trafficCells([plain, { ...row, measured: { ...measured, retries: 7 } }]);
  expect(columnOf(cells, 'RETRIES')).toEqual(['RETRIES', '0', '7']);
  expect(columnOf(cells, 'SUCCESS')).toEqual(['SUCCESS', '75%', '75%']);
  expect(trafficCells([plain])[0]).not.toContain('RETRIES');
});
