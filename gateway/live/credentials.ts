/**
 * Keys and certificates of a live cluster.
 * Those of the authority last as long as its data, the others are new at each start.
 */

import { generateKeyPair } from 'node:crypto';
import { isIP } from 'node:net';
import { promisify } from 'node:util';
import {
  type CertificateLifetime,
  issueClientCertificate,
  issueServerCertificate,
  type KeyedCertificate,
  makeAuthority,
} from '../certificates/authority.ts';

/** A store for keys. Without one, keys live as long as the process. */
export interface KeyStore {
  readKey(name: string): string | undefined;
  storeKey(name: string, pem: string): void;
}

/** The credentials of a server and its administrator, all in PEM. */
export interface ServerCredentials {
  readonly authority: KeyedCertificate;
  readonly server: KeyedCertificate;
  readonly admin: KeyedCertificate;
  /** The private key (PKCS #8, RSA) that signs service account tokens. */
  readonly serviceAccountKey: string;
}

/**
 * Lifetimes as in kubeadm: ten years for an authority, one for its certificates.
 * All are valid from a little before now.
 */
const yearMs = 365 * 24 * 3_600_000;
const backdateMs = 5 * 60_000;

/** The address of the Service `kubernetes`: the first one of the default `--service-cluster-ip-range`. */
const serviceIP = '10.96.0.1';
/** The names in a kube-apiserver certificate of kubeadm, for clients on this computer. */
const serverNames = [
  'localhost',
  'kubernetes',
  'kubernetes.default',
  'kubernetes.default.svc',
  'kubernetes.default.svc.cluster.local',
];

/**
 * Makes the credentials, with stored keys if there are any. `nowMs` is real time, since real clients check the
 * certificates. `reachedBy` has names and addresses of the server in addition to those on this computer.
 */
export async function makeCredentials(
  nowMs: number,
  options: { store?: KeyStore; reachedBy?: readonly string[] } = {},
): Promise<ServerCredentials> {
  const { store, reachedBy = [] } = options;
  const names = [...serverNames, ...reachedBy.filter((name) => isIP(name) === 0)];
  const addresses = ['127.0.0.1', '::1', serviceIP, ...reachedBy.filter((name) => isIP(name) > 0)];
  const authority = await loadAuthority(nowMs, store);
  const lifetime = lifetimeOf(nowMs, 1);
  const [server, admin, serviceAccountKey] = await Promise.all([
    issueServerCertificate(authority, names, addresses, lifetime),
    issueClientCertificate(authority, 'kubernetes-admin', ['system:masters'], lifetime, { isRsa: true }),
    loadSigningKey(store),
  ]);
  return { authority, server, admin, serviceAccountKey };
}

async function loadAuthority(nowMs: number, store: KeyStore | undefined): Promise<KeyedCertificate> {
  const certificate = store?.readKey('ca.crt');
  const key = store?.readKey('ca.key');
  if (certificate !== undefined && key !== undefined) return { certificate, key };
  const created = await makeAuthority('kubernetes', lifetimeOf(nowMs, 10));
  store?.storeKey('ca.crt', created.certificate);
  store?.storeKey('ca.key', created.key);
  return created;
}

async function loadSigningKey(store: KeyStore | undefined): Promise<string> {
  const stored = store?.readKey('sa.key');
  if (stored !== undefined) return stored;
  const { privateKey } = await promisify(generateKeyPair)('rsa', { modulusLength: 2048 });
  const pem = privateKey.export({ type: 'pkcs8', format: 'pem' }) as string;
  store?.storeKey('sa.key', pem);
  return pem;
}

function lifetimeOf(nowMs: number, years: number): CertificateLifetime {
  return { notBeforeMs: nowMs - backdateMs, notAfterMs: nowMs + years * yearMs };
}
