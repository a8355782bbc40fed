/** Only a later cluster with the same keys, at the very address of a peer, counts as its successor. */

import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { judgeServer, makeProof } from '../../deploy/join/cluster-proof.ts';
import { fingerprintOf } from '../../deploy/join/join-token.ts';
import { issuePeerCertificate, makeAuthority } from '../../gateway/certificates/authority.ts';

const lifetime = { notBeforeMs: 0, notAfterMs: 4e12 };
const authority = () => makeAuthority('ca', lifetime);
const [cluster, otherCluster, ownNats, earlierNats, otherNats] = await Promise.all([
  authority(),
  authority(),
  authority(),
  authority(),
  authority(),
]);
const fingerprint = ({ certificate }: { certificate: string }) => fingerprintOf(new X509Certificate(certificate));
const known = {
  authority: fingerprint(ownNats),
  earlierAuthorities: [fingerprint(earlierNats)],
  foundedAt: 100,
  clusterCertificate: cluster.certificate,
};

const newKey = () =>
  String(generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }));
const key = newKey();
const proofOf = ({ foundedAt = 200, address = 'c:4222', serverKey = key, signer = cluster } = {}) =>
  makeProof({ foundedAt, addresses: [address] }, serverKey, signer.key);
const [claim] = proofOf().split(/:(?=[\w-]+$)/);

test.each([
  ['one of this cluster', ownNats, ownNats, proofOf(), undefined],
  ['one of the cluster before the restore', earlierNats, earlierNats, 'name', 'predecessor'],
  ['a restore at that address', otherNats, otherNats, proofOf(), 'successor'],
  ['a restore elsewhere, behind a proxy', otherNats, otherNats, proofOf({ address: 'd:4222' }), 'copy'],
  ['an earlier cluster', otherNats, otherNats, proofOf({ foundedAt: 50 }), 'copy'],
  ['one without a proof', otherNats, otherNats, 'name', 'stranger'],
  ['the restore of another cluster', otherNats, otherNats, proofOf({ signer: otherCluster }), 'stranger'],
  ['one with the proof of another server', otherNats, otherNats, proofOf({ serverKey: newKey() }), 'stranger'],
  ['one without a signature', otherNats, otherNats, `${claim}:AAAA`, 'stranger'],
  ['one that only shows the authority of this cluster', otherNats, ownNats, 'name', 'stranger'],
])('%s', async (_, issuer, shown, name, kind) => {
  const own = await issuePeerCertificate(issuer, key, ['troupe', name], lifetime);
  const chain = [own, shown.certificate].map((pem) => new X509Certificate(pem));
  expect(judgeServer(chain, { address: 'c:4222', peer: 'c' }, known)?.kind).toBe(kind);
});
