/** The addresses at which clients reach an API gateway or a served NATS, and the warnings when other machines cannot. */

import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { badValue, UsageError } from '../shared/arguments.ts';

/** Where a user wants an API gateway to listen, and the name or address by which clients reach it. */
export interface ListenOptions {
  /** The address to listen on, `0.0.0.0` for all addresses of the machine; loopback by default. */
  readonly listen?: string | undefined;
  /** By default the address listened on. Behind a forwarded port, a Service or a load balancer it is another one. */
  readonly advertise?: string | undefined;
  /** Whether `advertise` is also the address in join lines. It is then not meant for a gateway on loopback. */
  readonly servesNats?: boolean;
}

/** Where an API gateway listens, and how clients reach it. */
export interface ListenAddress {
  readonly listen: string | undefined;
  /** Names and addresses for the certificate, in addition to the usual ones. */
  readonly certificateNames: readonly string[];
  /** The address in the kubeconfig, if it differs from the one listened on. */
  readonly kubeconfigHost: string | undefined;
}

const defaultAddress = '127.0.0.1';
const hostName = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/i;

/** Parses the value of `--advertise`. @throws UsageError */
export function parseAdvertisedHost(text: string | undefined): string | undefined {
  if (text === undefined || isIP(text) > 0 || hostName.test(text)) return text;
  const fix = 'write it without a scheme and a port, such as api.example.com or 10.0.0.1';
  throw badValue('advertise', 'a host name or an address', text, fix);
}

/** Parses the address of an option such as `--listen`, whose port is in `portOption`. @throws UsageError */
export function parseListenHost(text: string | undefined, option: string, portOption: string): string | undefined {
  if (text === undefined || isIP(text) > 0 || !/:\d+$/.test(text)) return text;
  throw new UsageError(`--${option} takes no port`, `write only the address, and the port with --${portOption}`);
}

/** Returns the addresses for the values of `--listen` and `--advertise`. */
export function listenAddressOf({ listen, advertise, servesNats }: ListenOptions): ListenAddress {
  const address = addressesOf(listen);
  if (advertise === undefined) return address;
  const kubeconfigHost = servesNats && isLoopback(listen ?? defaultAddress) ? undefined : advertise;
  return { ...address, certificateNames: [...address.certificateNames, advertise], kubeconfigHost };
}

/** Returns the addresses of a name. */
type Resolver = (name: string) => Promise<readonly { readonly address: string }[]>;

const systemResolver: Resolver = (name) => lookup(name, { all: true }).catch(() => []);

/** Returns a warning if the options suggest that other machines reach the API gateway, and they do not. */
export async function describeApiReach(options: ListenOptions, resolve = systemResolver): Promise<string | undefined> {
  const where = await describeLoopback(options, resolve);
  return (
    where &&
    `only this machine can reach the API server, which listens on ${where}; for other machines, use --listen 0.0.0.0`
  );
}

/** Returns the same for a served NATS. */
export async function describeNatsReach(options: ListenOptions, resolve = systemResolver): Promise<string | undefined> {
  const where = await describeLoopback(options, resolve);
  const fix = 'give --serve-nats an address that they can reach, or 0.0.0.0 with --advertise HOST';
  return where && `only this machine can join, since NATS listens on ${where}; for other machines, ${fix}`;
}

/** Describes a loopback address that the user may not expect. Debian and Ubuntu resolve a machine's own name to one. */
async function describeLoopback(
  { listen = defaultAddress, advertise = listen }: ListenOptions,
  resolve: Resolver,
): Promise<string | undefined> {
  if (isLoopback(listen))
    return advertise === listen || advertise === defaultAddress || isLocalhost(advertise)
      ? undefined
      : `${listen} and not on ${advertise}`;
  const addresses = (await resolve(listen)).map(({ address }) => address);
  // A server takes one address of a name, and nats-server prefers IPv4.
  const address = addresses.find((one) => isIP(one) === 4) ?? addresses[0] ?? '';
  return isLoopback(address) ? `${address}, the loopback address that ${listen} resolves to here` : undefined;
}

/** Returns whether only this machine can reach a host name or address. */
export function isLoopback(host: string): boolean {
  return isLocalhost(host) || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'));
}

function isLocalhost(host: string): boolean {
  return /(^|\.)localhost$/i.test(host);
}

function addressesOf(listen: string | undefined): ListenAddress {
  if (listen === undefined) return { listen, certificateNames: [], kubeconfigHost: undefined };
  if (listen !== '0.0.0.0' && listen !== '::')
    return { listen, certificateNames: [listen, hostname()], kubeconfigHost: undefined };
  const all = Object.values(networkInterfaces()).flatMap((found) => found ?? []);
  const outward = all.filter(({ internal, family }) => !internal && family === 'IPv4').map(({ address }) => address);
  return { listen, certificateNames: [...outward, hostname()], kubeconfigHost: outward[0] ?? '127.0.0.1' };
}
