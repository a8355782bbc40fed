/** Explains why no connection to NATS can be made. The error's class has a file of its own, as many commands load it. */

import { errors } from 'nats';
import { NatsConnectionError } from './connection-error.ts';

/** System error codes for a server that is not there, or not yet, with a description each. */
const unreachableCodes = new Map([
  ['ECONNREFUSED', 'connection refused'],
  ['ECONNRESET', 'connection reset'],
  ['EPIPE', 'connection reset'],
  ['ENOTFOUND', 'unknown host name'],
  ['EAI_AGAIN', 'the DNS lookup failed'],
  ['EHOSTUNREACH', 'no route to host'],
  ['ENETUNREACH', 'no route to host'],
  ['ETIMEDOUT', 'connection timed out'],
]);

/** Error codes for a certificate that is not trusted, with the fix for each. */
const certificateCodes = new Map([
  ['DEPTH_ZERO_SELF_SIGNED_CERT', 'put its certificate, or that of its issuer, in the CA file'],
  ['SELF_SIGNED_CERT_IN_CHAIN', 'put the certificate of its issuer in the CA file'],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'put the certificate of its issuer in the CA file'],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', 'put the certificate of its issuer in the CA file'],
  ['CERT_SIGNATURE_FAILURE', 'put the certificate of its issuer in the CA file'],
  ['CERT_HAS_EXPIRED', 'it has expired: check the clock of this machine, or give the server a new one'],
  ['CERT_NOT_YET_VALID', 'it is not valid yet: check the clocks of both machines'],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'it is for other names: connect with one of them, or give the server another one'],
]);

/** Converts the error of a connection attempt to one that says what is wrong and how to fix it. */
export function toNatsConnectionError(error: unknown, servers: string): NatsConnectionError {
  if (error instanceof NatsConnectionError) return error;
  const errorChain = errorChainOf(error);
  const codes = errorChain.map(({ code }) => code).filter((code) => code !== undefined);
  const reason = errorChain.map(({ message }) => message).find((message) => message !== '') ?? 'no reason was given';
  const options = { cause: error };
  for (const code of codes) {
    const fix = certificateCodes.get(code);
    if (fix !== undefined) {
      return new NatsConnectionError(
        'tls',
        `the certificate of the NATS server at ${servers} is not trusted (${reason})`,
        fix,
        options,
      );
    }
    const unreachable = unreachableCodes.get(code);
    if (unreachable !== undefined) return noServerError(servers, unreachable, options);
    if (code.includes('CERTIFICATE_REQUIRED')) {
      return new NatsConnectionError(
        'tls',
        `the NATS server at ${servers} requires a client certificate, and none was given`,
        'give a certificate file and its key file',
        options,
      );
    }
    if (code.startsWith('ERR_SSL') || code.startsWith('ERR_TLS') || code.startsWith('ERR_OSSL')) {
      return new NatsConnectionError(
        'tls',
        `the TLS handshake with the NATS server at ${servers} failed (${reason})`,
        'check the certificate and key of this host, and whether the server requires one',
        options,
      );
    }
  }
  return fromErrorClass(errorChain, reason, servers, options);
}

/** Returns whether a certificate was refused for its dates, which is what a wrong clock looks like. */
export function isAboutValidity(error: NatsConnectionError): boolean {
  return errorChainOf(error).some(({ code }) => code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID');
}

/** Returns the error for a key that a server has refused before it has met its peers. */
export function loneServerError([server]: readonly string[]): NatsConnectionError {
  const problem = `the NATS server at ${server} does not know this key, and has no peer to ask`;
  return new NatsConnectionError('no server', problem, 'start another control machine', { mayPass: true });
}

/** Returns the error for a server that ends new connections, with its reason. */
export function toRefusalError(refusal: string, servers: string, cause: unknown): NatsConnectionError {
  const fix = /maximum .*connections/.test(refusal)
    ? 'raise max_connections, of the server or of the account; each host needs one, and each command one for a moment'
    : 'check its log';
  const problem = `the NATS server at ${servers} accepts no more connections (${refusal})`;
  return new NatsConnectionError('server', problem, fix, { mayPass: true, cause });
}

function fromErrorClass(
  errorChain: readonly ErrorWithCode[],
  reason: string,
  servers: string,
  options: { cause: unknown },
): NatsConnectionError {
  // The server was too busy to wait for the credentials, or this process to send them.
  if (/authentication timeout/i.test(reason)) return noServerError(servers, 'connection timed out', options);
  if (
    errorChain.some(
      (one) => one instanceof errors.AuthorizationError || one instanceof errors.UserAuthenticationExpiredError,
    )
  ) {
    return new NatsConnectionError(
      'credentials',
      `the NATS server at ${servers} refuses these credentials (${reason})`,
      'give the user and password, token, nkey seed or creds file that the server knows',
      options,
    );
  }
  if (/server does not support 'tls'/.test(reason)) {
    return new NatsConnectionError(
      'tls',
      `the NATS server at ${servers} does not support TLS`,
      'connect with nats:// and without a CA file, or give the server a certificate',
      options,
    );
  }
  if (/maximum .*connections exceeded/.test(reason)) return toRefusalError(reason, servers, options.cause);
  if (errorChain.some((one) => one instanceof errors.TimeoutError))
    return noServerError(servers, 'connection timed out', options);
  if (/connection (closed|refused|disconnected)|undefined error/.test(reason))
    return noServerError(servers, reason, options);
  return new NatsConnectionError(
    'server',
    `cannot connect to the NATS server at ${servers} (${reason})`,
    'check its log',
    options,
  );
}

function noServerError(servers: string, reason: string, options: { cause: unknown }): NatsConnectionError {
  const fix = 'start it, or give the URL of a running server';
  return new NatsConnectionError('no server', `no NATS server at ${servers} (${reason})`, fix, {
    ...options,
    mayPass: true,
  });
}

type ErrorWithCode = Error & { code?: string };

/** Returns the error, its cause, the cause of that, and so on. */
function errorChainOf(error: unknown): ErrorWithCode[] {
  const chain: ErrorWithCode[] = [];
  for (let at = error; at instanceof Error && chain.length < 8; at = at.cause) {
    chain.push(at);
    if (at instanceof AggregateError) chain.push(...at.errors.flatMap(errorChainOf));
  }
  return chain;
}
