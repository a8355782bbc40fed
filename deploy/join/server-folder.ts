/**
 * The folder of one server of a served NATS.
 *
 *   admissions.json          the tokens, machines and servers, with their public keys
 *   ca.json, server*.pem     the certificate authority, and the server's certificate and key
 *   member.json, *.nk        its addresses and keys as one of several servers
 *   server.conf, server.log  the server's configuration, made from the admissions, and its log
 *   jetstream/, replica/     its store as the only server, and as one of three
 *   store.json, discarded/   the generation and the state of that store, and the last one that was given up
 *   superseded.json          the restored cluster that was found at a peer's address, and what the operator has decided
 *   host/, operator/         the keys of the first host, and of the commands on this machine
 */

import { createHash, createPublicKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { renameDurably, syncTree } from '../../engine/disk/durable-files.ts';
import type { ServedServers } from '../hosts/cluster-document.ts';
import { DataError, writeBelow } from '../live/data-error.ts';
import type { Admissions } from './admissions.ts';
import { provideKey } from './join-server.ts';
import { fingerprintOf, formatServerAddress } from './join-token.ts';
import { readVersioned, storePrivately, storeVersioned } from './machine-keys.ts';
import type { UnnamedServer } from './member-servers.ts';
import type { ServerPlace } from './server-place.ts';
import type { Successor } from './sightings.ts';
import type { StoreRecord } from './store-recovery.ts';

/** A certificate and its private key, in PEM. */
export interface CertificateWithKey {
  readonly certificate: string;
  readonly key: string;
}

/** The store of the only server, and that of one of three. */
export type StoreName = 'jetstream' | 'replica';

/** The format of admissions with servers or newer roles. It keeps out the releases that would misread them. */
const secondFormat = 2;
const rolesOfFirstFormat: readonly string[] = ['nodes', 'control', 'worker', 'operator'];
const backupFix = 'restore it from a backup, or remove its folder and join all machines again';

/** The files of a server. All methods throw DataError. */
export class ServerFolder {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  readAdmissions(): Admissions | undefined {
    return this.#read('admissions.json', secondFormat);
  }

  storeAdmissions(admissions: Admissions): void {
    const { tokens, machines, servers } = admissions;
    const isFirstFormat = !servers && [...tokens, ...machines].every(({ role }) => rolesOfFirstFormat.includes(role));
    storeVersioned(this.path, 'admissions.json', admissions, isFirstFormat ? undefined : secondFormat);
  }

  readAuthority(): CertificateWithKey | undefined {
    return this.#read('ca.json');
  }

  storeAuthority(authority: CertificateWithKey): void {
    storeVersioned(this.path, 'ca.json', authority);
  }

  /** Returns whether the machine with this folder of keys has joined the same servers. */
  hasAuthorityOf(keys: string): boolean {
    const fingerprint = (pem: string | Buffer) => new X509Certificate(pem).fingerprint256;
    const own = this.readAuthority();
    return own !== undefined && fingerprint(own.certificate) === fingerprint(readFileSync(join(keys, 'ca.pem')));
  }

  /** Returns by what the servers can be recognized after a restore; undefined without any. Damage must not prevent that. */
  readServers(): ServedServers | undefined {
    try {
      const authority = this.readAuthority();
      const addresses = this.readAdmissions()?.servers?.map(({ address }) => address) ?? [];
      return authority && { authority: fingerprintOf(new X509Certificate(authority.certificate)), addresses };
    } catch (error) {
      if (error instanceof DataError) return undefined;
      throw error;
    }
  }

  readPlace(): ServerPlace | undefined {
    return this.#read('member.json');
  }

  readSuccessor(): Successor | undefined {
    return this.#read('superseded.json');
  }

  storeSuccessor(successor: Successor): void {
    storeVersioned(this.path, 'superseded.json', successor);
  }

  readStoreRecord(): StoreRecord {
    return this.#read('store.json') ?? { generation: 0 };
  }

  writeStoreRecord(record: StoreRecord): void {
    storeVersioned(this.path, 'store.json', record);
  }

  /** Makes the store of a server that is down durable. */
  syncStore(name: StoreName): void {
    if (existsSync(join(this.path, name))) writeBelow(this.path, () => syncTree(join(this.path, name)));
  }

  /** Moves the store of a server that is down aside, so that it starts with an empty one. */
  discardStore(name: StoreName): void {
    const store = join(this.path, name);
    const discarded = join(this.path, 'discarded');
    if (existsSync(store))
      writeBelow(this.path, () => {
        rmSync(discarded, { recursive: true, force: true });
        renameDurably(store, discarded);
      });
  }

  /** Returns the server's private key in PEM, and makes it at the first call. The other servers know it by this key. */
  provideServerKey(): string {
    const file = join(this.path, 'server-key.pem');
    if (!existsSync(file)) {
      const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
      storePrivately(this.path, 'server-key.pem', String(privateKey.export({ type: 'pkcs8', format: 'pem' })));
    }
    return readFileSync(file, 'utf8');
  }

  /** Returns the hash by which NATS pins that key. */
  #pin(): string {
    const publicKey = createPublicKey(this.provideServerKey()).export({ type: 'spki', format: 'der' });
    return createHash('sha256').update(publicKey).digest('hex');
  }

  /** Returns the server's chain of certificates and its key, in PEM. */
  readCertificate(): { cert: string; key: string } {
    return { cert: readFileSync(join(this.path, 'server.pem'), 'utf8'), key: this.provideServerKey() };
  }

  storeCertificate(certificate: string, authority: string): void {
    // With the authority in the chain, a token needs only its fingerprint.
    storePrivately(this.path, 'server.pem', `${certificate}\n${authority}\n`);
    storePrivately(this.path, 'ca.pem', authority);
  }

  /** Returns what the other servers need to know of this one, and keeps its place for later starts. */
  provideMember(host: string, place: ServerPlace): UnnamedServer {
    storeVersioned(this.path, 'member.json', place);
    return {
      host,
      address: formatServerAddress({ host: place.advertisedHost, port: place.listen.port }),
      route: formatServerAddress({ host: place.advertisedHost, port: place.routePort }),
      pin: this.#pin(),
      keys: { peers: provideKey(this.path, 'peers'), streams: provideKey(this.path, 'streams') },
    };
  }

  /**
   * Returns NATS's default limit, three quarters of the free space, but at least enough for a cluster's buckets. NATS
   * would measure it again at each restart, and on a disk that is nearly full it would not open the streams that it has.
   */
  storeBytesMax(): number {
    const { bavail, bsize } = statfsSync(this.path);
    return Math.min(Math.max(Math.floor(bavail * bsize * 0.75), 32 * 1024 * 1024), Number.MAX_SAFE_INTEGER);
  }

  #read<Content>(name: string, newestFormat?: number): Content | undefined {
    return readVersioned(join(this.path, name), backupFix, newestFormat) as Content | undefined;
  }
}
