/** A search needs no edit of the story that `troupe init` writes for a Node.js program. */

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { captureOutput } from '../../cli/shared/testing/captured-output.ts';
import { runTroupe } from '../../cli/troupe.ts';
import { packageWith } from './drawn-services.ts';

const output = captureOutput();

test.each([
  ['finds requests that fail for ever after a pause', 'performance.now() - last > 900', 1],
  ['does not count those that fail during one', 'false', 0],
])('a search of the story %s', async (_what, isBroken, code) => {
  const folder = packageWith(`import http from 'node:http';
    let last = performance.now(), count = 0, isBroken = false;
    setInterval(() => { isBroken ||= ${isBroken}; last = performance.now(); }, 500);
    http.createServer((_, response) => response.writeHead(isBroken && count++ % 4 === 0 ? 500 : 404).end()).listen(80);`);
  await runTroupe(['init', folder]);
  const options = ['--runs', '3', '--jobs', '1', '--faults', 'pause', '--no-shrink', '-o', join(folder, 'explored')];
  expect(await runTroupe(['lab', 'explore', join(folder, 'story.yaml'), ...options]), output.out + output.err).toBe(
    code,
  );
  expect(output.out).toContain(code === 0 ? 'nothing failed' : 'after the faults');
});
