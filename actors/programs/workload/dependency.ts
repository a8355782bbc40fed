/** The calls to other Services that a program makes while it handles a request. */

import type { ContainerProgram, ProgramDependency } from '../../../protocol/container-program.ts';
import type { TlsExpectation } from '../../../protocol/messages/egress.ts';
import { clientOf, type HttpClient } from '../../network/http/http-client.ts';

/** The target of a call: a name to resolve or an address, and a port. */
export interface DependencyTarget {
  host: string;
  port: number;
  tls?: TlsExpectation;
}

/** The client with which a dependency is called, and the timeout of each try. */
export interface DependencyClient {
  client: HttpClient;
  timeoutMs: number;
}

/** The timeout of calls that set none. */
const defaultTimeoutMs = 1000;

/** Returns the client of a dependency. */
export function dependencyClientOf(dependency: ProgramDependency): DependencyClient {
  const client = clientOf(dependency.client, 'go');
  const fallbackMs = dependency.client === undefined ? defaultTimeoutMs : client.timeoutMs;
  return { client, timeoutMs: dependency.timeoutMs ?? fallbackMs };
}

/** Returns the index of the next dependency to call for a path, starting at `from`, or -1 if there is none. */
export function nextDependency(
  { dependencies }: ContainerProgram,
  from: number,
  path: string,
  isProbe: boolean,
): number {
  if (dependencies === undefined) return -1;
  for (let i = from; i < dependencies.length; i++) {
    const { onPath } = dependencies[i] as ProgramDependency;
    // By default a health check is answered without any calls.
    if (onPath === undefined ? !isProbe : path.startsWith(onPath)) return i;
  }
  return -1;
}

/** Parses a target: variables are replaced, a scheme is removed, and the default port is 80 (443 for https). */
export function targetOf({ target }: ProgramDependency, env: Readonly<Record<string, string>>): DependencyTarget {
  const text = target.replace(/\$\((\w+)\)|\$\{(\w+)\}/g, (all, a, b) => env[a ?? b] ?? all);
  const [, scheme = '', rest = text] = /^(\w+):\/\/(.*)$/.exec(text) ?? [];
  const hostPort = rest.split('/', 1)[0] ?? '';
  const [host = '', port] = hostPort.split(':', 2);
  if (scheme !== 'https') return { host, port: Number(port || 80) };
  return { host, port: Number(port || 443), tls: { serverName: host, isUnchecked: true, isCheckOmitted: true } };
}

/** Returns whether a host is an IPv4 address and not a name. */
export function isAddress(host: string): boolean {
  return /^\d+\.\d+\.\d+\.\d+$/.test(host);
}
