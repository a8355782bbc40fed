/**
 * The certificate for a process behind a Service: kept in a folder, and trusted by all that send requests to the
 * Service.
 */

import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type OutputFile, writeOutput } from '../../../cluster/files/output-file.ts';
import { outputKinds } from '../../../engine/disk/output-kinds.ts';
import { issueServerCertificate, makeAuthority } from '../../../gateway/certificates/authority.ts';
import type { RestClient } from '../../../gateway/live/rest-client.ts';
import type { KubernetesObject } from '../../../protocol/objects.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import type { ForwardTarget } from './forward-service.ts';
import { callerCollections, trustPatch } from './trusted-authority.ts';

const dayMs = 24 * 3_600_000;
const lifetimeMs = 365 * dayMs;

/**
 * Writes a certificate for the Service as `tls.crt` and `tls.key`, unless the folder has one, and its authority as
 * `ca.crt`. All webhooks and APIServices of the Service then trust it. @throws InputError, RestError
 */
export async function provideCertificate(
  client: RestClient,
  target: ForwardTarget,
  folder: string,
  print: (line: string) => void,
): Promise<void> {
  const host = `${target.name}.${target.namespace}.svc`;
  if (!hasCertificate(folder, host)) await writeCertificate(folder, host);
  const caBundle = readFileSync(join(folder, 'ca.crt')).toString('base64');
  const trusting: string[] = [];
  for (const collection of callerCollections) {
    const { items } = await client.get<{ items: readonly KubernetesObject[] }>(collection);
    for (const object of items) {
      const patch = trustPatch(object, target, caBundle);
      if (patch === undefined) continue;
      await client.patch(`${collection}/${object.metadata.name}`, patch);
      trusting.push(object.metadata.name);
    }
  }
  print(`${join(folder, 'tls.crt')} and tls.key are for ${host}`);
  if (trusting.length > 0) print(`now trusted by ${trusting.join(', ')}`);
}

/** Returns the files that would be written. A key or an authority without its certificate belongs to somebody else. */
export function missingCertificateFiles(folder: string): OutputFile[] {
  if (existsSync(join(folder, 'tls.crt'))) return [];
  return ['ca.crt', 'tls.key', 'tls.crt'].map((name) => ({ path: join(folder, name), kind: outputKinds.newFile }));
}

/** Returns whether a folder has a certificate for the host. @throws InputError if it has another one */
function hasCertificate(folder: string, host: string): boolean {
  const file = join(folder, 'tls.crt');
  if (!existsSync(file)) return false;
  const certificate = new X509Certificate(readFileSync(file));
  const fix = 'name another folder with --certs, or delete tls.crt, tls.key and ca.crt';
  if (certificate.checkHost(host) === undefined)
    throw new InputError([{ file, what: `this certificate is not for ${host}`, fix }]);
  if (Date.parse(certificate.validTo) < Date.now() + dayMs)
    throw new InputError([{ file, what: `this certificate is valid until ${certificate.validTo}`, fix }]);
  if (!existsSync(join(folder, 'ca.crt')))
    throw new InputError([
      { file, what: 'its CA certificate is missing', fix: `write it to ${join(folder, 'ca.crt')}` },
    ]);
  return true;
}

async function writeCertificate(folder: string, host: string): Promise<void> {
  const lifetime = { notBeforeMs: Date.now() - dayMs, notAfterMs: Date.now() + lifetimeMs };
  const authority = await makeAuthority('troupe-forward', lifetime);
  const names = [host, host.slice(0, -'.svc'.length), `${host}.cluster.local`, 'localhost'];
  const { certificate, key } = await issueServerCertificate(authority, names, ['127.0.0.1', '::1'], lifetime);
  writeOutput(join(folder, 'ca.crt'), outputKinds.certificate, authority.certificate);
  writeOutput(join(folder, 'tls.key'), outputKinds.key, key);
  writeOutput(join(folder, 'tls.crt'), outputKinds.certificate, certificate);
}
