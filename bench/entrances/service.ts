/** The entrances for a user's own service with its real database, and their inputs: the tutorial's wallet, and its clients. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { writeFixedWallet } from '../search/speed-projects.ts';
import { type Entrance, recording, yardstick } from './entrances.ts';

const ofTrace = (line: string): Entrance => ({ line, needs: [recording] });
/** The consent to run this machine's PostgreSQL and NATS again. */
const servers = '--addon linux:/';

export const serviceEntrances: Readonly<Record<string, Entrance>> = {
  [yardstick]: { line: 'run wallet/passes.yaml' },
  'run that fails': { line: 'run wallet/fails.yaml', exitCode: 1 },
  [recording]: { line: 'run wallet/fails.yaml --record run.troupe', exitCode: 1 },
  'trace logs': ofTrace('trace logs run.troupe'),
  'trace grep': ofTrace('trace grep deposits run.troupe'),
  'trace exec': ofTrace(`trace exec run.troupe ${servers} --at 25s db-0 -- psql -U postgres -l`),
  'trace why': ofTrace(`trace why run.troupe ${servers}`),
  'trace export html': ofTrace(`trace export run.troupe ${servers} --format html -o exported`),
  'lab explore, 3 runs': { line: 'lab explore wallet/passes.yaml --runs 3 --jobs 1 --no-shrink' },
  'world.fetch()': { line: 'fetch.mjs' },
};

const fetchProgram = (count: number) => `import { cluster } from 'troupe/testing';

const world = cluster({ compose: { files: 'wallet/compose.yaml', envFile: 'wallet/env.example' } });
for (let i = 0; i < ${count}; i++) {
  const body = JSON.stringify({ account: String(i), amount: 10 });
  await (await world.fetch('http://wallet:3000/deposits', { method: 'POST', body })).text();
}
world.end();
`;

/** Writes the inputs into a folder. The size multiplies the requests of all clients. */
export function writeServiceInputs(folder: string, size: number): void {
  const story = parse(readFileSync(writeFixedWallet(join(folder, 'wallet')), 'utf8'));
  const passes = {
    ...story,
    clients: { ...story.clients, intervalMs: Math.round(1000 / size) },
    traffic: [{ ...story.traffic[0], rate: `${size}/s` }],
  };
  const fails = { ...passes, story: [{ at: '30s', delete: 'pod/db-0' }] };
  writeFileSync(join(folder, 'wallet/passes.yaml'), JSON.stringify(passes));
  writeFileSync(join(folder, 'wallet/fails.yaml'), JSON.stringify(fails));
  writeFileSync(join(folder, 'fetch.mjs'), fetchProgram(100 * size));
}
