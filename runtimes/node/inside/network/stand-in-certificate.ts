/** The certificate of the TLS that is ended within a process. Nobody checks it, and its key is all zeros. */

import { builtin } from '../internals.ts';

export const serverCertificate = `-----BEGIN CERTIFICATE-----
MIHRMIGEAgEBMAUGAytlcDAUMRIwEAYDVQQDDAlzaW11bGF0ZWQwIBcNMjcwMTA1
MTIzNDMzWhgPMjEyNjEyMTIxMjM0MzNaMBQxEjAQBgNVBAMMCXNpbXVsYXRlZDAq
MAUGAytlcAMhADtqJ7zOtqQtYqOo0CpvDXNlMhV3HeJDpjrASKGLWdopMAUGAytl
cANBAEQNPg97ZFa8YFU6kHc547kiQQ78esStYvBdRcd2068riLJ5/aV+MeX4QYpa
Rll4M6Kt+E+E4IiBj9kF6KW45g0=
-----END CERTIFICATE-----
`;

/** What precedes the 32 bytes of an Ed25519 key in PKCS #8. */
const keyPrefix = '302e020100300506032b657004220420';

export function serverKey(): string {
  const key = Buffer.concat([Buffer.from(keyPrefix, 'hex'), Buffer.alloc(32)]);
  const parsed = builtin('crypto').createPrivateKey({ key, format: 'der', type: 'pkcs8' });
  return parsed.export({ format: 'pem', type: 'pkcs8' });
}
