/** The authority of the certificate that the API server shows to the programs in pods. */

import { accountFolder } from '../../protocol/messages/tokens.ts';

/** It never expires. Its key is no secret (`runtimes/api/certificate.ts`), so nothing outside of a pod may trust it. */
export const authorityCertificate = `-----BEGIN CERTIFICATE-----
MIIBcDCCARegAwIBAgIBATAKBggqhkjOPQQDAjAfMR0wGwYDVQQDDBRzaW11bGF0
ZWQta3ViZXJuZXRlczAgFw03MDAxMDEwMDAwMDBaGA85OTk5MTIzMTAwMDAwMFow
HzEdMBsGA1UEAwwUc2ltdWxhdGVkLWt1YmVybmV0ZXMwWTATBgcqhkjOPQIBBggq
hkjOPQMBBwNCAATrdwmq0nt8BlOQhENmBJIThNoBLZbouLgA7WMrSdpjlEa+v1aZ
2ASR9KnCtd6H/mdP4QnqHxOZKiSY6g3WuLVvo0IwQDAPBgNVHRMBAf8EBTADAQH/
MA4GA1UdDwEB/wQEAwIChDAdBgNVHQ4EFgQUJc1S5z3ra572oagyR/IsCHwjigIw
CgYIKoZIzj0EAwIDRwAwRAIgPC1sViEj0ZuoHrbCx+caeZLAVzz3Kdo9W3/PSqha
KHgCIEzJAwHNm/1nVgss+o41+TWUNNUSdLJ7/Vjt9RdiHzvd
-----END CERTIFICATE-----
`;

/** The name in the certificate that stands in for that of a simulated server. No authority has signed it. */
export const standInName = 'a simulated server';

/**
 * Returns the text of a mounted file. A cluster without a gateway publishes an empty `ca.crt`, which gets this authority.
 * A program that `usesTls` for the API gets it in any case.
 */
export function withAuthority(path: string, text: string | undefined, usesTls: boolean): string | undefined {
  const isAuthority = path.startsWith(`${accountFolder}/`) && path.endsWith('/ca.crt');
  return isAuthority && text !== undefined && (text === '' || usesTls)
    ? text.replace(/[^\n]$/, '$&\n') + authorityCertificate
    : text;
}
