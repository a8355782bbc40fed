/** The `ca.crt` of a service account in a cluster without a gateway, which has no authority to publish. */

import { accountFolder } from '../../protocol/messages/tokens.ts';

/** A certificate that never expires, and whose key nobody has. Requests to the API use no TLS, so it verifies nothing. */
const certificate = `-----BEGIN CERTIFICATE-----
MIIBLTCB1KADAgECAgEBMAoGCCqGSM49BAMCMBUxEzARBgNVBAMMCmt1YmVybmV0
ZXMwIBcNNzAwMTAxMDAwMDAwWhgPOTk5OTEyMzEwMDAwMDBaMBUxEzARBgNVBAMM
Cmt1YmVybmV0ZXMwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAAQwgIB7+2WNrlf1
KxNNFDrpbOnCrLFzF8RmLajlD+QdJQVD9AWrfNombNpcg9FoCsohhbfZO2hXChFM
DjF3fE2UoxMwETAPBgNVHRMBAf8EBTADAQH/MAoGCCqGSM49BAMCA0gAMEUCIEP/
YRccja2eyHEDPxitCo3X8r1iOCWIh5gOe3+DzskvAiEAij+AK3uIx+Zl0TSAWe25
aCrak59FdMLZduH42Pki8Bk=
-----END CERTIFICATE-----
`;

/** Returns the text of a mounted file. A client must be able to parse `ca.crt`, so an empty one gets a certificate. */
export function withAuthority(path: string, text: string | undefined): string | undefined {
  return text === '' && path === `${accountFolder}/ca.crt` ? certificate : text;
}
