/**
 * How a server proves whose cluster it runs to one that has another certificate authority for NATS. A restore replaces
 * that authority, but keeps the one of Kubernetes. Its key signs when the cluster began, the addresses of the server, and
 * the key of the server's certificate, which then has all that as a URI. TLS shows that the server has that key.
 *
 * All functions are pure.
 */

import { createPublicKey, type KeyObject, sign, verify, X509Certificate } from 'node:crypto';
import { fingerprintOf } from './join-token.ts';
import type { Sighting } from './sightings.ts';

/** What a server says of itself. */
export interface ClusterClaim {
  readonly foundedAt: number;
  readonly addresses: readonly string[];
}

/** What a server knows of its own cluster. */
export interface KnownCluster {
  /** The fingerprints of the authorities of its NATS, and of the NATS before each of its restores. */
  readonly authority: string;
  readonly earlierAuthorities: readonly string[];
  readonly foundedAt?: number | undefined;
  /** The certificate of the authority of Kubernetes, in PEM. */
  readonly clusterCertificate?: string | undefined;
}

const scheme = 'urn:troupe:cluster:';
const proofForm = /(?:^|, )URI:urn:troupe:cluster:([\w-]+):([\w-]+)(?:,|$)/;

/** Returns the URI for the certificate of a server. Both keys are private ones, in PEM. */
export function makeProof(claim: ClusterClaim, serverKey: string, clusterKey: string): string {
  const text = Buffer.from(JSON.stringify(claim)).toString('base64url');
  const signature = sign('sha256', signedBytesOf(text, createPublicKey(serverKey)), clusterKey);
  return `${scheme}${text}:${signature.toString('base64url')}`;
}

/** Judges the certificates that a server has shown, its own first. Returns undefined for one of the known cluster. */
export function judgeServer(
  chain: readonly X509Certificate[],
  place: Pick<Sighting, 'address' | 'peer'>,
  known: KnownCluster,
): Sighting | undefined {
  const [own] = chain;
  const isIssuedBy = (authority: string) =>
    chain.some((one) => fingerprintOf(one) === authority && own?.verify(one.publicKey));
  if (isIssuedBy(known.authority)) return undefined;
  if (known.earlierAuthorities.some(isIssuedBy)) return { ...place, kind: 'predecessor' };
  const claim = own && readProof(own, known.clusterCertificate);
  if (claim === undefined) return { ...place, kind: 'stranger' };
  const { foundedAt, addresses } = claim;
  const isSuccessor = foundedAt > (known.foundedAt ?? foundedAt) && addresses.includes(place.address);
  return { ...place, kind: isSuccessor ? 'successor' : 'copy', foundedAt };
}

function readProof(certificate: X509Certificate, clusterCertificate: string | undefined): ClusterClaim | undefined {
  const [, text, signature = ''] = proofForm.exec(certificate.subjectAltName ?? '') ?? [];
  if (text === undefined || clusterCertificate === undefined) return undefined;
  const { publicKey } = new X509Certificate(clusterCertificate);
  const isSigned = verify(
    'sha256',
    signedBytesOf(text, certificate.publicKey),
    publicKey,
    Buffer.from(signature, 'base64url'),
  );
  return isSigned ? JSON.parse(Buffer.from(text, 'base64url').toString()) : undefined;
}

/** No certificate begins with the scheme, so the signature of one that the cluster has issued proves nothing. */
function signedBytesOf(text: string, serverKey: KeyObject): Buffer {
  return Buffer.concat([Buffer.from(`${scheme}${text}:`), serverKey.export({ type: 'spki', format: 'der' })]);
}
