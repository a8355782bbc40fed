/** Between the frames of a program and the network of its container. */

import type { CallAddress, WholeCallResult } from '../../../actors/programs/built-in-program.ts';
import type { Socket } from '../../../actors/programs/program.ts';
import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import { type ApiOutput, PodApiClient } from '../../api/api-client.ts';
import { ageOf, type KernelNote, type KernelProcess, type KernelState } from '../process-state.ts';
import { closeUdpPort, sendDatagram } from './datagrams.ts';
import { type Frame, formatHead, parseHead } from './frames.ts';
import { noteSent } from './start-up.ts';

/** Returns the client that makes the program's requests to the API. */
export function apiClientOf(process: KernelProcess): PodApiClient {
  const { state } = process;
  const output: ApiOutput = {
    respond: (id, status, headers) =>
      state.inbox.push({ kind: 'response', id, head: formatHead(`${status}`, headers) }),
    write: (id, body) => state.inbox.push({ kind: 'data', id, body }),
    end: (id, error) => state.inbox.push({ kind: 'end', id, head: error }),
  };
  return new PodApiClient(process as never, state.api, output);
}

/** Does what a frame of the program asks for. A stream without a socket is a request to the API, or a look-up. */
export function carryOut(process: KernelProcess, frame: Frame): void {
  const { kind, id, head = '', body = '', bytes: size = 0 } = frame;
  const { sockets, accepted, startUp } = process.state;
  noteSent(startUp, frame, ageOf(process));
  const socket = sockets.get(id);
  if (kind === 'data' && socket !== undefined) {
    process.streams.write(socket, body as string, size);
    return;
  }
  if (kind === 'option') {
    const [name = '', value] = head.split(' ');
    if (socket === undefined) apiClientOf(process).setOption(id, name, Number(value));
    else process.streams.setOption(socket, name, Number(value));
    return;
  }
  const bytes = typeof body === 'string' ? encodeBytes(body) : body;
  const { first, headers } = parseHead(head);
  if (kind === 'request') {
    const [method = '', url = '', host = '', port] = first;
    apiClientOf(process).request(id, host, Number(port), { method, url, headers, body: bytes });
  } else if (kind === 'connect') {
    const [host = '', port, from] = first;
    const call = { host, port: Number(port), isStream: true, ...(from && { localPort: Number(from) }) };
    sockets.set(id, process.connect(call, { stream: id }));
  } else if (kind === 'serve') {
    process.listen(id, 'tcp', head);
    process.streams.serve(id);
  } else if (kind === 'lookup') {
    const result = process.startCall(lookupOf(head, decodeBytes(bytes)), { stream: id });
    if (result !== undefined) process.state.inbox.push(lookupFrame(id, result));
  } else if (kind === 'unlisten') process.stopListening(id);
  else if (kind === 'bind') process.listen(id, 'udp', head);
  else if (kind === 'unbind') closeUdpPort(process, id);
  else if (kind === 'datagram') sendDatagram(process, id, head, decodeBytes(bytes));
  else if (socket === undefined) {
    if (kind === 'data') apiClientOf(process).send(id, bytes);
    else if (kind === 'close') apiClientOf(process).cancel(id);
  } else if (kind === 'end') process.end(socket);
  else {
    process.close(socket);
    sockets.delete(id);
    accepted.delete(socket.id);
  }
}

/** A look-up asks for addresses, unless its body has the type of some records, and maybe the server to ask. */
function lookupOf(host: string, question: string): CallAddress {
  const [type, dnsServer] = question.split(' ');
  const call = { host, port: 0, path: '', timeoutMs: Number.POSITIVE_INFINITY };
  return type
    ? { ...call, method: 'NAME', question: { type }, ...(dnsServer && { dnsServer }) }
    : { ...call, method: 'HOST' };
}

export function lookupFrame(id: number, { answer: { addresses = [], dns, failure } }: WholeCallResult): Frame {
  if (dns !== undefined) return { kind: 'open', id, head: JSON.stringify(dns) };
  if (addresses.length > 0) return { kind: 'open', id, head: addresses.join(' ') };
  return { kind: 'end', id, head: failure ?? 'unknown-name' };
}

/** Returns the frame for a socket that has connected, or that a port has accepted. */
export function connectionFrame(process: KernelProcess, socket: Socket, note: KernelNote): Frame {
  const { state } = process;
  const local = `${socket.peerIp.startsWith('127.') ? '127.0.0.1' : process.ip}:${socket.port}`;
  if (note?.stream !== undefined)
    return { kind: 'open', id: note.stream, head: `${local} ${process.carriesHttp(socket) ? 'http' : 'bytes'}` };
  const id = 2 * ++state.acceptedCount;
  state.sockets.set(id, socket);
  state.accepted.set(socket.id, id);
  if (process.isFromKubelet(socket)) state.startUp.probes.add(id);
  return { kind: 'accept', id, head: `${local} ${socket.peerIp}:${socket.peerPort}` };
}

export function streamOf({ accepted }: KernelState, socket: Socket, note: KernelNote): number {
  return note?.stream ?? accepted.get(socket.id) ?? 0;
}
