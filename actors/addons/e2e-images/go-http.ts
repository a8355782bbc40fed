/** What the HTTP servers of Go programs have in common. */

import type { HttpRequest, HttpResponse, Process } from '../../programs/program.ts';
import { fatal } from './go-log.ts';

export const notFound: HttpResponse = { status: 404, body: '404 page not found\n' };

/** Returns the path of a request without its query, and the parameters of the query. */
export function urlOf({ path }: HttpRequest): { path: string; query: URLSearchParams } {
  const at = path.includes('?') ? path.indexOf('?') : path.length;
  return { path: path.slice(0, at), query: new URLSearchParams(path.slice(at)) };
}

/** Returns a response with a value as JSON. */
export function jsonResponse(value: unknown, status = 200): HttpResponse {
  return { status, headers: { 'content-type': 'application/json' }, body: JSON.stringify(value) };
}

/** Returns the JSON in the body of a request or response, or undefined if it has none. */
export function jsonOf<Value>({ body }: Pick<HttpRequest, 'body'>): Value | undefined {
  try {
    return JSON.parse(body) ?? undefined;
  } catch {
    return undefined;
  }
}

/** The flags of a webhook. */
export const tlsFlags = { 'tls-cert-file': '', 'tls-private-key-file': '', port: 443 };

/** Listens if the certificate and its key exist, and exits otherwise. */
export function listenWithTls(process: Process, flags: typeof tlsFlags): void {
  const paths = [flags['tls-cert-file'], flags['tls-private-key-file']];
  const missing = paths.find((path) => process.readFile(`/${path}`) === undefined);
  if (missing !== undefined) fatal(process, `open ${missing}: no such file or directory`);
  else {
    process.useCertificate(flags.port, process.readFile(`/${paths[0]}`) ?? '');
    process.listen(flags.port);
  }
}

/** Returns the response of `http.Error`. */
export function httpError(text: string, status: number): HttpResponse {
  return { status, body: `${text}\n` };
}

/** Returns Go's message for the error of a call or a socket. */
export function describeError(error: string, host: string, port: number, protocol = 'tcp'): string {
  if (error === 'unknown-name') return `lookup ${host}: no such host`;
  const [action, call] = protocol === 'udp' ? ['read', 'read'] : ['dial', 'connect'];
  const reason = error === 'unreachable' ? 'no route to host' : 'connection refused';
  return `${action} ${protocol} ${host}:${port}: ${error === 'timeout' ? 'i/o timeout' : `${call}: ${reason}`}`;
}
