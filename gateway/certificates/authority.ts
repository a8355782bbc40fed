/**
 * The cluster's certificate authority, and the certificates it issues to servers and clients, in PEM.
 *
 * Keys are ECDSA P-256. Those in kubeconfigs are RSA, as from kubeadm: some client libraries for Java know no others.
 */

import { createPublicKey, webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import 'reflect-metadata';
import * as x509 from '@peculiar/x509';
import { alternativeNames, usageExtensions } from './signers.ts';

/** A certificate and its private key (PKCS #8). */
export interface KeyedCertificate {
  readonly certificate: string;
  readonly key: string;
}

/** The time in which a certificate is valid, in ms since the Unix epoch. Certificates hold whole seconds. */
export interface CertificateLifetime {
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const rsaAlgorithm = {
  name: 'RSASSA-PKCS1-v1_5',
  hash: 'SHA-256',
  modulusLength: 2048,
  publicExponent: new Uint8Array([1, 0, 1]),
} as const;

/** Makes a new self-signed authority. */
export async function makeAuthority(commonName: string, lifetime: CertificateLifetime): Promise<KeyedCertificate> {
  const keys = await newKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    ...validity(lifetime),
    name: distinguishedName(commonName, []),
    keys,
    signingAlgorithm: algorithm,
    extensions: [
      new x509.BasicConstraintsExtension(true, undefined, true),
      // As client-go's NewSelfSignedCACert.
      usage(x509.KeyUsageFlags.digitalSignature, x509.KeyUsageFlags.keyEncipherment, x509.KeyUsageFlags.keyCertSign),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey, false),
      new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: commonName }]),
    ],
  });
  return { certificate: certificate.toString('pem'), key: await exportKey(keys.privateKey) };
}

/** Issues a server certificate for DNS names and IP addresses. The first one is its common name. */
export async function issueServerCertificate(
  authority: KeyedCertificate,
  names: readonly string[],
  ips: readonly string[],
  lifetime: CertificateLifetime,
): Promise<KeyedCertificate> {
  const alternatives = [
    ...names.map((value) => ({ type: 'dns' as const, value })),
    ...ips.map((value) => ({ type: 'ip' as const, value })),
  ];
  return issue(authority, await newKeys(), {
    subject: distinguishedName(names[0] ?? ips[0] ?? '', []),
    lifetime,
    extensions: [
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension(alternatives),
    ],
  });
}

/** Issues a certificate for an existing key, to a server that also connects to its peers. `hosts` are names, addresses or URNs. */
export function issuePeerCertificate(
  authority: KeyedCertificate,
  key: string,
  hosts: readonly string[],
  lifetime: CertificateLifetime,
): Promise<string> {
  const publicKey = createPublicKey(key).export({ type: 'spki', format: 'pem' });
  const typeOf = (value: string) => (isIP(value) ? 'ip' : value.startsWith('urn:') ? 'url' : 'dns');
  return sign(authority, new x509.PublicKey(String(publicKey)), {
    subject: distinguishedName(hosts[0] ?? '', []),
    lifetime,
    extensions: [
      ...usageExtensions(['digital signature', 'server auth', 'client auth']),
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.SubjectAlternativeNameExtension(hosts.map((value) => ({ type: typeOf(value), value }))),
    ],
  });
}

/** Issues a client certificate: the common name is the user, the organizations are its groups. */
export async function issueClientCertificate(
  authority: KeyedCertificate,
  commonName: string,
  organizations: readonly string[],
  lifetime: CertificateLifetime,
  { isRsa = false }: { readonly isRsa?: boolean } = {},
): Promise<KeyedCertificate> {
  return issue(authority, await newKeys(isRsa ? rsaAlgorithm : algorithm), {
    subject: distinguishedName(commonName, organizations),
    lifetime,
    extensions: [new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.clientAuth])],
  });
}

/**
 * Signs a certificate request (PKCS #10, PEM) with its subject, names and key, for these usages.
 *
 * The certificate expires with the authority at the latest. @throws Error if the request is not signed with its own key
 */
export async function signRequest(
  authority: KeyedCertificate,
  request: x509.Pkcs10CertificateRequest,
  usages: readonly string[],
  lifetime: CertificateLifetime,
): Promise<string> {
  if (!(await request.verify())) throw new Error('unable to verify certificate request signature');
  const names = alternativeNames(request);
  const end = new x509.X509Certificate(authority.certificate).notAfter.getTime();
  return sign(authority, request.publicKey, {
    subject: request.subjectName,
    lifetime: { ...lifetime, notAfterMs: Math.min(lifetime.notAfterMs, end) },
    extensions: [
      ...usageExtensions(usages),
      new x509.BasicConstraintsExtension(false, undefined, true),
      ...(names === undefined ? [] : [names]),
    ],
  });
}

/** The content of a certificate, without its issuer. */
interface CertificateContent {
  readonly subject: x509.Name;
  readonly lifetime: CertificateLifetime;
  readonly extensions: readonly x509.Extension[];
}

async function issue(
  authority: KeyedCertificate,
  keys: webcrypto.CryptoKeyPair,
  claims: CertificateContent,
): Promise<KeyedCertificate> {
  const extensions = [
    usage(x509.KeyUsageFlags.digitalSignature, x509.KeyUsageFlags.keyEncipherment),
    new x509.BasicConstraintsExtension(false, undefined, true),
    ...claims.extensions,
  ];
  const certificate = await sign(authority, keys.publicKey, { ...claims, extensions });
  return { certificate, key: await exportKey(keys.privateKey) };
}

/** Issues a certificate for a public key. */
async function sign(
  authority: KeyedCertificate,
  publicKey: x509.PublicKeyType,
  { subject, lifetime, extensions }: CertificateContent,
): Promise<string> {
  const issuer = new x509.X509Certificate(authority.certificate);
  const certificate = await x509.X509CertificateGenerator.create({
    ...validity(lifetime),
    subject,
    issuer: issuer.subjectName,
    publicKey,
    signingKey: await importKey(authority.key),
    signingAlgorithm: algorithm,
    extensions: [...extensions, await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey, false)],
  });
  return certificate.toString('pem');
}

function validity({ notBeforeMs, notAfterMs }: CertificateLifetime) {
  return { notBefore: new Date(notBeforeMs), notAfter: new Date(notAfterMs) };
}

function usage(...flags: x509.KeyUsageFlags[]) {
  return new x509.KeyUsagesExtension(
    flags.reduce((all, flag) => all | flag, 0),
    true,
  );
}

/** Writes each organization as an attribute of its own, as Go's `pkix.Name` reads them. */
function distinguishedName(commonName: string, organizations: readonly string[]): x509.Name {
  const attribute = (value: string) =>
    x509.Name.isPrintableString(value) ? { printableString: value } : { utf8String: value };
  return new x509.Name([
    ...organizations.map((organization) => ({ O: [attribute(organization)] })),
    { CN: [attribute(commonName)] },
  ]);
}

function newKeys(kind: typeof algorithm | typeof rsaAlgorithm = algorithm): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(kind, true, ['sign', 'verify']) as Promise<webcrypto.CryptoKeyPair>;
}

async function exportKey(key: webcrypto.CryptoKey): Promise<string> {
  return x509.PemConverter.encode(await webcrypto.subtle.exportKey('pkcs8', key), 'PRIVATE KEY');
}

function importKey(pem: string): Promise<webcrypto.CryptoKey> {
  return webcrypto.subtle.importKey('pkcs8', x509.PemConverter.decodeFirst(pem), algorithm, false, ['sign']);
}
