/** Which cluster a server belongs to, as its host's folder says, and which ones answer at the addresses of others. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { peekDocument } from '../hosts/host-folder.ts';
import { judgeServer, makeProof } from './cluster-proof.ts';
import { formatServerAddress, parseServerAddress, type ServerAddress } from './join-token.ts';
import { readCertificates } from './server-certificates.ts';
import type { ServerFolder } from './server-folder.ts';
import { isOwnAddress, type ServerPlace } from './server-place.ts';
import type { Sighting } from './sightings.ts';

/** A server that has not shown its certificates in this many ms counts as down. */
const timeoutMs = 2_000;

/** The identity of the cluster in one data folder. */
export class ClusterIdentity {
  /** Where the servers of the clusters were from which it was restored. */
  readonly earlierAddresses: readonly string[];
  readonly #earlierAuthorities: readonly string[];
  readonly #folder: ServerFolder;
  readonly #dataFolder: string;

  constructor(folder: ServerFolder) {
    this.#folder = folder;
    this.#dataFolder = dirname(folder.path);
    const earlier = peekDocument(this.#dataFolder)?.predecessors?.flatMap(({ servers }) => servers ?? []) ?? [];
    this.earlierAddresses = [...new Set(earlier.flatMap(({ addresses }) => addresses))];
    this.#earlierAuthorities = earlier.map(({ authority }) => authority);
  }

  /** Returns the proof for the server's certificate; none while the folder lacks the cluster's keys. @throws DataError */
  async prove({ listen: { port }, advertisedHost }: ServerPlace): Promise<string[]> {
    const foundedAt = peekDocument(this.#dataFolder)?.foundedAt;
    const key = this.#readKey('ca.key');
    if (foundedAt === undefined || key === undefined) return [];
    const addresses = [formatServerAddress({ host: advertisedHost, port })];
    // The old machines may know this one by another name.
    for (const address of this.earlierAddresses) {
      const earlier = parseServerAddress(address);
      if (earlier?.port === port && (await isOwnAddress(earlier.host))) addresses.push(address);
    }
    return [makeProof({ foundedAt, addresses }, this.#folder.provideServerKey(), key)];
  }

  /** Returns the server at an address, unless it is one of this cluster, or none answers. */
  async sight(place: Pick<Sighting, 'address' | 'peer'>, authority: string): Promise<Sighting | undefined> {
    const address = parseServerAddress(place.address) as ServerAddress;
    const chain = await readCertificates(address, AbortSignal.timeout(timeoutMs)).catch(() => undefined);
    if (chain === undefined) return undefined;
    return judgeServer(chain, place, {
      authority,
      earlierAuthorities: this.#earlierAuthorities,
      foundedAt: peekDocument(this.#dataFolder)?.foundedAt,
      clusterCertificate: this.#readKey('ca.crt'),
    });
  }

  #readKey(name: string): string | undefined {
    const path = join(this.#dataFolder, 'pki', name);
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  }
}
