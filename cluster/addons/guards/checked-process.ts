/** The process as a user's program gets it: only the public methods, each of which checks its arguments. */

import { posix } from 'node:path';
import type { BuiltInProcess } from '../../../actors/programs/built-in-program.ts';
import { userOf } from '../../../actors/programs/pod-access.ts';
import type {
  ApiRequest,
  HttpCall,
  HttpResponse,
  Process,
  Program,
  Socket,
  SocketCall,
} from '../../../actors/programs/program.ts';
import type { FileSystem } from '../../../kernel/files/file-system.ts';
import type { FileError } from '../../../kernel/files/inodes.ts';
import { AddonError } from '../../../protocol/addon-error.ts';
import { encodeBytes } from '../../../protocol/byte-text.ts';
import { anonymous, unauthenticated } from '../../../protocol/kubernetes/authorization/users.ts';
import { parseCertificates } from '../../../runtimes/clients/server-certificate.ts';
import { assertPlain } from './plain-values.ts';
import { runOwnCode } from './user-code.ts';

/** What the methods keep between two handlers. */
export interface ProcessAccount {
  /** The program's own state. */
  own: unknown;
  timerCount: number;
  /** The lengths of the timers and timeouts that it has set, rounded to seconds. The search outlasts them. */
  timersMs?: readonly number[];
  /** The timers that are set. One that is cleared while its handler waits to be called must not fire. */
  readonly timers: Set<number>;
  hasExited: boolean;
  /** The certificates of its ports. */
  certificates?: Map<number, string>;
}

/** A user's note, which the kernel must not take for one of its own. A timer's has the number of that timer. */
export interface WrappedNote {
  readonly note: unknown;
  readonly timer?: number;
}

// Time passes between a handler and the next one that it causes, so that no program stops the clock. Node has 1 ms too.
const timerMsMin = 1;
const cpuMsMin = 0.01;

const verbs: readonly ApiRequest['verb'][] = ['get', 'list', 'create', 'replace', 'patch', 'delete'];
const responseFields: readonly (keyof HttpResponse)[] = ['status', 'headers', 'body'];
const callFields: readonly (keyof HttpCall)[] = ['url', 'method', 'headers', 'body', 'timeoutMs'];
const socketFields: readonly (keyof SocketCall)[] = ['host', 'port', 'protocol', 'localPort', 'timeoutMs'];
const datagramBytesMax = 65_507;
const apiFields: readonly (keyof ApiRequest)[] = [
  'verb',
  'resource',
  'namespace',
  'name',
  'subresource',
  'labelSelector',
  'fieldSelector',
  'object',
  'patchType',
];

type Unchecked = BuiltInProcess<ProcessAccount, WrappedNote>;

const viewers = new WeakMap<ProcessAccount, (process: Unchecked) => Process>();

/** Returns the process for one call of a handler. After `exit` its methods do nothing. */
export function checkedProcess(process: Unchecked, program: Program): Process {
  return viewers.getOrInsertComputed(process.state, () => makeViewer(process, program))(process);
}

/** Makes the methods once for a process. The function that it returns points them at the process of the present step. */
function makeViewer(first: Unchecked, program: Program): (process: Unchecked) => Process {
  let process = first;
  const account = process.state;
  const perform = (act: () => void) => {
    if (!account.hasExited) runOwnCode(act);
  };
  const change = (act: (files: FileSystem) => FileError | undefined) =>
    account.hasExited ? undefined : runOwnCode(() => act(process.fileSystem()));
  const view = {
    get state() {
      return account.own;
    },
    set state(_) {
      throw new AddonError('process.state cannot be replaced', 'change its fields');
    },
    get env() {
      return process.env;
    },
    get args() {
      return process.args;
    },
    get user() {
      const { uid, gid, groups, capabilities, canEscalate } = process.user;
      return { uid, gid, groups: [...groups], capabilities: [...capabilities], canEscalate };
    },
    argv0: process.argv0,
    isFirstProcess: process.isFirstProcess,
    hostname: process.hostname,
    namespace: process.namespace,
    ip: process.ip,
    now: () => runOwnCode(() => process.now()),
    monotonic: () => runOwnCode(() => process.monotonic()),
    random: () => process.random(),
    log(line, stream) {
      checkStream(stream);
      const text = typeof line === 'object' ? JSON.stringify(line) : String(line);
      perform(() => logLines(process, text, stream));
    },
    listen(port, protocol = 'http', ip = '0.0.0.0') {
      checkPort(port, protocol);
      const addresses = ['0.0.0.0', '127.0.0.1', process.ip];
      check(addresses.includes(ip), 'the address of a port', ip, `one of ${addresses.join(', ')}`);
      perform(() => process.listen(port, protocol, ip));
    },
    stopListening(port, protocol = 'http') {
      checkPort(port, protocol);
      perform(() => process.stopListening(port, protocol));
    },
    connect(call, note) {
      checkFields(call, 'the address of a socket', socketFields);
      const { host, port, protocol = 'tcp', localPort = 1, timeoutMs = 0 } = call;
      check(typeof host === 'string' && /^[\w.-]+$/.test(host), 'a host', host, 'a name or an IP address');
      for (const one of [port, localPort]) checkPort(one, protocol, ['tcp', 'udp']);
      checkMs(timeoutMs, 'timeoutMs');
      const wrapped = wrap(note);
      let socket: Socket = { id: '', protocol, port: 0, peerIp: '', peerPort: port };
      perform(() => {
        socket = process.connect(call, wrapped);
      });
      return socket;
    },
    send(socket, text) {
      checkSocket(socket, 'send');
      check(typeof text === 'string', 'the data of a socket', text, 'a string');
      const fits = socket.protocol !== 'udp' || encodeBytes(text).length <= datagramBytesMax;
      check(fits, 'a datagram', text, `at most ${datagramBytesMax} bytes`);
      perform(() => process.send(socket, text));
    },
    end(socket) {
      checkSocket(socket, 'end');
      perform(() => process.end(socket));
    },
    close(socket) {
      checkSocket(socket, 'close');
      perform(() => process.close(socket));
    },
    print(text, stream) {
      checkStream(stream);
      perform(() => process.print(String(text), stream));
    },
    notSimulated: (what) => perform(() => process.notSimulated(String(what).slice(0, 200))),
    respond(request, response = {}) {
      check(
        typeof request?.id === 'number',
        'the first argument of respond',
        request,
        'a request that onRequest has got',
      );
      checkFields(response, 'a response', responseFields);
      const { status = 200 } = response;
      check(Number.isInteger(status) && status >= 100 && status <= 599, 'a status', status, 'from 100 to 599');
      const content = contentOf(response);
      const served = process.heldRequest(request.id);
      if (served !== undefined) perform(() => process.respond(served, { status, ...content }));
      else throw new AddonError(`${request.method} ${request.path} is answered twice`, 'respond once to each request');
    },
    useCertificate(port, pem) {
      checkPort(port);
      check(typeof pem === 'string', 'a certificate', pem, 'a string in PEM');
      account.certificates = (account.certificates ?? new Map<number, string>()).set(port, pem);
      // The certificates that simulated programs make are placeholders.
      if (parseCertificates(pem).length === 0)
        perform(() => process.notSimulated('the check of an invalid certificate'));
    },
    call(call, note) {
      checkFields(call, 'a call', callFields);
      const { url, method = 'GET', timeoutMs = 1000 } = call;
      check(/^https?:\/\/[\w.-]+(:\d{1,5})?([/?]|$)/.test(url), 'the url of a call', url, 'like http://HOST:PORT/PATH');
      check(/^[a-z]+$/i.test(method), 'a method', method, 'a word such as POST');
      checkMs(timeoutMs, 'timeoutMs');
      const checked = {
        url,
        method: method.toUpperCase(),
        timeoutMs: noteTimer(account, Math.max(timerMsMin, timeoutMs)),
        ...contentOf(call),
      };
      const wrapped = wrap(note);
      perform(() => process.call(checked, wrapped));
    },
    callApi(call, note) {
      checkApiCall(call);
      // A pod without a token has no rights.
      const { user = { name: anonymous, groups: [unauthenticated] } } = userOf(process);
      const copy = JSON.parse(JSON.stringify(call)) as ApiRequest;
      const wrapped = wrap(note);
      perform(() => process.callApi({ ...copy, user }, wrapped));
    },
    setTimer(ms, note) {
      checkMs(ms, 'the time of a timer');
      if (program.onTimer === undefined) throw new AddonError('the program sets a timer', 'add the handler onTimer');
      const at = runOwnCode(() => process.monotonic()) + Math.max(timerMsMin, ms);
      const wrapped = { ...wrap(note), timer: ++account.timerCount };
      noteTimer(account, ms);
      account.timers.add(wrapped.timer);
      perform(() => process.setTimerAt(at, wrapped));
      return { at, number: wrapped.timer };
    },
    clearTimer(timer) {
      const { number = 0 } = (timer ?? {}) as { number?: number };
      const found = process.timers().find(({ note }) => note.timer === number);
      if (found !== undefined) process.clearTimer(found);
      account.timers.delete(number);
    },
    compute(cpuMs, note) {
      checkMs(cpuMs, 'CPU time');
      const wrapped = wrap(note);
      perform(() => process.compute(Math.max(cpuMsMin, cpuMs), wrapped));
    },
    readFile: (path) => process.readFile(checkedPath(path)),
    writeFile(path, text) {
      check(text === undefined || typeof text === 'string', 'the text of a file', text, 'a string');
      const file = checkedPath(path);
      return change((files) => {
        const error = files.put(file, text);
        if (text !== undefined && files.hasLostContent)
          throw new AddonError(`there is no room to simulate ${file}`, 'write less text');
        if (error === undefined)
          account.hasExited = process.countFileCall(text === undefined ? 'remove' : 'write', file);
        return error;
      });
    },
    stat(path) {
      const found = process.stat(checkedPath(path));
      if (found === undefined) return undefined;
      const { type, mode, uid, gid, size, modifiedMs } = found;
      return { type, mode, uid, gid, size, modifiedMs };
    },
    chmod(path, mode) {
      check(Number.isInteger(mode) && mode >= 0 && mode <= 0o7777, 'a mode', mode, 'from 0 to 0o7777');
      const file = checkedPath(path);
      return change((files) => {
        const error = files.change(file, { mode });
        if (error === undefined) account.hasExited = process.countFileCall('setattr', file);
        return error;
      });
    },
    mountOf(file) {
      const { path, type, isReadOnly } = process.mountOf(checkedPath(file));
      return { path, type, isReadOnly };
    },
    listFiles: () => process.listFiles(),
    syncFiles(note) {
      const wrapped = wrap(note);
      perform(() => process.syncFiles(wrapped));
    },
    shutDown: () => perform(() => process.shutDown()),
    exit(code) {
      check(Number.isInteger(code) && code >= 0 && code <= 255, 'an exit code', code, 'from 0 to 255');
      perform(() => process.exit(code));
      account.hasExited = true;
    },
  } as Process;
  // A field that a program adds would be a state that no trace has.
  Object.freeze(view);
  return (present) => {
    process = present;
    return view;
  };
}

/** Writes to the container's log, and reports it for traces and the timeline. */
export function logLines(
  process: Pick<BuiltInProcess, 'log' | 'actor' | 'input'>,
  lines: string,
  stream: 'stdout' | 'stderr' = 'stdout',
): void {
  for (const text of lines.replace(/\n$/, '').split('\n')) {
    process.log(text, stream);
    process.actor.report({ type: 'program.logged', pod: process.input.pod, stream, text });
  }
}

function check(isRight: boolean, what: string, value: unknown, wanted: string): void {
  if (isRight) return;
  const shown = typeof value === 'string' || typeof value === 'object' ? JSON.stringify(value) : String(value);
  throw new Error(`${what} must be ${wanted}, not ${shown.slice(0, 100)}`);
}

function checkSocket(socket: Socket, method: string): void {
  check(typeof socket?.id === 'string', `the first argument of ${method}`, socket, 'a socket');
}

function checkPort(port: number, protocol = 'http', protocols = ['http', 'tcp', 'udp']): void {
  check(protocols.includes(protocol), 'a protocol', protocol, `one of ${protocols.join(', ')}`);
  check(Number.isInteger(port) && port >= 1 && port <= 65_535, 'a port', port, 'from 1 to 65535');
}

function checkStream(stream: unknown = 'stdout'): void {
  check(stream === 'stdout' || stream === 'stderr', 'the stream of a line', stream, "'stdout' or 'stderr'");
}

function checkMs(ms: number, what: string): void {
  check(Number.isFinite(ms) && ms >= 0, what, ms, 'a number of ms');
}

function checkFields(value: object, what: string, fields: readonly string[]): void {
  check(typeof value === 'object' && value !== null, what, value, `an object with ${fields.join(', ')}`);
  const unknown = Object.keys(value).find((field) => !fields.includes(field));
  if (unknown !== undefined) throw new AddonError(`${what} has no field "${unknown}"`, `use ${fields.join(', ')}`);
}

function checkApiCall(call: ApiRequest): void {
  checkFields(call, 'a call to the API', apiFields);
  const { verb, object, ...texts } = call;
  check(verbs.includes(verb), 'a verb', verb, `one of ${verbs.join(', ')}`);
  for (const [field, text] of Object.entries(texts))
    check(text === undefined || typeof text === 'string', field, text, 'a string');
  check(Boolean(call.resource), 'the resource', call.resource, 'one such as configmaps');
  check(
    verb === 'list' || verb === 'create' || Boolean(call.name),
    `the name in a ${verb}`,
    call.name,
    'that of an object',
  );
  const writes = verb === 'create' || verb === 'replace' || verb === 'patch';
  check(
    writes ? typeof object === 'object' && object !== null : object === undefined,
    `the object of a ${verb}`,
    object,
    writes ? 'an object' : 'omitted',
  );
}

/** Returns the body of a request or response, and a copy of its headers with names in lower case. */
function contentOf({ headers = {}, body = '' }: HttpResponse): Omit<Required<HttpResponse>, 'status'> {
  check(typeof body === 'string', 'a body', body, 'a string, as JSON.stringify() returns');
  const entries = Object.entries(headers).map(([name, value]) => [name.toLowerCase(), String(value)]);
  return { headers: Object.fromEntries(entries), body };
}

function checkedPath(path: string): string {
  check(typeof path === 'string' && path.startsWith('/'), 'a path', path, 'absolute');
  check(!path.includes('\0'), 'a path', path, 'without NUL characters');
  return posix.normalize(path).replace(/(.)\/$/, '$1');
}

function wrap(note: unknown): WrappedNote {
  assertPlain(note, 'note');
  return { note };
}

/** Notes the length of a timer of up to ten minutes, and returns it. */
function noteTimer(account: { timersMs?: readonly number[] }, ms: number): number {
  const { timersMs = [] } = account;
  const rounded = Math.round(ms / 1000) * 1000;
  if (rounded > 0 && rounded <= 600_000 && !timersMs.includes(rounded)) account.timersMs = [...timersMs, rounded];
  return ms;
}
