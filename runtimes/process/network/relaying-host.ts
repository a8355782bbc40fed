/**
 * The container as the host of programs that know only sockets. The API server and the cluster's DNS take messages, so it
 * plays their end of each TCP connection.
 */

import { apiserverOf } from '../../../actors/programs/pod-access.ts';
import { handleClosed, handleData, handleOpened } from '../../../kernel/sockets/arrivals.ts';
import { type DnsQuery, dnsPort, formatDnsResponse, parseDnsQuery } from '../../../kernel/sockets/dns.ts';
import type { SocketLink } from '../../../kernel/sockets/network-host.ts';
import { firstFreePort } from '../../../kernel/sockets/ports.ts';
import { decodeBytes, encodeBytes, joinBytes } from '../../../protocol/byte-text.ts';
import type { DnsResponse } from '../../../protocol/messages/dns-records.ts';
import type { SocketAddress } from '../../../protocol/messages/network.ts';
import { FieldReader, prefixed } from '../../clients/byte-fields.ts';
import { ContainerHost, networkOf } from '../container-host.ts';
import type { KernelProcess, UnchangedState } from '../process-state.ts';
import {
  type ApiRelay,
  leaveApi,
  makeApiRelay,
  type RelayBase,
  setApiOption,
  takeApiFrame,
  writeToApi,
} from './api-relay.ts';
import type { Frame } from './frames.ts';
import { beginsTls, makeTlsRelay, sealAnswer, type TlsRelay, writeThroughTls } from './stand-in-tls.ts';

interface DnsRelay extends RelayBase {
  readonly kind: 'dns';
  isOpen: boolean;
  /** What has arrived of the next query. */
  input: Uint8Array;
}

export interface RelayingState extends UnchangedState {
  /** By the IDs of their links. */
  readonly relays: Map<string, ApiRelay | DnsRelay | TlsRelay>;
  relayCount: number;
}

type RelayingProcess = KernelProcess<RelayingState>;

/** The port of an API server on its node. */
const apiPort = 6443;

export abstract class RelayingHost extends ContainerHost {
  readonly #process: RelayingProcess;

  constructor(process: RelayingProcess) {
    super(process);
    this.#process = process;
  }

  /** Whether the process that makes the present call takes the stand-in for the certificate of a simulated server. */
  protected abstract takesStandIn(): boolean;

  override connect(protocol: SocketLink['protocol'], peer: SocketAddress, localPort: number | undefined): SocketLink {
    const process = this.#process;
    const { state, input } = process;
    const { ip, port } = peer;
    const { KUBERNETES_SERVICE_HOST: serviceIp, KUBERNETES_SERVICE_PORT: servicePort } = input.config.env ?? {};
    const isRemote = protocol === 'tcp' && !ip.startsWith('127.');
    if (isRemote && port === dnsPort && ip !== this.ip) {
      const number = ++state.relayCount;
      const own = localPort ?? firstFreePort + (number % 28_000);
      const link = { id: `dns ${number}`, protocol, port: own, peerIp: ip, peerPort: port };
      state.relays.set(link.id, {
        kind: 'dns',
        link,
        output: [],
        ending: undefined,
        isOpen: false,
        input: new Uint8Array(),
      });
      askForStep(process);
      return link;
    }
    if (!isRemote || !(port === apiPort || (ip === serviceIp && `${port}` === servicePort)))
      return super.connect(protocol, peer, localPort);
    // The pod's network decides whether there is a connection.
    const link = process.connect({ host: ip, port, ...(localPort && { localPort }) }, undefined);
    state.relays.set(link.id, makeApiRelay(process, link, 2 * state.relayCount++ + 1));
    return link;
  }

  override reserve(link: SocketLink, bytes: number): number {
    return this.#process.state.relays.has(link.id) ? bytes : super.reserve(link, bytes);
  }

  override write(link: SocketLink, text: string, bytes: number): void {
    const process = this.#process;
    const { relays } = process.state;
    // Another server may have the port of an API server.
    if (relays.get(link.id)?.kind === 'api' && process.serverOf(link)?.startsWith(`${apiserverOf(process)}.`) === false)
      relays.delete(link.id);
    if (!relays.has(link.id) && beginsTls(process, link, text) && this.takesStandIn())
      relays.set(link.id, makeTlsRelay(process, link));
    const relay = relays.get(link.id);
    const isHeard = relay?.ending === undefined && !process.state.network.connections.get(link.id)?.hasPeerEnded;
    if (relay === undefined) super.write(link, text, bytes);
    else if (isHeard && this.maySend(bytes)) {
      if (relay.kind === 'api') writeToApi(process, relay, encodeBytes(text));
      else if (relay.kind === 'tls') writeThroughTls(process, relay, encodeBytes(text));
      else this.#takeQueries(relay, encodeBytes(text));
      if (relay.output.length > 0 || relay.ending !== undefined) askForStep(process);
    }
  }

  /** Each query follows its length. */
  #takeQueries(relay: DnsRelay, bytes: Uint8Array): void {
    const { id, port, peerIp, peerPort } = relay.link;
    const fields = new FieldReader(joinBytes([relay.input, bytes]));
    while (fields.rest.length >= 2 + new FieldReader(fields.rest).number(2) && relay.ending === undefined) {
      const query = parseDnsQuery(fields.part(2).rest, port, { ip: peerIp, port: peerPort });
      if (query === undefined) relay.ending = 'end';
      else this.askDns({ ...query, connection: id });
    }
    relay.input = fields.rest;
  }

  override setOption(link: SocketLink, name: string, value: number): void {
    const relay = this.#process.state.relays.get(link.id);
    if (relay?.kind === 'api') setApiOption(this.#process, relay, name, value);
    else super.setOption(link, name, value);
  }

  override end(link: SocketLink): void {
    const relay = this.#process.state.relays.get(link.id);
    if (relay?.kind !== 'api') super.end(link);
    else {
      leaveApi(this.#process, relay);
      askForStep(this.#process);
    }
  }

  override close(link: SocketLink): void {
    const { relays } = this.#process.state;
    const relay = relays.get(link.id);
    if (relay?.kind === 'api') leaveApi(this.#process, relay);
    relays.delete(link.id);
    super.close(link);
  }
}

/** A host never calls back, so what it has for the program waits for the next step. */
function askForStep({ state }: RelayingProcess): void {
  if (state.inbox.length === 0) state.inbox.push({ kind: 'writable', id: 0 });
}

/** Takes the answer to a query that has come over TCP. Without a response, no server listens. */
export function relayDnsAnswer({ relays }: RelayingState, query: DnsQuery, response: DnsResponse | undefined): void {
  const relay = relays.get(query.connection ?? '');
  if (relay === undefined) return;
  if (response === undefined) relay.ending = 'reset';
  else relay.output.push(prefixed(2, formatDnsResponse(query, response)));
}

/** Returns what a program gets for the data that has arrived on a link. */
export function relayedText({ relays }: RelayingState, { id }: SocketLink, text: string): string {
  const relay = relays.get(id);
  return relay?.kind === 'tls' ? sealAnswer(relay, text) : text;
}

/** Begins a step: hands the sockets what their servers have answered. */
export function deliverRelayed(process: RelayingProcess, frames: readonly Frame[]): void {
  for (const relay of process.state.relays.values()) {
    const { link, output, isOver } = relay;
    if (isOver) continue;
    if (relay.kind === 'api') {
      for (const frame of frames)
        if (frame.id === relay.id && frame.kind !== 'signal') takeApiFrame(process, relay, frame);
    } else if (relay.kind === 'dns' && !relay.isOpen) {
      relay.isOpen = true;
      handleOpened(networkOf(process), link);
    }
    if (output.length > 0) handleData(networkOf(process), link, decodeBytes(joinBytes(output.splice(0))));
    if (relay.ending === undefined) continue;
    handleClosed(networkOf(process), link, relay.ending === 'end' ? undefined : relay.ending);
    relay.isOver = true;
    process.close(link);
  }
}
