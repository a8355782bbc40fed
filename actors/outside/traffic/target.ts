/** The targets and source addresses of requests. */

/** The target of a request: a name or address, a port and a path. */
export interface Destination {
  host: string;
  port: number;
  path: string;
  /** Set if a request only opens a connection, as a TCP probe does. */
  isTcp?: true;
  usesTls?: true;
}

const ipv4Pattern = /^(\d{1,3}\.){3}\d{1,3}$/;

/** Parses `tcp://host:port`, or `http://host[:port][/path]`, also with `https` or no scheme. Returns undefined if it is invalid. */
export function parseTarget(target: string): Destination | undefined {
  const tcp = /^tcp:\/\/([^/:\s]+):(\d{1,5})$/.exec(target);
  const parts = tcp ?? /^(?:https?:\/\/)?([^/:\s]+)(?::(\d{1,5}))?(\/\S*)?$/.exec(target);
  const usesTls = target.startsWith('https://');
  const [, host, port = usesTls ? '443' : '80', path = '/'] = parts ?? [];
  if (host === undefined || Number(port) < 1 || Number(port) > 65535) return undefined;
  return { host, port: Number(port), path, ...(tcp && { isTcp: true }), ...(usesTls && { usesTls }) };
}

/** Returns whether a host is an IPv4 address. */
export function isAddress(host: string): boolean {
  return ipv4Pattern.test(host);
}

/** Returns a generator's n-th source address. It is in 198.18.0.0/15, the range for benchmarks (RFC 2544). */
export function sourceAddress(name: string, n: number): string {
  let hash = 0;
  for (let i = 0; i < name.length; i++) hash = (Math.imul(hash, 31) + name.charCodeAt(i)) >>> 0;
  const host = 1 + ((hash + n) % 131_070);
  return `198.${18 + (host >> 16)}.${(host >> 8) & 0xff}.${host & 0xff}`;
}
