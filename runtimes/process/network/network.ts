/** What a program asks for without a socket: requests to the API, and look-ups of names. */

import type { CallAddress, WholeCallResult } from '../../../actors/programs/built-in-program.ts';
import { decodeBytes, encodeBytes } from '../../../protocol/byte-text.ts';
import { type ApiOutput, PodApiClient } from '../../api/api-client.ts';
import { ageOf, type KernelProcess } from '../process-state.ts';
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

/** Does what a frame of the program asks for. */
export function carryOut(process: KernelProcess, frame: Frame): void {
  const { kind, id, head = '', body = '' } = frame;
  noteSent(process.state.startUp, frame, ageOf(process));
  const bytes = typeof body === 'string' ? encodeBytes(body) : body;
  const { first, headers } = parseHead(head);
  if (kind === 'request') {
    const [method = '', url = '', host = '', port] = first;
    apiClientOf(process).request(id, host, Number(port), { method, url, headers, body: bytes });
  } else if (kind === 'lookup') {
    const result = process.startCall(lookupOf(head, decodeBytes(bytes)), { stream: id });
    if (result !== undefined) process.state.inbox.push(lookupFrame(id, result));
  } else if (kind === 'option') apiClientOf(process).setOption(id, first[0] ?? '', Number(first[1]));
  else if (kind === 'data') apiClientOf(process).send(id, bytes);
  else if (kind === 'close') apiClientOf(process).cancel(id);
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
