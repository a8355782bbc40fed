/** Node's own clients and servers on the pod's network. */

import 'reflect-metadata';
import { KeyObject, webcrypto } from 'node:crypto';
import { X509CertificateGenerator } from '@peculiar/x509';
import { expect, onTestFinished, test } from 'vitest';
import type { Pod } from '../../protocol/objects.ts';
import { mainScript, NodePods } from './pods.ts';

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
/** It is valid only during the first hour of a run, and so never by the real clock. */
const times = { notBefore: new Date('2026-01-01T00:00Z'), notAfter: new Date('2026-01-01T01:00Z') };
const certificate = await X509CertificateGenerator.createSelfSigned({
  name: 'CN=web',
  keys,
  signingAlgorithm: algorithm,
  ...times,
});
const env = [
  { name: 'CERT', value: certificate.toString() },
  { name: 'KEY', value: KeyObject.from(keys.privateKey).export({ format: 'pem', type: 'pkcs8' }) },
];

function withServer(readinessProbe: object = { tcpSocket: { port: 80 } }, serverEnv = env): NodePods {
  const pods = new NodePods(mainScript, { fingerprint: true });
  onTestFinished(() => pods.release());
  pods.create('Service', 'web', { spec: { clusterIP: 'None', selector: { app: 'web' } } });
  pods.start(
    ['main.mjs', 'network', 'serve'],
    { env: serverEnv, readinessProbe: { ...readinessProbe, periodSeconds: 1 } },
    {},
    'web',
  );
  pods.cluster.engine.runFor(10_000);
  return pods;
}

test('HTTP, HTTP/2, TLS, UDP and DNS work, and all their bytes are the same in each run', () => {
  const [first, second] = [withServer(), withServer()];
  expect(first.resultOf(['network', 'call'], { env })).toEqual({
    udp: 'ping!',
    fetch: '1.1 POST /orders zwölf',
    https: '1.1 GET /a',
    http2: '2.0 GET /b',
    untrusted: 'DEPTH_ZERO_SELF_SIGNED_CERT',
    closed: 'ECONNREFUSED',
    unknown: 'ENOTFOUND',
    service: [expect.objectContaining({ name: 'kubernetes.default.svc.cluster.local', port: 443 })],
    withoutSearch: 'ENOTFOUND',
    slowHead: 'HTTP/1.1 408 Request Timeout',
  });
  second.resultOf(['network', 'call'], { env });
  expect(second.cluster.engine.fingerprint()).toBe(first.cluster.engine.fingerprint());
});

test("a certificate expires by the node's clock", () => {
  const pods = withServer({ initialDelaySeconds: 1, successThreshold: 1, tcpSocket: { port: 80 } });
  pods.cluster.engine.runFor(3_600_000);
  expect(pods.resultOf(['network', 'secure', 'https://web/'], { env })).toBe('CERT_HAS_EXPIRED');
});

test('a certificate that is valid only long after the date of the story is named among the assumptions', async () => {
  const later = { notBefore: new Date('2026-06-01'), notAfter: new Date('2027-06-01') };
  const early = await X509CertificateGenerator.createSelfSigned({
    name: 'CN=web',
    keys,
    signingAlgorithm: algorithm,
    ...later,
  });
  const earlyEnv = env.with(0, { name: 'CERT', value: early.toString() });
  const pods = withServer(undefined, earlyEnv);
  expect(pods.resultOf(['network', 'secure', 'https://web/'], { env: earlyEnv })).toBe('CERT_NOT_YET_VALID');
  expect(pods.omissions.join()).toContain('set "date" in the story');
});

test.each([
  [{ httpGet: { port: 80 } }, true],
  [{ httpGet: { port: 443, scheme: 'HTTPS' } }, true],
  [{ grpc: { port: 9000 } }, true],
  [{ httpGet: { port: 443 } }, false],
  [{ httpGet: { port: 81 } }, false],
])('with the probe %j, readiness is %s', (probe, isReady) => {
  expect(withServer(probe).cluster.get<Pod>('pods', 'web').status?.containerStatuses?.[0]?.ready).toBe(isReady);
});
