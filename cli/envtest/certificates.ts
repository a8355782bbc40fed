/** The certificates of the API server of a test. envtest writes them before it starts the server. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeOutput } from '../../cluster/files/output-file.ts';
import { outputKinds } from '../../engine/disk/output-kinds.ts';
import { type KeyedCertificate, makeAuthority } from '../../gateway/certificates/authority.ts';
import { makeCredentials, type ServerCredentials } from '../../gateway/live/credentials.ts';
import type { ServerFlags } from './server-flags.ts';

/** What the gateway needs: its credentials, and the authority of the clients' certificates. */
export interface TestCertificates {
  readonly credentials: ServerCredentials;
  readonly clientAuthority?: string;
}

const dayMs = 86_400_000;

/** Reads the files that the flags name. Without a certificate of the server it makes one, as the real one does. */
export async function readCertificates({ own }: ServerFlags): Promise<TestCertificates> {
  const clientAuthority = readText(own['client-ca-file']);
  const server = readServerCertificate(own);
  const signingKey = readText(own['service-account-signing-key-file']) ?? readText(own['service-account-key-file']);
  const more = clientAuthority === undefined ? {} : { clientAuthority };
  if (server !== undefined && signingKey !== undefined) {
    const nowMs = Date.now();
    const authority = await makeAuthority('kubernetes', {
      notBeforeMs: nowMs - dayMs,
      notAfterMs: nowMs + 365 * dayMs,
    });
    // Nobody uses the administrator of the cluster: tests make their own users.
    return { credentials: { authority, server, admin: server, serviceAccountKey: signingKey }, ...more };
  }
  const made = await makeCredentials(Date.now());
  if (server === undefined) writeServerCertificate(own['cert-dir'], made.server);
  const credentials = {
    ...made,
    server: server ?? made.server,
    serviceAccountKey: signingKey ?? made.serviceAccountKey,
  };
  return { credentials, ...more };
}

function readServerCertificate(own: ServerFlags['own']): KeyedCertificate | undefined {
  const folder = own['cert-dir'];
  const certificate = readText(own['tls-cert-file'] ?? (folder && join(folder, 'apiserver.crt')));
  const key = readText(own['tls-private-key-file'] ?? (folder && join(folder, 'apiserver.key')));
  return certificate === undefined || key === undefined ? undefined : { certificate, key };
}

function writeServerCertificate(folder: string | undefined, { certificate, key }: KeyedCertificate): void {
  if (folder === undefined) return;
  writeOutput(join(folder, 'apiserver.crt'), outputKinds.certificate, certificate);
  writeOutput(join(folder, 'apiserver.key'), outputKinds.key, key);
}

function readText(path: string | undefined): string | undefined {
  return path === undefined || !existsSync(path) ? undefined : readFileSync(path, 'utf8');
}
