/** `agnhost netexec`: a server for HTTP and UDP that tells who it is and who asks, and calls others on request. */

import { parseDuration } from '../../../../protocol/flags.ts';
import { toRfc3339Micro } from '../../../../protocol/time.ts';
import { defineProgram, type HttpRequest, type HttpResponse, type Process } from '../../../programs/program.ts';
import { readFlags } from '../go-flags.ts';
import { httpError, urlOf } from '../go-http.ts';
import { goLog } from '../go-log.ts';
import { type Dial, dialHandlers, startDial } from './dial.ts';

interface State {
  httpPort: number;
  override: string;
  delayShutdownMs: number;
  /** Whether its UDP server runs. */
  isReady: boolean;
  isTerminating: boolean;
  readonly dials: Map<number, Dial>;
}

/** A try of `/dial`, or the exit. With `timeoutMs` the server first answers its open requests. */
type Note = { dial: number } | { exitCode: number; request?: HttpRequest; timeoutMs?: number };
type Netexec = Process<State, Note>;

export const netexec = defineProgram<State, Note>({
  initialState: () => ({
    httpPort: 0,
    override: '',
    delayShutdownMs: 0,
    isReady: false,
    isTerminating: false,
    dials: new Map(),
  }),
  onStart(process) {
    const flags = readFlags(process, {
      'http-port': 8080,
      'udp-port': 8081,
      'sctp-port': -1,
      'tls-cert-file': '',
      'tls-private-key-file': '',
      'http-override': '',
      'udp-listen-addresses': '',
      'delay-shutdown': 0,
    });
    if (flags === undefined) return;
    const { state } = process;
    state.httpPort = flags['http-port'];
    state.override = flags['http-override'];
    state.delayShutdownMs = flags['delay-shutdown'] * 1000;
    state.isReady = flags['udp-port'] !== -1;
    if (flags['sctp-port'] !== -1) process.notSimulated('SCTP');
    process.listen(state.httpPort);
    goLog(process, `Started HTTP server on port ${state.httpPort}`);
    if (!state.isReady) return;
    const addresses = [...new Set(flags['udp-listen-addresses'].split(','))];
    process.listen(flags['udp-port'], 'udp', (addresses.length === 1 && addresses[0]) || '0.0.0.0');
    for (const address of addresses) goLog(process, `Started UDP server on port ${address} ${flags['udp-port']}`);
  },
  onRequest(process, asked) {
    const { override } = process.state;
    const request = override === '' ? asked : { ...asked, method: 'GET', path: override, body: '' };
    const { path, query } = urlOf(request);
    const isForm = request.headers['content-type']?.startsWith('application/x-www-form-urlencoded');
    const form = new URLSearchParams(isForm ? request.body : '');
    const endpoint = endpoints[path] ?? root;
    const response = endpoint(process, request, (name) => form.get(name) ?? query.get(name) ?? '');
    if (response !== undefined) process.respond(request, typeof response === 'string' ? { body: response } : response);
  },
  ...dialHandlers,
  onData(process, socket, text, note) {
    if (note !== undefined) return dialHandlers.onData(process, socket, text, note);
    const command = text.trim().toLowerCase();
    const client = `${socket.peerIp}:${socket.peerPort}`;
    const reply = (answer: string, line: string) => {
      goLog(process, line);
      process.send(socket, answer);
    };
    if (command === 'hostname') reply(process.hostname, 'Sending udp hostName response');
    else if (command.startsWith('echo '))
      reply(command.slice(5), `Echoing ${command.slice(5)} to UDP client ${client}`);
    else if (command === 'clientip') reply(client, `Sending clientip back to UDP client ${client}`);
    else if (command === 'serverport') reply(`${socket.port}`, `Sending server port to UDP client ${socket.port}`);
    else if (command !== '') goLog(process, `Unknown UDP command received from ${client}: ${command}`);
  },
  onTimer(process, note) {
    if ('dial' in note) dialHandlers.onTimer(process, note);
    else if (!note.timeoutMs || note.request === undefined) process.exit(note.exitCode);
    else {
      process.respond(note.request);
      process.stopListening(process.state.httpPort);
      // It waits for the requests that are open, which only those of `/dial` can be.
      process.setTimer(process.state.dials.size > 0 ? note.timeoutMs : 1, { exitCode: note.exitCode });
    }
  },
  onSignal(process) {
    const { delayShutdownMs } = process.state;
    process.state.isTerminating = true;
    if (delayShutdownMs > 0) goLog(process, `Sleeping ${delayShutdownMs / 1000} seconds before terminating...`);
    process.setTimer(delayShutdownMs, { exitCode: 0 });
  },
});

/** Returns the response or its body, or undefined if it answers later. */
type Endpoint = (
  process: Netexec,
  request: HttpRequest,
  value: (name: string) => string,
) => HttpResponse | string | undefined;

/** Returns an endpoint that first logs its path with these parameters. */
function logged(path: string, names: readonly string[], endpoint: Endpoint): Endpoint {
  return (process, request, value) => {
    const query = names.map((name) => `${name}=${value(name)}`).join('&');
    goLog(process, `GET ${path}${query && `?${query}`}`);
    return endpoint(process, request, value);
  };
}

const root = logged('/', [], (process) => {
  return `NOW: ${toRfc3339Micro(process.now()).replace('T', ' ').replace('Z', '')} +0000 UTC`;
});

/** Returns a response with the status of a parameter. */
function withCode(code: string, fallback: number, response: HttpResponse): HttpResponse | string {
  if (code === '') return { ...response, status: fallback };
  if (!/^-?\d+$/.test(code)) return `argument 'code' must be an integer or empty, got "${code}"\n`;
  return /^[1-5]\d\d$/.test(code) ? { ...response, status: Number(code) } : httpError('invalid status code', 500);
}

const exit: Endpoint = (process, request, value) => {
  const [timeoutMs, waitMs] = ['timeout', 'wait'].map((name) => parseDuration(value(name) || '0'));
  if (timeoutMs === undefined || waitMs === undefined) {
    const name = timeoutMs === undefined ? 'timeout' : 'wait';
    return `argument '${name}' must be a valid golang duration or empty, got "${value(name)}"\n`;
  }
  const code = value('code');
  if (!/^(-?\d+)?$/.test(code)) return `argument 'code' must be an integer [0-127] or empty, got "${code}"\n`;
  process.setTimer(Math.max(0, waitMs), { exitCode: Number(code) & 255, request, timeoutMs: Math.max(0, timeoutMs) });
  return undefined;
};

function unsimulated(path: string): Endpoint {
  return logged(path, [], (process) => {
    process.notSimulated(`${path} of agnhost netexec`);
    return httpError(`Troupe does not simulate ${path}`, 501);
  });
}

const endpoints: Readonly<Record<string, Endpoint>> = {
  '/clientip': logged('/clientip', [], (_, { clientIp, clientPort }) => `${clientIp}:${clientPort}`),
  '/serverport': logged('/serverport', [], ({ state }) => `${state.httpPort}`),
  '/hostname': logged('/hostname', [], ({ hostname }) => hostname),
  '/hostName': logged('/hostName', [], ({ hostname }) => hostname),
  '/echo': logged('/echo', ['msg', 'code'], (_process, _request, value) =>
    withCode(value('code'), 200, { body: value('msg') }),
  ),
  '/dial': logged('/dial', ['host', 'protocol', 'port', 'request', 'tries'], startDial),
  '/exit': logged('/exit', ['code', 'timeout', 'wait'], exit),
  '/shutdown': logged('/shutdown', [], (process) => void process.exit(0)),
  '/healthz': logged('/healthz', [], ({ state }) => ({ status: state.isReady ? 200 : 412 })),
  '/readyz': logged('/readyz', [], ({ state }) => {
    if (state.isTerminating) return { status: 503, body: 'shutting down' };
    return state.isReady ? 'ok' : { status: 412 };
  }),
  '/header': (process, { headers }, value) => {
    const key = value('key');
    goLog(process, `GET /header${key && `?key=${key}`}`);
    if (key !== '') return headers[key.toLowerCase()] ?? '';
    const names = Object.keys(headers).filter((name) => name !== 'host');
    const fields = names
      .sort()
      .map((name) => [name.replace(/\b[a-z]/g, (first) => first.toUpperCase()), [headers[name]]]);
    return JSON.stringify(Object.fromEntries(fields));
  },
  '/redirect': (process, { method }, value) => {
    goLog(process, `${method} /redirect?msg=${value('location')}&code=${value('code')}`);
    return withCode(value('code'), 302, { headers: { location: value('location') } });
  },
  '/shell': unsimulated('/shell'),
  '/upload': unsimulated('/upload'),
};
