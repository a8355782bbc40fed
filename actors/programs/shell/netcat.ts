/**
 * `nc`, as BusyBox has it in its images and in Alpine, and as OpenBSD's has it in all others. They differ in their
 * messages, and in what ends them: BusyBox's passes the end of its input on to the peer, and OpenBSD's only with `-N`.
 */

import type { Socket, SocketError } from '../program.ts';
import {
  type CommandRun,
  fork,
  memoOf,
  noteNotRun,
  queryCluster,
  type SessionSockets,
  type ShellProgram,
  synTimeoutMs,
} from './command-run.ts';
import { addPipe, callFrame, type SocketNews } from './script.ts';
import { failWithMessage, isAtEnd, takePiece, writeOutput } from './standard-streams.ts';

/** The command line of `nc`. */
interface Options {
  /** The letters of its flags, each as often as it was given, and the values of those that have one. */
  readonly flags: string;
  readonly values: Readonly<Record<string, string>>;
  readonly host: string;
  readonly port: string;
  /** The command that gets each connection as its input and output. */
  readonly command: readonly string[] | undefined;
  readonly isBusyBox: boolean;
}

/** A connection, with the pipe that it sends and the pipe of its command. */
interface Link {
  socket: Socket;
  readonly source: number;
  readonly sink: number | undefined;
  isSent?: boolean;
  isReceived?: boolean;
}

interface Memo {
  links: Link[];
  /** Whether it waits for a connection. */
  isWaiting: boolean;
  /** When it gives up. */
  untilMs: number;
}

const never = Number.POSITIVE_INFINITY;

function parseOptions(args: readonly string[], isBusyBox: boolean): Options {
  const values: Record<string, string> = {};
  const words: string[] = [];
  let flags = '';
  let command: readonly string[] | undefined;
  for (let i = 0; i < args.length; i++) {
    const arg = args[i] as string;
    const [start = '', letters, name] = /^-([^wpsqiecoxXWT]*)(.?)/.exec(arg) ?? [];
    const value = arg.slice(start.length);
    if (letters === undefined) words.push(arg);
    else flags += letters;
    if (name === 'e') {
      command = [...(value ? [value] : []), ...args.slice(i + 1)];
      break;
    }
    if (name) values[name] = value || (args[++i] ?? '');
  }
  if (values.c !== undefined) command = ['sh', '-c', values.c];
  if (!flags.includes('l')) return { flags, values, host: words[0] ?? '', port: words[1] ?? '', command, isBusyBox };
  // BusyBox takes the port only from -p. Without it, it listens on a port that nobody knows.
  const port = values.p ?? (isBusyBox ? '0' : (words.pop() ?? ''));
  return { flags, values, host: values.s ?? ((!isBusyBox && words[0]) || '0.0.0.0'), port, command, isBusyBox };
}

export const nc: ShellProgram = (run, args) => {
  const { call, environment, proc } = run;
  const sockets = environment.sockets?.();
  const options = parseOptions(args, sockets?.isBusyBox ?? true);
  const { flags, values, host, port } = options;
  const unknown = /[^4dklnNtuvz]/.exec(flags)?.[0] ?? Object.keys(values).find((name) => !'wpsqc'.includes(name));
  if (unknown !== undefined) noteNotRun(run, `nc -${unknown}`, 'succeeds');
  if (host === '' || !/^\d+$/.test(port) || Number(port) > 65_535) {
    if (/^[\w-]+$/.test(port) && !/^\d+$/.test(port)) noteNotRun(run, `nc with the port ${port}`, 'fails');
    failWithMessage(run, 'usage: nc [-klnuvz] [-p PORT] [-w SECONDS] [HOST] [PORT]');
  } else if (flags.includes('z') && !/[lu]/.test(flags)) {
    const timeoutMs = secondsOf(values.w, synTimeoutMs);
    const {
      addresses,
      isGood,
      failure = 'refused',
    } = queryCluster(run, {
      method: 'CONNECT',
      host,
      port: Number(port),
      path: '',
      timeoutMs,
    });
    report(run, options, addresses?.[0], isGood ? undefined : failure === 'no-port' ? 'refused' : failure);
  } else if (sockets === undefined) noteNotRun(run, 'the connection of nc', 'succeeds');
  else {
    const memo = memoOf(run, () => start(run, sockets, options));
    proc.changes++;
    for (const event of call.socketEvents?.splice(0) ?? []) handleEvent(run, sockets, options, memo, event);
    memo.links = memo.links.filter((link) => sendInput(run, sockets, options, memo, link));
    if (memo.untilMs <= environment.nowMs + 0.001) giveUp(run, options, memo);
    run.isUnfinished = memo.isWaiting || memo.links.length > 0;
    const pipes = memo.links.flatMap(({ source, isSent }) => (isSent ? [] : [source]));
    if (run.isUnfinished) proc.wait ??= { for: 'socket', pipes, untilMs: memo.untilMs };
    else sockets.process.closeSockets((note) => note?.session === sockets.session && note.pid === proc.pid);
  }
};

function secondsOf(text: string | undefined, otherwiseMs = never): number {
  return Number(text) > 0 ? Number(text) * 1000 : otherwiseMs;
}

function start(run: CommandRun, { process, session }: SessionSockets, options: Options): Memo {
  const { flags, values, host, isBusyBox } = options;
  const port = Number(options.port);
  const protocol = flags.includes('u') ? 'udp' : 'tcp';
  const note = { session, pid: run.proc.pid };
  run.call.socketEvents = [];
  const memo: Memo = { links: [], isWaiting: true, untilMs: never };
  if (!flags.includes('l')) {
    const localPort = Number(values.p) > 0 && { localPort: Number(values.p) };
    process.connect({ host, port, protocol, timeoutMs: secondsOf(values.w, synTimeoutMs), ...localPort }, note);
  } else if (protocol === 'tcp' && process.plan.ports.includes(port)) run.call.socketEvents.push({ is: 'in-use' });
  else {
    if (port > 0)
      process.listen(port, protocol, host === 'localhost' ? '127.0.0.1' : host.replace(/^(::|0)$/, '0.0.0.0'), note);
    if (flags.includes('v')) say(run, isBusyBox ? `listening on [::]:${port} ...` : `Listening on ${host} ${port}`);
    if (isBusyBox) memo.untilMs = run.environment.nowMs + secondsOf(values.w);
  }
  return memo;
}

function handleEvent(run: CommandRun, sockets: SessionSockets, options: Options, memo: Memo, event: SocketNews): void {
  if (event.is === 'in-use') {
    failWithMessage(run, `nc: ${options.isBusyBox ? 'bind: ' : ''}Address in use`);
    memo.isWaiting = false;
    return;
  }
  const { socket } = event;
  const isUdp = socket.protocol === 'udp';
  const isSame = ({ id, peerIp, peerPort }: Socket) =>
    id === socket.id || (isUdp && peerIp === socket.peerIp && peerPort === socket.peerPort);
  let link = memo.links.find((one) => isSame(one.socket));
  if (link === undefined && event.is !== 'close') link = addLink(run, sockets, options, memo, socket);
  const sink = run.script.pipes.get(link?.sink ?? 0);
  if (event.is === 'close' && event.error !== undefined && !options.flags.includes('l')) {
    const isTest = options.flags.includes('z');
    if (link === undefined || isTest) report(run, options, socket.peerIp, event.error);
    if (isTest) memo.links = [];
    memo.isWaiting = false;
  }
  if (link === undefined) return;
  link.socket = socket;
  restartTimeout(run, options, memo);
  if (event.is === 'close') {
    link.isReceived = true;
    link.isSent ||= event.error !== undefined;
    if (sink !== undefined) sink.isOpen = false;
  } else if (event.is !== 'data' || options.flags.includes('z')) return;
  else if (link.sink === undefined) writeOutput(run, event.text);
  else if (sink !== undefined) sink.text += event.text;
}

/** Begins to use a connection. One that comes after the only one is closed. */
function addLink(run: CommandRun, { process }: SessionSockets, options: Options, memo: Memo, socket: Socket) {
  const { flags, command, isBusyBox } = options;
  if (!memo.isWaiting) {
    process.close(socket);
    return undefined;
  }
  const isServer = flags.includes('l');
  // BusyBox keeps its port only for a command.
  memo.isWaiting = isServer && /k|l.*l/.test(flags) && (command !== undefined || !isBusyBox);
  if (isServer && !memo.isWaiting && socket.protocol === 'tcp') process.stopListening(socket.port);
  let link: Link = { socket, source: flags.includes('d') ? 0 : run.proc.stdio.input, sink: undefined };
  if (flags.includes('z') && !isServer) {
    // A port of UDP counts as open unless a datagram to it is refused.
    process.send(socket, 'X');
    link.isSent = true;
  } else if (!isServer) report(run, options, socket.peerIp, undefined);
  else if (flags.includes('v')) {
    const { peerIp, peerPort, port } = socket;
    const peer = `${peerIp}:${peerPort}`;
    say(
      run,
      isBusyBox
        ? `connect to ${process.ip}:${port} from ${peer} (${peer})`
        : `Connection received on ${peerIp} ${peerPort}`,
    );
  }
  if (command !== undefined) {
    const child = fork(run, callFrame(command));
    child.reads = addPipe(run.script);
    child.writes = addPipe(run.script);
    child.stdio = { ...child.stdio, input: child.reads, output: child.writes };
    link = { socket, source: child.writes, sink: child.reads };
  }
  memo.links.push(link);
  return link;
}

/** Sends the next piece of a connection's input. Returns false if the connection is over. */
function sendInput(run: CommandRun, { process }: SessionSockets, options: Options, memo: Memo, link: Link): boolean {
  const { flags, values, isBusyBox } = options;
  const { socket, source, sink } = link;
  const pipe = run.script.pipes.get(source);
  if (!link.isSent && pipe !== undefined && (pipe.text !== '' || pipe.zeros > 0)) {
    process.send(socket, takePiece(run, pipe, source));
    restartTimeout(run, options, memo);
  }
  if (!link.isSent && (pipe === undefined || isAtEnd(pipe))) {
    link.isSent = true;
    const quits = Number(values.q) >= 0;
    if (isBusyBox || quits || flags.includes('N')) process.end(socket);
    restartTimeout(run, options, memo);
    if (quits && !memo.isWaiting) memo.untilMs = run.environment.nowMs + secondsOf(values.q, 0);
  }
  const isOver =
    sink === undefined ? link.isReceived && (link.isSent || (!isBusyBox && flags.includes('l'))) : link.isSent;
  if (!isOver) return true;
  process.close(socket);
  if (sink !== undefined) run.script.pipes.delete(source);
  return false;
}

/** Starts the timeout of `-w` anew. That of BusyBox runs twice, and only after the end of the input. */
function restartTimeout({ environment }: CommandRun, { flags, values, isBusyBox }: Options, memo: Memo): void {
  const isSent = memo.links.every((link) => link.isSent);
  if (isSent && Number(values.q) >= 0 && memo.untilMs < never) return;
  let ms = secondsOf(values.w, flags.includes('z') ? 1000 : never);
  if (isBusyBox && !flags.includes('z')) ms = isSent ? 2 * ms : never;
  memo.untilMs = memo.isWaiting ? never : environment.nowMs + ms;
}

function giveUp(run: CommandRun, options: Options, memo: Memo): void {
  const [link] = memo.links;
  if (memo.isWaiting) failWithMessage(run, 'nc: timeout');
  else if (link !== undefined && options.flags.includes('z')) report(run, options, link.socket.peerIp, undefined);
  memo.isWaiting = false;
  memo.links = [];
}

function say(run: CommandRun, line: string): void {
  writeOutput(run, `${line}\n`, 'stderr');
}

/** The names of well-known ports in `/etc/services`. */
const services: Readonly<Record<string, string>> = {
  22: 'ssh',
  53: 'domain',
  80: 'http',
  443: 'https',
  8080: 'http-alt',
};

/** Sets the status after a try to connect, and with `-v` says how it went. BusyBox needs `-vv` for a refusal. */
function report(run: CommandRun, options: Options, address: string | undefined, error: SocketError | undefined): void {
  const { flags, host, port, isBusyBox } = options;
  const protocol = flags.includes('u') ? 'udp' : 'tcp';
  const ip = address || host;
  const name = ip === host ? host : `${host} (${ip})`;
  const reason =
    { timeout: 'Connection timed out', unreachable: 'No route to host' }[error as string] ?? 'Connection refused';
  run.status = error === undefined ? 0 : 1;
  if (error === 'unknown-name')
    say(
      run,
      isBusyBox
        ? `nc: bad address '${host}'`
        : `nc: getaddrinfo for host "${host}" port ${port}: Name does not resolve`,
    );
  else if (!(isBusyBox && error === 'refused' ? /v.*v/ : /v/).test(flags)) return;
  else if (isBusyBox) say(run, error ? `nc: ${host} (${ip}:${port}): ${reason}` : `${host} (${ip}:${port}) open`);
  else if (error === undefined)
    say(run, `Connection to ${name} ${port} port [${protocol}/${services[port] ?? '*'}] succeeded!`);
  else {
    const result = error === 'timeout' ? 'timed out: Operation in progress' : `failed: ${reason}`;
    say(run, `nc: connect to ${name} port ${port} (${protocol}) ${result}`);
  }
}
