/** OpenSSL accepts the certificate and the signatures of the API server in pods, for the names that it has. */

import { verify, X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { authorityCertificate, standInName } from '../../kernel/files/authority.ts';
import { serverCertificate, signAsServer } from './certificate.ts';

const authority = new X509Certificate(authorityCertificate);
const certificateFor = (asked: string, isStandIn?: boolean) =>
  new X509Certificate(serverCertificate('10.96.0.1', asked, isStandIn));

test("the cluster's authority has issued it to a server, for all time", () => {
  const certificate = certificateFor('');
  expect([certificate.checkIssued(authority), certificate.verify(authority.publicKey), certificate.ca]).toEqual([
    true,
    true,
    false,
  ]);
  expect([certificate.subject, certificate.keyUsage]).toEqual(['CN=kube-apiserver', ['1.3.6.1.5.5.7.3.1']]);
  expect([certificate.validFromDate.getTime(), certificate.validToDate.getUTCFullYear()]).toEqual([0, 9999]);
  expect([certificate.checkIP('10.96.0.1'), certificate.checkIP('10.96.0.2')]).toEqual(['10.96.0.1', undefined]);
});

test.each([
  ['kubernetes', true],
  ['kubernetes.default', true],
  ['kubernetes.default.svc', true],
  ['kubernetes.default.svc.cluster.local', true],
  ['kubernetes.default.svc.example.com', true],
  ['example.com', false],
])('it is valid for %s: %s', (name, isValid) => {
  expect(certificateFor(name).checkHost(name) !== undefined).toBe(isValid);
});

test('that of a stand-in has no issuer that anybody trusts', () => {
  const certificate = certificateFor('example.com', true);
  expect([certificate.subject, certificate.checkIssued(authority)]).toEqual([`CN=${standInName}`, false]);
});

test('signatures are valid, and the same each time', () => {
  const { publicKey } = certificateFor('');
  const contents = Array.from({ length: 12 }, (_, i) => Buffer.of(i));
  expect(contents.filter((content) => !verify('sha256', content, publicKey, signAsServer(content)))).toEqual([]);
  expect(signAsServer(Buffer.of(1))).toEqual(signAsServer(Buffer.of(1)));
});
