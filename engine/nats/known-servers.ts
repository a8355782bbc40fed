/** A file with the servers that a NATS cluster has announced, so that a client can start while its usual one is down. */

import { readFileSync } from 'node:fs';
import { writeAtomically } from '../disk/durable-files.ts';

/** Returns the servers in a file, each as `HOST:PORT`; none if it cannot be read. */
export function readKnownServers(file: string | undefined): string[] {
  try {
    const lines = file === undefined ? [] : readFileSync(file, 'utf8').split('\n');
    return lines.filter((line) => /:\d{1,5}$/.test(line) && URL.canParse(`nats://${line}`));
  } catch {
    return [];
  }
}

/** Stores the servers, unless they are fewer than before: one that is down is not announced. */
export function storeKnownServers(file: string, servers: readonly string[]): void {
  const known = readKnownServers(file);
  if (servers.length < known.length || servers.every((server) => known.includes(server))) return;
  try {
    writeAtomically(file, `${servers.join('\n')}\n`, { isShared: true });
  } catch {
    // The connection works without the file, and the next one tries again.
  }
}
