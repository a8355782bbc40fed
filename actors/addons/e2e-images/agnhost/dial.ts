/** The endpoint `/dial` of `netexec`: it asks another server several times, each time on a new connection. */

import type { CallResult, HttpRequest, HttpResponse, Process, Socket, Timer } from '../../../programs/program.ts';
import { describeError, httpError } from '../go-http.ts';

/** A request to `/dial` in progress. */
export interface Dial {
  readonly request: HttpRequest;
  readonly host: string;
  readonly port: number;
  readonly text: string;
  readonly isUdp: boolean;
  triesLeft: number;
  readonly responses: string[];
  readonly errors: string[];
  lastResponse: string;
  udp?: { readonly socket: Socket; readonly timer: Timer };
}

type Dialer = Pick<
  Process<{ readonly dials: Map<number, Dial> }, { dial: number }>,
  'state' | 'call' | 'connect' | 'send' | 'close' | 'setTimer' | 'clearTimer' | 'respond' | 'notSimulated'
>;

const timeoutMs = 5000;

/** Starts the first try. Returns the response if the parameters are wrong. */
export function startDial(
  process: Dialer,
  request: HttpRequest,
  value: (name: string) => string,
): HttpResponse | undefined {
  const host = value('host') || 'localhost';
  const port = Number(value('port'));
  const text = value('request');
  const protocol = value('protocol').toLowerCase() || 'http';
  const tries = value('tries') || '1';
  if (!/^-?\d+$/.test(tries)) return httpError(`tries parameter is invalid. parsing "${tries}": invalid syntax`, 400);
  if (text === '') return httpError('request parameter not specified. <nil>', 400);
  if (protocol === 'sctp') process.notSimulated('SCTP');
  if (protocol !== 'http' && protocol !== 'udp') return httpError(`unsupported protocol. ${protocol}`, 400);
  if (!/^[\w.-]+$/.test(host) || !(Number.isInteger(port) && port > 0 && port < 65_536))
    return httpError(`host and/or port param are invalid. address ${host}:${value('port')}`, 400);
  const isUdp = protocol === 'udp';
  const dial = {
    request,
    host,
    port,
    text,
    isUdp,
    triesLeft: Number(tries),
    responses: [],
    errors: [],
    lastResponse: '',
  };
  process.state.dials.set(request.id, dial);
  tryNext(process, dial);
  return undefined;
}

function tryNext(process: Dialer, dial: Dial): void {
  const { request, host, port, text, responses, errors, lastResponse } = dial;
  const note = { dial: request.id };
  if (dial.triesLeft-- <= 0) {
    const output = { ...(errors.length > 0 && { errors }), ...(lastResponse !== '' && { responses }) };
    finish(process, dial, { body: JSON.stringify(output) });
  } else if (dial.isUdp) {
    dial.udp = {
      socket: process.connect({ host, port, protocol: 'udp' }, note),
      timer: process.setTimer(timeoutMs, note),
    };
    process.send(dial.udp.socket, text);
  } else process.call({ url: `http://${host}:${port}/${text}`, headers: { connection: 'close' }, timeoutMs }, note);
}

function finish(process: Dialer, { request }: Dial, response: HttpResponse): void {
  process.state.dials.delete(request.id);
  process.respond(request, response);
}

function endTry(process: Dialer, note: object | undefined, response: string, error?: string): void {
  const dial = note !== undefined && 'dial' in note && process.state.dials.get(note.dial as number);
  if (!dial) return;
  const { host, port, text, udp } = dial;
  if (udp !== undefined) {
    process.close(udp.socket);
    process.clearTimer(udp.timer);
  }
  const reason = error && describeError(error, host, port, udp ? 'udp' : 'tcp');
  dial.lastResponse = response;
  if (error === undefined) dial.responses.push(response);
  else if (udp !== undefined) dial.errors.push(`reading from udp connection failed. err:'${reason}'`);
  else dial.errors.push(`Get "http://${host}:${port}/${text}": ${reason}`);
  if (error === 'unknown-name') finish(process, dial, httpError(`host and/or port param are invalid. ${reason}`, 400));
  else tryNext(process, dial);
}

/** The handlers for the results of a try. */
export const dialHandlers = {
  onResponse: (process: Dialer, { body, error }: CallResult, note: object) => endTry(process, note, body, error),
  onData: (process: Dialer, _socket: Socket, text: string, note: object | undefined) => endTry(process, note, text),
  onClose: (process: Dialer, _socket: Socket, error: string | undefined, note: object | undefined) =>
    endTry(process, note, '', error),
  onTimer: (process: Dialer, note: object) => endTry(process, note, '', 'timeout'),
};
