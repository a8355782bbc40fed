/** The check that a client such as the API server makes of the certificate of a program's port. */

import { X509Certificate } from 'node:crypto';
import type { TlsExpectation } from '../../../protocol/messages/egress.ts';

/** Returns the certificates in a PEM text, without those that cannot be read. */
export function parseCertificates(pem: string): X509Certificate[] {
  return pem.split(/(?<=-----END CERTIFICATE-----)/).flatMap((block) => {
    try {
      return [new X509Certificate(block)];
    } catch {
      return [];
    }
  });
}

/** Returns why a client refuses a chain of certificates, in Go's words. Their dates are not checked. */
export function findCertificateError(pem: string, tls: TlsExpectation): string | undefined {
  const chain = parseCertificates(pem);
  const [leaf] = chain;
  if (leaf === undefined || tls.isUnchecked) return undefined;
  const refusal = (reason: string) => `tls: failed to verify certificate: x509: ${reason}`;
  const { serverName, authorities = '' } = tls;
  const isIp = /^[\d.]+$/.test(serverName);
  if ((isIp ? leaf.checkIP(serverName) : leaf.checkHost(serverName, { subject: 'never' })) === undefined) {
    const names = leaf.subjectAltName?.replace(/DNS:|IP Address:/g, '');
    return refusal(
      names
        ? `certificate is valid for ${names}, not ${serverName}`
        : `certificate is not valid for any names, but wanted to match ${serverName}`,
    );
  }
  const roots = parseCertificates(authorities);
  const isSigned = (one: X509Certificate, issuer: X509Certificate) =>
    issuer.ca && one.checkIssued(issuer) && one.verify(issuer.publicKey);
  const reached = new Set([leaf]);
  for (const one of reached) {
    if (roots.some((root) => root.fingerprint256 === one.fingerprint256 || isSigned(one, root))) return undefined;
    for (const issuer of chain) if (isSigned(one, issuer)) reached.add(issuer);
  }
  return refusal('certificate signed by unknown authority');
}
