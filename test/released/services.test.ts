/** Goal: a service that a release has written starts the same host with this one. */

import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import { rootCommand } from '../../cli/commands.ts';
import { parseCommandLine } from '../../cli/dispatch/command-line.ts';
import { findCommand } from '../../cli/dispatch/command-tree.ts';

const folder = join(import.meta.dirname, 'services');
const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.env'));

const expected: Readonly<Record<string, object>> = {
  control: { path: 'up', config: '/etc/troupe/cluster.yaml', cluster: undefined, 'control-plane': '3' },
  named: { path: 'up', config: undefined, cluster: 'prod' },
  workers: { path: 'cluster join', nodes: '5', 'release-on-exit': true },
};

test.each(files)('%s', async (file) => {
  const name = basename(file, '.env');
  const [, line = ''] = /^TROUPE="?([^"\n]*)/m.exec(readFileSync(join(folder, file), 'utf8')) ?? [];
  // As the unit runs it.
  const { path, command, rest } = await findCommand(rootCommand, `${line} --name ${name} --log -`.split(' '));
  if ('table' in command) throw new Error(`troupe ${line} is not a command`);
  const { args } = await parseCommandLine(rootCommand, path, command, rest);
  expect({ config: undefined, cluster: undefined, ...args, path }).toMatchObject({ name, ...expected[name] });
});
