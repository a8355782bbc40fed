/** The two parts of a join line: the address of the first host's NATS server, and the token. */

import { createHash, type X509Certificate } from 'node:crypto';

/**
 * What a token makes of a machine: a host with only nodes, a host of the control plane, a lab worker, an operator, a host
 * with only add-ons, or a stock NATS client that acts or watches.
 */
export const machineRoles = ['nodes', 'control', 'worker', 'operator', 'addon', 'actor', 'watcher'] as const;
export type MachineRole = (typeof machineRoles)[number];

/** The contents of a token. Only the seed is secret, and the server relies on none of the rest. */
export interface JoinToken {
  readonly role: MachineRole;
  /** ms since the Unix epoch, in whole seconds. */
  readonly expiresAt: number;
  /** The fingerprint of the server's certificate authority. */
  readonly authority: string;
  /** The seed of an nkey whose user may only ask for admission. */
  readonly seed: string;
}

/** The address of a server. An IPv6 address has no brackets here. */
export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

const tokenForm =
  /^(nodes|control|worker|operator|addon|actor|watcher)\.([\da-z]{1,9})\.([\w-]{43})\.(SU[A-Z2-7]{56})$/;
const addressForm = /^(?:\[([\da-f:.]+)\]|([\da-z][\w.-]*))(?::(\d{1,5}))?$/i;
const defaultPort = 4222;

/** Formats a token as one word that a shell leaves alone. */
export function formatToken({ role, expiresAt, authority, seed }: JoinToken): string {
  return [role, (expiresAt / 1000).toString(36), authority, seed].join('.');
}

/** Parses a token; undefined for any other text. */
export function parseToken(text: string): JoinToken | undefined {
  const [, role, seconds = '', authority = '', seed = ''] = tokenForm.exec(text.trim()) ?? [];
  if (role === undefined) return undefined;
  return { role: role as MachineRole, expiresAt: Number.parseInt(seconds, 36) * 1000, authority, seed };
}

/** Returns the name by which people and subjects refer to a token: the end of its public key. */
export function tokenIdOf(publicKey: string): string {
  return publicKey.slice(-8).toLowerCase();
}

/** Returns the SHA-256 of a certificate, as a token has it. */
export function fingerprintOf({ raw }: Pick<X509Certificate, 'raw'>): string {
  return createHash('sha256').update(raw).digest('base64url');
}

/** Parses `HOST[:PORT]`, with or without `tls://`; undefined for any other text. */
export function parseServerAddress(text: string): ServerAddress | undefined {
  const [, ipv6, name, digits] = addressForm.exec(text.replace(/^(?:tls|nats):\/\//, '')) ?? [];
  const host = ipv6 ?? name;
  const port = Number(digits ?? defaultPort);
  return host === undefined || port < 1 || port > 65_535 ? undefined : { host: host.toLowerCase(), port };
}

/** Formats an address as `HOST:PORT`. */
export function formatServerAddress({ host, port }: ServerAddress): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Formats a time of a token or a machine for people, in UTC. */
export function formatTime(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}
