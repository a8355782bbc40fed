/** `agnhost test-service-account-issuer-discovery` verifies a mounted token by the OpenID documents of its issuer. */

import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { defineProgram, type Process } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';
import { fatal, goLog } from '../go-log.ts';
import { authorizationOf } from './in-cluster-client.ts';

interface Validation {
  token: string;
  audience: string;
}

type Document = 'configuration' | 'keys';

export const issuerDiscovery = defineProgram<Validation, Document>({
  initialState: () => ({ token: '', audience: '' }),
  onStart(process) {
    const flags = readFlags(process, { 'token-path': '', audience: '' });
    if (flags === undefined) return;
    const token = process.readFile(flags['token-path']);
    if (token === undefined) return fatal(process, `open ${flags['token-path']}: no such file or directory`);
    goLog(process, 'OK: Got token');
    goLog(process, 'validating with in-cluster discovery');
    if (token.split('.').length !== 3)
      return fatal(process, 'go-jose/go-jose: compact JWS format must have three parts');
    Object.assign(process.state, { token, audience: flags.audience });
    const { iss } = claimsOf(token);
    goLog(process, `OK: got issuer ${iss}`);
    fetchDocument(process, `${iss}/.well-known/openid-configuration`, 'configuration');
  },
  onResponse(process, { status, body, error }, document) {
    const { token, audience } = process.state;
    const fail = (reason: string) => fatal(process, `failed to validate with in-cluster discovery: ${reason}`);
    if (status !== 200) return fail(error ?? `${status}: ${body}`);
    const { iss, aud, exp } = claimsOf(token);
    const read = JSON.parse(body) as { issuer: string; jwks_uri: string; keys: { n: string; e: string }[] };
    if (document === 'configuration') {
      if (read.issuer !== iss)
        return fail(
          `oidc: issuer did not match the issuer returned by provider, expected "${iss}" got "${read.issuer}"`,
        );
      goLog(process, `OK: Constructed OIDC provider for issuer ${iss}`);
      return fetchDocument(process, read.jwks_uri, 'keys');
    }
    if (!aud.includes(audience)) return fail(`oidc: expected audience "${audience}" got ${JSON.stringify(aud)}`);
    if (exp * 1000 < process.now()) return fail('oidc: token is expired');
    if (!read.keys.some((key) => isSignedBy(token, key)))
      return fail('failed to verify signature: failed to verify id token signature');
    goLog(process, 'OK: Validated signature on JWT');
    goLog(process, 'OK: Got valid claims from token!');
    process.exit(0);
  },
});

function fetchDocument(process: Process<Validation, Document>, url: string, document: Document): void {
  const authorization = authorizationOf(process);
  if (authorization !== undefined) process.call({ url, headers: { authorization }, timeoutMs: 30_000 }, document);
}

function decode(text: string): Uint8Array {
  return Uint8Array.fromBase64(text, { alphabet: 'base64url' });
}

function claimsOf(token: string): { iss: string; aud: string[]; exp: number } {
  return JSON.parse(new TextDecoder().decode(decode(token.split('.')[1] ?? '')));
}

function numberOf(text: string): bigint {
  return BigInt(`0x0${decode(text).toHex()}`);
}

/** Verifies RS256 (RFC 8017, section 8.2.2). */
function isSignedBy(token: string, { n, e }: { n: string; e: string }): boolean {
  const end = token.lastIndexOf('.');
  const signature = numberOf(token.slice(end + 1));
  const modulus = numberOf(n);
  let opened = 1n;
  for (const bit of numberOf(e).toString(2)) opened = (opened * opened * (bit === '1' ? signature : 1n)) % modulus;
  const digest = sha256(utf8ToBytes(token.slice(0, end))).toHex();
  return (
    opened.toString(16) === `1${'ff'.repeat(decode(n).length - 54)}003031300d060960864801650304020105000420${digest}`
  );
}
