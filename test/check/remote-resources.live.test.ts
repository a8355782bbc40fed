/** Goal: a check names what Kustomize fetches, and with `--offline` no server is asked. */

import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { manifestOf, wellBuilt } from '../../check/testing/well-built-shop.ts';
import { temporaryTree } from '../../cluster/testing/temporary-tree.ts';
import { builtProgram } from '../built.ts';

test('a remote resource is fetched and named, unless the check is offline', async () => {
  let requests = 0;
  const server = createServer((_, response) => {
    requests++;
    response.end(manifestOf(wellBuilt('web', 2)));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/web.yaml`;
  const at = temporaryTree({ 'kustomization.yaml': `resources: [${address}]` });
  const check = (...words: string[]) =>
    new Promise<{ conclusion: string; assumptions: string[]; obstacles: object[] }>((resolve) => {
      const line = [join(builtProgram(), 'cli/main.js'), 'check', '.', '--json', '--jobs=1', '--nodes=3', ...words];
      execFile(process.execPath, line, { cwd: at() }, (_, stdout) => resolve(JSON.parse(stdout)));
    });

  expect((await check('--offline')).obstacles).toMatchObject([{ what: expect.stringContaining(address) }]);
  expect(requests).toBe(0);
  expect(await check()).toMatchObject({
    conclusion: 'passed',
    assumptions: expect.arrayContaining([expect.stringContaining(`Kustomize fetches ${address}`)]),
  });
});
