/** `agnhost guestbook`: the three parts of the guestbook, which are a frontend, a primary store, and its replicas. */

import { defineProgram, type HttpRequest, type Process } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';
import { describeError, httpError, jsonOf, notFound, urlOf } from '../go-http.ts';
import { fatal, goLog } from '../go-log.ts';

interface State {
  backendPort: number;
  primary: string;
  /** When a replica gives up registering. */
  untilMs: number;
  store: Map<string, string>;
  readonly replicas: string[];
}

/** A call to a host: to register, for a request of the frontend, or to copy a write to the replica with an index. */
interface Note {
  readonly host: string;
  readonly request?: HttpRequest;
  readonly replica?: number;
}

type Guestbook = Process<State, Note>;

export const guestbook = defineProgram<State, Note>({
  initialState: () => ({ backendPort: 0, primary: '', untilMs: 0, store: new Map(), replicas: [] }),
  onStart(process) {
    const flags = readFlags(process, { 'http-port': 80, 'backend-port': 6379, replicaof: '' });
    if (flags === undefined) return;
    const untilMs = process.monotonic() + 15_000;
    Object.assign(process.state, { backendPort: flags['backend-port'], primary: flags.replicaof, untilMs });
    process.listen(flags['http-port']);
    if (flags.replicaof !== '') register(process);
  },
  onTimer: register,
  onRequest(process, request) {
    const { store, replicas } = process.state;
    const { path, query } = urlOf(request);
    const key = query.get('key') ?? '';
    const command = path === '/guestbook' ? query.get('cmd')?.toLowerCase() : path.slice(1);
    const answer = (data: unknown) => process.respond(request, { body: JSON.stringify({ data }) });
    if (!/^\/(register|get|set|guestbook)$/.test(path)) return process.respond(request, notFound);
    goLog(process, `GET ${request.path}`);
    if (path === '/register') {
      replicas.push(query.get('host') ?? '');
      answer(Object.fromEntries(store));
    } else if (command !== 'get' && command !== 'set')
      process.respond(request, httpError(`unsupported cmd: '${command ?? ''}'`, 400));
    else if (command === 'set' && key === '') process.respond(request, httpError('cannot set with empty key.', 400));
    else if (path === '/guestbook') {
      const host = command === 'get' ? 'agnhost-replica' : 'agnhost-primary';
      callBackend(process, `/${command}?${query}`, { host, request });
    } else if (command === 'get') answer(key === '' ? Object.fromEntries(store) : (store.get(key) ?? ''));
    else {
      store.set(key, query.get('value') ?? '');
      replicate(process, request, 0);
    }
  },
  onResponse(process, result, { host, request, replica }) {
    const reason = result.error && describeError(result.error, host, process.state.backendPort);
    if (request === undefined) handleRegistration(process, result, reason);
    else if (reason !== undefined) {
      const during = replica === undefined ? '' : ` while propagating to replica '${host}'`;
      process.respond(request, httpError(`encountered error${during}: ${reason}`, 417));
    } else if (replica === undefined) process.respond(request, { body: result.body });
    else replicate(process, request, replica + 1);
  },
});

function callBackend(process: Guestbook, path: string, note: Note): void {
  const url = `http://${/^[\w.-]+$/.test(note.host) ? note.host : 'invalid'}:${process.state.backendPort}${path}`;
  process.call({ url, headers: { connection: 'close' }, timeoutMs: 5000 }, note);
}

function register(process: Guestbook): void {
  const { primary, untilMs } = process.state;
  if (process.monotonic() >= untilMs) fatal(process, 'Timed out while registering to primary.');
  else callBackend(process, `/register?host=${process.ip}`, { host: primary });
}

function handleRegistration(process: Guestbook, result: { body: string }, reason: string | undefined): void {
  const { primary } = process.state;
  const data = jsonOf<{ data?: Record<string, string> }>(result)?.data;
  if (reason !== undefined) {
    goLog(process, `encountered error while registering to primary: ${reason}. Retrying in 1s.`);
    process.setTimer(1000, { host: primary });
  } else if (!data) fatal(process, "Error while unmarshaling primary's response");
  else {
    process.state.store = new Map(Object.entries(data));
    goLog(process, `Registered to node: ${primary}`);
  }
}

/** Copies a write to one replica after the other, and answers when all have it. */
function replicate(process: Guestbook, request: HttpRequest, replica: number): void {
  const host = process.state.replicas[replica];
  if (host === undefined) process.respond(request, { body: '{"message":"Updated"}' });
  else callBackend(process, request.path, { host, request, replica });
}
