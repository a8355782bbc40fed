/** Three servers in front of one store. They drop or refuse writes at the times that the variable `MISTAKE` chooses. */

import { defineAdapter, defineProgram, type HttpRequest, type Process } from 'troupe/actors';

export interface Mistake {
  readonly does: 'drop' | 'refuse';
  /** In s since the story's date. */
  readonly from?: number;
  readonly until?: number;
  /** The only server that has it. */
  readonly at?: string;
  /** It begins when a server has restarted, and lasts so many s. */
  readonly afterRestart?: number;
  /** The store then refuses the writes of all servers, as long as this one would. */
  readonly isShared?: true;
  /** The server exits instead of refusing a write. */
  readonly exits?: true;
}

const startMs = Date.UTC(2026, 0, 1);

const mistakeOf = ({ env }: Process) => JSON.parse(env.MISTAKE ?? '') as Mistake;

export const server = defineProgram<{ restartedMs: number }, HttpRequest | null>({
  initialState: () => ({ restartedMs: Number.NEGATIVE_INFINITY }),
  onStart(process) {
    const isRestarted = process.readFile('/data/started') !== undefined;
    process.writeFile('/data/started', 'yes');
    if (!isRestarted) return;
    process.state.restartedMs = process.now();
    const { isShared, afterRestart = 0, at = process.hostname } = mistakeOf(process);
    const body = String(process.now() + 1000 * afterRestart);
    if (isShared && at === process.hostname)
      process.call({ url: 'http://store:8080/closed', method: 'PUT', body }, null);
  },
  onRequest(process, request) {
    const { does, from = 0, until = 1e9, at, afterRestart, exits } = mistakeOf(process);
    const second = (process.now() - startMs) / 1000;
    const isAfterRestart =
      afterRestart === undefined || process.now() < process.state.restartedMs + 1000 * afterRestart;
    const isDue = second >= from && second < until && isAfterRestart && (at ?? process.hostname) === process.hostname;
    const { method, path, body } = request;
    if (!isDue || method !== 'PUT') process.call({ url: `http://store:8080${path}`, method, body }, request);
    else if (exits) process.exit(1);
    else process.respond(request, { status: does === 'drop' ? 200 : 503, body: does === 'drop' ? '' : 'not now' });
  },
  onResponse: (process, { status, body }, request) =>
    request && process.respond(request, { status: status || 502, body }),
});

export const store = defineProgram<Record<string, string>, never>({
  initialState: () => ({}),
  onRequest(process, request) {
    const isClosed = process.now() < Number(process.state['/closed']);
    if (request.method === 'PUT' && !isClosed) process.state[request.path] = request.body;
    process.respond(request, isClosed ? { status: 503, body: 'closed' } : { body: process.state[request.path] ?? '' });
  },
});

export const clients = defineAdapter({
  *write({ server, key, value }) {
    const { status, body } = yield { url: `http://${server}/${key}`, method: 'PUT', body: value };
    if (status !== 200) throw new Error(body);
  },
  *read({ server, key }) {
    const { status, body } = yield { url: `http://${server}/${key}` };
    if (status !== 200) throw new Error(body);
    return body || undefined;
  },
});
