/**
 * Goal: each server takes the right steps, in the right order, after each kind of failure.
 *
 * Method: the scripts in `testdata/`, in the form of etcd's tests of Raft. A block has commands, a line of dashes, and what
 * the machines then say, with the seconds. `npm run update` rewrites that part: read the difference.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runCommand } from './testing/commands.ts';
import { VirtualServers } from './testing/virtual-servers.ts';

const folder = join(import.meta.dirname, 'testdata');

test.each(readdirSync(folder))('%s', async (name) => {
  const servers = new VirtualServers(!name.startsWith('forming'));
  const blocks: string[] = [];
  for (const block of readFileSync(join(folder, name), 'utf8').trimEnd().split('\n\n')) {
    const [commands = ''] = block.split('\n----');
    for (const line of commands.split('\n')) if (!line.startsWith('#')) await runCommand(servers, line);
    blocks.push([commands, '----', ...servers.lines.splice(0)].join('\n'));
  }
  expect(servers.violations).toEqual([]);
  await expect(`${blocks.join('\n\n')}\n`).toMatchFileSnapshot(join(folder, name));
});
