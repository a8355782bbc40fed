/** Tests of the certificate that `troupe cluster forward --certs` writes. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { RestClient } from '../../../gateway/live/rest-client.ts';
import { provideCertificate } from './serving-certificate.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-certs-'));
afterAll(() => rmSync(folder, { recursive: true }));

const service = { namespace: 'default', name: 'hook' };

test('the certificate is for one Service, is kept, and its webhooks trust it', async () => {
  const patches: { webhooks: { clientConfig: { caBundle: string } }[] }[] = [];
  const configuration = { metadata: { name: 'checks' }, webhooks: [{ name: 'a', clientConfig: { service } }] };
  const client = {
    get: async (path: string) => ({ items: path.includes('validatingwebhook') ? [configuration] : [] }),
    patch: async (_path: string, patch: (typeof patches)[number]) => patches.push(patch),
  } as unknown as RestClient;
  const lines: string[] = [];
  const provide = (name: string) =>
    provideCertificate(client, { ...service, name, port: undefined }, folder, (line) => lines.push(line));

  await provide('hook');
  const certificate = readFileSync(join(folder, 'tls.crt'), 'utf8');
  expect(patches[0]?.webhooks[0]?.clientConfig.caBundle).toBe(readFileSync(join(folder, 'ca.crt')).toString('base64'));
  expect(lines.at(-1)).toBe('now trusted by checks');
  await provide('hook');
  expect(readFileSync(join(folder, 'tls.crt'), 'utf8')).toBe(certificate);
  await expect(provide('other')).rejects.toThrow('this certificate is not for other.default.svc');
});
