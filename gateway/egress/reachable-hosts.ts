/** The hosts that the cluster may reach outside itself: this machine, and those that the user has named. */

/** The names by which clusters in containers reach the machine of their user. They lead to this machine. */
const ownNames: readonly string[] = [
  'localhost',
  'host.docker.internal',
  'host.minikube.internal',
  'host.lima.internal',
];
const loopback = '127.0.0.1';

/** A host and port. */
export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

/** Parses `host:port`; an IPv6 address has brackets. Returns undefined if it is invalid. */
export function parseAddress(text: string): ServerAddress | undefined {
  const [, bracketed, plain = '', digits] = /^(?:\[([^\]]+)\]|([^:]+)):(\d+)$/.exec(text) ?? [];
  const port = Number(digits);
  const host = bracketed ?? plain;
  return host !== '' && port >= 1 && port <= 65_535 ? { host, port } : undefined;
}

/** Returns whether a host is this machine. */
export function isThisMachine(host: string): boolean {
  return ownNames.includes(host.toLowerCase()) || host === '::1' || /^127\.\d+\.\d+\.\d+$/.test(host);
}

/** Returns the host to connect to, or undefined if the cluster may not reach it. */
export function reachableHost(host: string, allowed: readonly string[]): string | undefined {
  if (isThisMachine(host)) return ownNames.includes(host.toLowerCase()) ? loopback : host;
  return allowed.includes(host) ? host : undefined;
}

/** Returns where to connect for an address, or else why the cluster may not, as Go would say it. */
export function findServer(address: string, allowedHosts: readonly string[]): { host: string; port: number } | string {
  const server = parseAddress(address);
  if (server === undefined) return `dial tcp: address ${address}: invalid`;
  const host = reachableHost(server.host, allowedHosts);
  if (host !== undefined) return { host, port: server.port };
  const fix = `the cluster can only reach this machine; allow more with --reach ${server.host}`;
  return `dial tcp ${address}: connect: network is unreachable (${fix})`;
}
