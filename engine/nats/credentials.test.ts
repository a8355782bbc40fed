/** Tests of the options of a connection: for every error its message and fix. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { NatsConnectionError } from './connection-error.ts';
import { type NatsOptions, readCredentials } from './credentials.ts';

const folder = mkdtempSync(join(tmpdir(), 'troupe-credentials-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function file(name: string, text: string): string {
  const path = join(folder, name);
  writeFileSync(path, text);
  return path;
}

/** Returns the message that the options are refused with. */
function refusalOf(options: Partial<NatsOptions>): string | undefined {
  try {
    readCredentials({ servers: ['nats://127.0.0.1:1'], name: 'test', ...options });
  } catch (error) {
    if (error instanceof NatsConnectionError) return error.message;
    throw error;
  }
  return undefined;
}

describe('invalid options are reported before any connection attempt', () => {
  it.each([
    [{ servers: [] }, 'no NATS server was given: give its URL, such as nats://127.0.0.1:4222'],
    [{ servers: ['http://x:1'] }, '"http://x:1" is not a NATS URL: write nats://HOST:PORT, or tls://HOST:PORT for TLS'],
    [
      { servers: ['ws://me:secret@x:1'] },
      '"ws://x:1" is not a NATS URL: write nats://HOST:PORT, or tls://HOST:PORT for TLS',
    ],
    [{ token: 'a', user: 'b' }, 'more than one kind of credentials was given (user and token): use only one'],
    [{ certFile: '/no/cert' }, 'a certificate and its key must be given together: add the key file'],
  ])('%j', (options, words) => {
    expect(refusalOf(options)).toBe(words);
  });

  it('files that are missing or of another kind are reported', () => {
    expect(refusalOf({ caFile: join(folder, 'none') })).toMatch(
      /^the CA file for NATS cannot be read \(ENOENT.*\): check its path and permissions$/,
    );
    const nkeyFile = file('no.nk', 'no seed');
    expect(refusalOf({ nkeyFile })).toBe(`${nkeyFile} is not a valid nkey file: it must contain a user's seed, SU...`);
    const credsFile = file('no.creds', 'nothing');
    expect(refusalOf({ credsFile })).toBe(
      `${credsFile} is not a valid creds file: it must contain a JWT and a seed, as nsc writes them`,
    );
  });
});
