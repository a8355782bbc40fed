/** The side of the API server, or of a simulated server, in TLS 1.3 (RFC 8446). Its keys follow from a seed, and its state is plain data. */

import { createHash } from 'node:crypto';
import { joinBytes } from '../../protocol/byte-text.ts';
import { FieldReader, numberOf, prefixed } from '../clients/byte-fields.ts';
import {
  alerts,
  extension,
  extensions,
  groups,
  handshakes,
  publicKeyOf,
  sharedSecretOf,
  signedContentOf,
} from '../clients/tls-handshake.ts';
import {
  contentTypes,
  finishedOf,
  keysOf,
  nextKeys,
  openRecord,
  type RecordKeys,
  recordsOf,
  secretOf,
  suites,
} from '../clients/tls-records.ts';
import { serverCertificate, signAsServer } from './certificate.ts';

export interface TlsServer {
  /** The address that the client has called. */
  readonly ip: string;
  readonly key: Uint8Array;
  /** Set for a simulated server. */
  readonly isStandIn?: boolean;
  /** What has arrived of the next record, and of the next message of the handshake. */
  input: Uint8Array;
  message: Uint8Array;
  /** The handshake so far, if the client was asked for a key of another group. */
  retried?: Uint8Array[];
  reading?: RecordKeys;
  writing?: RecordKeys;
  /** Until the client has finished the handshake: what it has to send, and its keys after that. */
  awaited?: { readonly finished: Uint8Array; readonly keys: RecordKeys } | undefined;
}

/** What some bytes of the client have brought about. */
export interface TlsInput {
  readonly data: Uint8Array[];
  readonly reply: Uint8Array[];
  hasEnded: boolean;
  /** What this server lacks, if the connection has ended for that. */
  omission?: string;
}

const version = 0x0304;
const ecdsaWithSha256 = 0x0403;
const messageHash = 254;
const badRecord = 20;
const otherTls = 'anything but HTTP/1.1 over TLS 1.3 with AES-GCM, and X25519 or P-256';
/** As Go's server answers. */
const plainAnswer = 'HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n';

export function makeTlsServer(ip: string, seed: string): TlsServer {
  const key = Uint8Array.from(createHash('sha256').update(seed).digest());
  return { ip, key, input: new Uint8Array(), message: new Uint8Array() };
}

export function seal({ writing }: TlsServer, data: Uint8Array): Uint8Array {
  return recordsOf(writing, contentTypes.data, data);
}

export function alertOf({ writing }: TlsServer, alert: number): Uint8Array {
  return recordsOf(writing, contentTypes.alert, Uint8Array.of(alert === alerts.closeNotify ? 1 : 2, alert));
}

/** Takes the next bytes of the client. */
export function unseal(server: TlsServer, bytes: Uint8Array): TlsInput {
  const taken: TlsInput = { data: [], reply: [], hasEnded: false };
  let input = Buffer.concat([server.input, bytes]);
  if (server.reading === undefined && /^[A-Z]/.test(input.toString('latin1', 0, 1)))
    return { data: [], reply: [Buffer.from(plainAnswer)], hasEnded: true };
  while (!taken.hasEnded && input.length >= 5 && input.length >= 5 + input.readUInt16BE(3)) {
    const record = input.subarray(0, 5 + input.readUInt16BE(3));
    input = input.subarray(record.length);
    try {
      takeRecord(server, record, taken);
    } catch {
      // The ciphers throw for a record or a key that is damaged.
      end(server, taken, badRecord);
    }
  }
  server.input = Uint8Array.from(input);
  return taken;
}

function end(server: TlsServer, taken: TlsInput, alert: number): void {
  taken.reply.push(alertOf(server, alert));
  taken.hasEnded = true;
}

function takeRecord(server: TlsServer, record: Buffer, taken: TlsInput): void {
  const { type, content } = openRecord(server.reading, record);
  const isOpen = server.reading !== undefined && server.awaited === undefined;
  if (type === contentTypes.data && isOpen) taken.data.push(content);
  else if (type === contentTypes.alert) end(server, taken, alerts.closeNotify);
  else if (type === contentTypes.handshake) server.message = joinBytes([server.message, content]);
  else if (type !== contentTypes.changeCipherSpec) end(server, taken, badRecord);
  while (!taken.hasEnded && server.message.length >= 4) {
    const size = 4 + new FieldReader(server.message.subarray(1)).number(3);
    if (server.message.length < size) return;
    const message = server.message.subarray(0, size);
    server.message = server.message.subarray(size);
    takeMessage(server, message, taken);
  }
}

function takeMessage(server: TlsServer, message: Uint8Array, taken: TlsInput): void {
  const { reading, writing, awaited } = server;
  const [type] = message;
  if (type === handshakes.clientHello && reading === undefined) answerHello(server, message, taken);
  else if (type === handshakes.finished && awaited && Buffer.from(awaited.finished).equals(message.subarray(4))) {
    server.reading = awaited.keys;
    server.awaited = undefined;
  } else if (type === handshakes.keyUpdate && reading && writing && !awaited) {
    server.reading = nextKeys(reading);
    if (message[4] === 0) return;
    taken.reply.push(recordsOf(writing, contentTypes.handshake, Uint8Array.of(type, 0, 0, 1, 0)));
    server.writing = nextKeys(writing);
  } else end(server, taken, alerts.handshakeFailure);
}

function listOf<Item>(fields: FieldReader | undefined, readItem: (fields: FieldReader) => Item): Item[] {
  const items = [];
  while (fields?.isEmpty === false) items.push(readItem(fields));
  return items;
}

function readHello(message: Uint8Array) {
  const hello = new FieldReader(message.subarray(4 + 2 + 32));
  const readNumber = (fields: FieldReader) => fields.number(2);
  const readEntry = (fields: FieldReader) => [fields.number(2), fields.part(2)] as const;
  const isKnown = (group: number) => Object.values(groups).includes(group);
  const session = hello.part(1).rest;
  const suiteNumber = listOf(hello.part(2), readNumber).find((one) => suites.has(one));
  hello.part(1);
  const offered = new Map(listOf(hello.part(2), readEntry));
  const shares = listOf(offered.get(extensions.keyShare)?.part(2), readEntry);
  const names = offered.get(extensions.serverName)?.part(2);
  return {
    session,
    suiteNumber,
    hasVersion: listOf(offered.get(extensions.versions)?.part(1), readNumber).includes(version),
    share: shares.find(([group]) => isKnown(group)),
    otherGroup: listOf(offered.get(extensions.groups)?.part(2), readNumber).find(isKnown),
    protocols: listOf(offered.get(extensions.protocols)?.part(2), (fields) => `${Buffer.from(fields.part(1).rest)}`),
    name: names?.number(1) === 0 ? `${Buffer.from(names.part(2).rest)}` : '',
  };
}

/** Sends all that the server has to say in the handshake. It asks for no certificate, and gives no tickets. */
function answerHello(server: TlsServer, hello: Uint8Array, taken: TlsInput): void {
  const { session, suiteNumber = 0, hasVersion, share, otherGroup, protocols, name } = readHello(hello);
  const suite = suites.get(suiteNumber);
  const hasProtocol = protocols.includes('http/1.1');
  const group = share?.[0] ?? (server.retried === undefined ? otherGroup : undefined);
  if (!hasVersion || suite === undefined || group === undefined || (protocols.length > 0 && !hasProtocol)) {
    taken.omission = `a connection to ${server.isStandIn ? 'a simulated server' : 'the API server'} with ${otherTls}`;
    end(server, taken, hasVersion ? alerts.handshakeFailure : alerts.protocolVersion);
    return;
  }
  // A hello that is asked for again counts only with its hash.
  const hashed = () =>
    Buffer.concat([Buffer.of(messageHash), prefixed(3, createHash(suite.hash).update(hello).digest())]);
  const transcript: Uint8Array[] = share === undefined ? [hashed()] : [...(server.retried ?? []), hello];
  const send = (type: number, ...parts: Uint8Array[]) => {
    const message = Buffer.concat([Uint8Array.of(type), prefixed(3, ...parts)]);
    transcript.push(message);
    taken.reply.push(recordsOf(server.writing, contentTypes.handshake, message));
  };
  const chosen = [
    extension(extensions.versions, numberOf(2, version)),
    extension(extensions.keyShare, share ? extension(group, publicKeyOf(group, server.key)) : numberOf(2, group)),
  ];
  const random = createHash('sha256')
    .update(share ? server.key : 'HelloRetryRequest')
    .digest();
  send(
    handshakes.serverHello,
    numberOf(2, 0x0303),
    random,
    prefixed(1, session),
    numberOf(2, suiteNumber),
    Buffer.of(0),
    prefixed(2, ...chosen),
  );
  // A client that looks like one of TLS 1.2 to proxies expects the same of its server (appendix D.4).
  if (session.length > 0 && server.retried === undefined)
    taken.reply.push(recordsOf(undefined, contentTypes.changeCipherSpec, Buffer.of(1)));
  if (share === undefined) {
    server.retried = transcript;
    return;
  }
  const handshakeSecret = secretOf(suite, secretOf(suite), sharedSecretOf(group, server.key, share[1].rest));
  server.writing = keysOf(suite, handshakeSecret, 's hs traffic', transcript);
  server.reading = keysOf(suite, handshakeSecret, 'c hs traffic', transcript);
  const protocol = extension(extensions.protocols, prefixed(2, prefixed(1, Buffer.from('http/1.1'))));
  send(handshakes.encryptedExtensions, prefixed(2, ...(hasProtocol ? [protocol] : [])));
  const certificate = serverCertificate(server.ip, name, server.isStandIn);
  send(handshakes.certificate, prefixed(1), prefixed(3, prefixed(3, certificate), prefixed(2)));
  send(handshakes.certificateVerify, extension(ecdsaWithSha256, signAsServer(signedContentOf(suite, transcript))));
  send(handshakes.finished, finishedOf(server.writing, transcript));
  const secret = secretOf(suite, handshakeSecret);
  server.awaited = {
    finished: finishedOf(server.reading, transcript),
    keys: keysOf(suite, secret, 'c ap traffic', transcript),
  };
  server.writing = keysOf(suite, secret, 's ap traffic', transcript);
}
