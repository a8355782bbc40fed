/** The addresses at which clients reach an API gateway that listens on more than loopback. */

import { isIP } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { badValue, UsageError } from '../shared/arguments.ts';

/** Where a user wants an API gateway to listen, and the name or address by which clients reach it. */
export interface ListenOptions {
  /** The address to listen on, `0.0.0.0` for all addresses of the machine; loopback by default. */
  readonly listen?: string | undefined;
  /** By default the address listened on. Behind a forwarded port, a Service or a load balancer it is another one. */
  readonly advertise?: string | undefined;
}

/** Where an API gateway listens, and how clients reach it. */
export interface ListenAddress {
  readonly listen: string | undefined;
  /** Names and addresses for the certificate, in addition to the usual ones. */
  readonly certificateNames: readonly string[];
  /** The address in the kubeconfig, if it differs from the one listened on. */
  readonly kubeconfigHost: string | undefined;
}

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
export function listenAddressOf({ listen, advertise }: ListenOptions): ListenAddress {
  const address = addressesOf(listen);
  if (advertise === undefined) return address;
  return { ...address, certificateNames: [...address.certificateNames, advertise], kubeconfigHost: advertise };
}

function addressesOf(listen: string | undefined): ListenAddress {
  if (listen === undefined) return { listen, certificateNames: [], kubeconfigHost: undefined };
  if (listen !== '0.0.0.0' && listen !== '::')
    return { listen, certificateNames: [listen, hostname()], kubeconfigHost: undefined };
  const all = Object.values(networkInterfaces()).flatMap((found) => found ?? []);
  const outward = all.filter(({ internal, family }) => !internal && family === 'IPv4').map(({ address }) => address);
  return { listen, certificateNames: [...outward, hostname()], kubeconfigHost: outward[0] ?? '127.0.0.1' };
}
