/** The check that a client such as the API server makes of the certificate of a program's port. */

import { X509Certificate } from 'node:crypto';
import type { TlsExpectation } from '../../protocol/messages/egress.ts';
import { toRfc3339 } from '../../protocol/time.ts';

/** The extended key usages `serverAuth` and `any`. */
const serverUsages = ['1.3.6.1.5.5.7.3.1', '2.5.29.37.0'];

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

/** Returns why a client refuses a chain of certificates, in Go's words. Their dates are checked if there is a time. */
export function findCertificateError(pem: string, tls: TlsExpectation, nowMs?: number): string | undefined {
  const chain = parseCertificates(pem);
  const [leaf] = chain;
  if (leaf === undefined || tls.isUnchecked) return undefined;
  const refusal = (reason: string) => `tls: failed to verify certificate: x509: ${reason}`;
  const { serverName, authorities = '' } = tls;
  const outdated = findDateError(leaf, nowMs);
  if (outdated !== undefined) return refusal(outdated);
  const isIp = /^[\d.]+$/.test(serverName);
  if ((isIp ? leaf.checkIP(serverName) : leaf.checkHost(serverName, { subject: 'never' })) === undefined) {
    const names = leaf.subjectAltName?.replace(/DNS:|IP Address:/g, '');
    if (!names && !isIp && leaf.checkHost(serverName) !== undefined)
      return refusal('certificate relies on legacy Common Name field, use SANs instead');
    return refusal(
      names
        ? `certificate is valid for ${names}, not ${serverName}`
        : `certificate is not valid for any names, but wanted to match ${serverName}`,
    );
  }
  if (leaf.keyUsage?.some((usage) => serverUsages.includes(usage)) === false)
    return refusal('certificate specifies an incompatible key usage');
  const roots = parseCertificates(authorities);
  const isSigned = (one: X509Certificate, issuer: X509Certificate) =>
    issuer.ca && findDateError(issuer, nowMs) === undefined && one.checkIssued(issuer) && one.verify(issuer.publicKey);
  const reached = new Set([leaf]);
  for (const one of reached) {
    if (roots.some((root) => root.fingerprint256 === one.fingerprint256 || isSigned(one, root))) return undefined;
    for (const issuer of chain) if (isSigned(one, issuer)) reached.add(issuer);
  }
  return refusal('certificate signed by unknown authority');
}

function findDateError({ validFromDate, validToDate }: X509Certificate, nowMs: number | undefined): string | undefined {
  if (nowMs === undefined) return undefined;
  const start = `certificate has expired or is not yet valid: current time ${toRfc3339(nowMs)} is`;
  if (nowMs < validFromDate.getTime()) return `${start} before ${toRfc3339(validFromDate.getTime())}`;
  return nowMs > validToDate.getTime() ? `${start} after ${toRfc3339(validToDate.getTime())}` : undefined;
}
