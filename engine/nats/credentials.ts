/** The options of a connection to NATS. They are checked, and their files read, before the first connection attempt. */

import { readFileSync } from 'node:fs';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import {
  type Authenticator,
  credsAuthenticator,
  nkeyAuthenticator,
  type TlsOptions,
  tokenAuthenticator,
  usernamePasswordAuthenticator,
} from 'nats';
import { NatsConnectionError, type NatsErrorKind } from './connection-error.ts';
import { readKnownServers } from './known-servers.ts';

/** The address of NATS and the credentials of this host. */
export interface NatsOptions {
  /**
   * `nats://host:port` or `tls://host:port` of one or several servers of a cluster; may contain a user and password.
   */
  servers: readonly string[];
  /** A file with further servers, to which those that the cluster announces are written. */
  serversFile?: string;
  /** The name of this connection in the server's own lists. */
  name: string;
  user?: string;
  password?: string;
  token?: string;
  /** A file with the seed of an nkey (`SU...`). */
  nkeyFile?: string;
  /** The seed itself. */
  nkeySeed?: string;
  /** A file with the seed of a second user, in another account, for all requests to JetStream. */
  jetStreamNkeyFile?: string;
  /** A file with a user's JWT and seed, as `nsc` writes it. */
  credsFile?: string;
  /**
   * The certificates of the authorities that may have signed the server's certificate; by default those of the system.
   */
  caFile?: string;
  /** The same certificates, in PEM. */
  ca?: string;
  /** The name that the server's certificate must have; by default any of `servers`. */
  serverName?: string;
  /** This host's own certificate and key, if the server requires them. */
  certFile?: string;
  keyFile?: string;
  /** The JetStream domain that keeps the clusters and labs; by default that of the server. */
  domain?: string;
  /** What it means if the server refuses these credentials, or has a certificate that is not trusted. */
  refusals?: Readonly<Partial<Record<NatsErrorKind, readonly [problem: string, fix: string]>>>;
}

/** Matches a name of a JetStream domain. */
const domainPattern = /^[^.*>\s]+$/u;

/** The checked settings for a connection. */
export interface NatsCredentials {
  /** `host:port` of each server. */
  servers: string[];
  /** The servers as text for messages, without passwords. */
  serverText: string;
  authenticator: Authenticator | undefined;
  tls: TlsOptions | undefined;
}

/** Reads and checks the options. @throws NatsConnectionError that names the option and what is wrong with it */
export function readCredentials(options: NatsOptions): NatsCredentials {
  if (options.servers.length === 0) {
    throw new NatsConnectionError('address', 'no NATS server was given', 'give its URL, such as nats://127.0.0.1:4222');
  }
  const urls = options.servers.map(parseUrl);
  if (options.domain !== undefined && !domainPattern.test(options.domain)) {
    const problem = `"${options.domain}" is not a valid JetStream domain`;
    throw new NatsConnectionError(
      'address',
      problem,
      'write the name that the server has in jetstream { domain: NAME }',
    );
  }
  const inUrl = urls.find(({ username }) => username !== '');
  const password = options.password ?? (inUrl && decodeURIComponent(inUrl.password));
  const userOfUrl = inUrl && decodeURIComponent(inUrl.username);
  const hasTokenOfUrl = options.user === undefined && userOfUrl !== undefined && !password;
  const user = options.user ?? (hasTokenOfUrl ? undefined : userOfUrl);
  const isTls = urls.some(({ protocol }) => protocol === 'tls:');
  const given = urls.map(({ host, port }) => (port === '' ? `${host}:4222` : host));
  const servers = [...new Set([...given, ...readKnownServers(options.serversFile)])];
  return {
    servers,
    serverText: servers.join(', '),
    authenticator: authenticatorOf({
      ...options,
      ...(user && { user }),
      ...(password && { password }),
      // As in all clients of NATS, a name without a password is a token.
      ...(hasTokenOfUrl && { token: userOfUrl }),
    }),
    tls: readTlsOptions(
      options,
      isTls,
      urls.map(({ hostname }) => hostname),
    ),
  };
}

function parseUrl(text: string): URL {
  const full = text.includes('://') ? text : `nats://${text}`;
  const url = URL.canParse(full) ? new URL(full) : undefined;
  if (url === undefined || !['nats:', 'tls:'].includes(url.protocol) || url.hostname === '') {
    throw new NatsConnectionError(
      'address',
      `"${withoutUser(text)}" is not a NATS URL`,
      'write nats://HOST:PORT, or tls://HOST:PORT for TLS',
    );
  }
  return url;
}

/** Hides the user and the password in an address. */
function withoutUser(text: string): string {
  const at = text.lastIndexOf('@');
  return at < 0 ? text : `${/^\w+:\/\//.exec(text)?.[0] ?? ''}${text.slice(at + 1)}`;
}

function authenticatorOf(options: NatsOptions): Authenticator | undefined {
  const { user, password, token, nkeyFile, nkeySeed, credsFile } = options;
  if (nkeySeed !== undefined) return nkeyAuthenticator(new TextEncoder().encode(nkeySeed));
  const methods = Object.entries({ user, token, nkeyFile, credsFile }).filter(([, value]) => value !== undefined);
  if (methods.length > 1) {
    const names = methods.map(([name]) => name).join(' and ');
    throw new NatsConnectionError(
      'credentials',
      `more than one kind of credentials was given (${names})`,
      'use only one',
    );
  }
  if (credsFile !== undefined)
    return checkAuthenticator(credsAuthenticator(readFile('creds', credsFile)), 'creds', credsFile);
  if (nkeyFile !== undefined) {
    const seed = new TextEncoder().encode(new TextDecoder().decode(readFile('nkey', nkeyFile)).trim());
    return checkAuthenticator(nkeyAuthenticator(seed), 'nkey', nkeyFile);
  }
  if (token !== undefined) return tokenAuthenticator(token);
  return user === undefined ? undefined : usernamePasswordAuthenticator(user, password);
}

/** Tries an authenticator that was made from a file, so that a bad file is noticed before the first connection. */
function checkAuthenticator(authenticator: Authenticator, fileKind: string, file: string): Authenticator {
  try {
    authenticator('try');
  } catch (error) {
    const fix = fileKind === 'creds' ? 'a JWT and a seed, as nsc writes them' : "a user's seed, SU...";
    throw new NatsConnectionError('file', `${file} is not a valid ${fileKind} file`, `it must contain ${fix}`, {
      cause: error,
    });
  }
  return authenticator;
}

function readTlsOptions(
  { ca, caFile, serverName, certFile, keyFile }: NatsOptions,
  isTls: boolean,
  hostnames: readonly string[],
): TlsOptions | undefined {
  if ((certFile === undefined) !== (keyFile === undefined)) {
    const missing = certFile === undefined ? 'certificate' : 'key';
    throw new NatsConnectionError('tls', 'a certificate and its key must be given together', `add the ${missing} file`);
  }
  if (!isTls && caFile === undefined && certFile === undefined) return undefined;
  return {
    ...identityCheckOf(serverName === undefined ? hostnames : [serverName]),
    ...(ca !== undefined && { ca }),
    ...(caFile !== undefined && { ca: readText('CA', caFile) }),
    ...(certFile !== undefined && { cert: readText('certificate', certFile) }),
    ...(keyFile !== undefined && { key: readText('key', keyFile) }),
  };
}

/**
 * Returns the option that accepts the certificate of any of the named servers. The library checks one that is named by
 * its address as `localhost`, and one that the servers told it about by the name of another.
 */
function identityCheckOf(hostnames: readonly string[]) {
  // Only in a URL is an IPv6 address written in brackets.
  const names = hostnames.map((name) => name.replace(/^\[|\]$/g, ''));
  return {
    checkServerIdentity: (hostname: string, certificate: PeerCertificate) => {
      const reasons = [...names, hostname].map((name) => checkServerIdentity(name, certificate));
      return reasons.includes(undefined) ? undefined : reasons[0];
    },
  };
}

function readText(fileKind: string, file: string): string {
  return new TextDecoder().decode(readFile(fileKind, file));
}

function readFile(fileKind: string, file: string): Uint8Array {
  try {
    return readFileSync(file);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new NatsConnectionError(
      'file',
      `the ${fileKind} file for NATS cannot be read (${reason})`,
      'check its path and permissions',
    );
  }
}
