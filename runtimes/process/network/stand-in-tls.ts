/** Simulated servers speak no TLS. For a client that takes a stand-in certificate, its own container plays their end of it. */

import type { SocketLink } from '../../../kernel/sockets/network-host.ts';
import { decodeBytes, encodeBytes, joinBytes } from '../../../protocol/byte-text.ts';
import { makeTlsServer, seal, type TlsServer, unseal } from '../../api/tls-server.ts';
import type { KernelProcess } from '../process-state.ts';
import type { RelayBase } from './api-relay.ts';

export interface TlsRelay extends RelayBase {
  readonly kind: 'tls';
  readonly tls: TlsServer;
}

/** Returns whether a program that writes this begins TLS with a simulated server. */
export function beginsTls(process: KernelProcess, link: SocketLink, text: string): boolean {
  return text.startsWith('\x16\x03') && process.carriesHttp(link);
}

export function makeTlsRelay(process: KernelProcess, link: SocketLink): TlsRelay {
  process.noteEndedTls(link);
  const tls = { ...makeTlsServer(link.peerIp, `${process.random()}`), isStandIn: true };
  return { kind: 'tls', link, output: [], ending: undefined, tls };
}

/** Takes what the program writes, and passes its content on to the server. */
export function writeThroughTls(process: KernelProcess, relay: TlsRelay, bytes: Uint8Array): void {
  const { data, reply, omission } = unseal(relay.tls, bytes);
  const content = joinBytes(data);
  relay.output.push(...reply);
  if (omission !== undefined) process.notSimulated(omission);
  if (content.length > 0) process.streams.write(relay.link, decodeBytes(content), content.length);
}

/** Returns what the program gets for the server's data. */
export function sealAnswer({ tls, output }: TlsRelay, text: string): string {
  return decodeBytes(joinBytes([...output.splice(0), seal(tls, encodeBytes(text))]));
}
