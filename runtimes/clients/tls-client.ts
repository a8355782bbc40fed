/**
 * The client's side of TLS 1.3 (RFC 8446), for the simulated clients of a program. Node's own needs a real socket, real time
 * and real randomness, so this one has only its ciphers.
 */

import { constants, createHash, verify, X509Certificate } from 'node:crypto';
import type { ClientLayer, LayerInput } from '../../actors/programs/built-in-program.ts';
import { decodeBytes, encodeBytes } from '../../protocol/byte-text.ts';
import type { TlsExpectation } from '../../protocol/messages/egress.ts';
import { FieldReader, numberOf, prefixed } from './byte-fields.ts';
import { findCertificateError } from './server-certificate.ts';
import {
  alerts,
  extension,
  extensions,
  groups,
  handshakes,
  publicKeyOf,
  sharedSecretOf,
  signedContentOf,
} from './tls-handshake.ts';
import {
  contentTypes,
  finishedOf,
  keysOf,
  nextKeys,
  openRecord,
  type RecordKeys,
  recordsOf,
  type Suite,
  secretOf,
  suites,
} from './tls-records.ts';

/** As Go names them. */
const alertTexts: Readonly<Record<number, string>> = {
  40: 'handshake failure',
  42: 'bad certificate',
  70: 'protocol version not supported',
  80: 'internal error',
  112: 'unrecognized name',
  116: 'certificate required',
  120: 'no application protocol',
};
/** The hashes of the signatures by ECDSA, RSA-PSS and Ed25519. */
const signatureHashes = new Map([
  [0x0403, 'sha256'],
  [0x0503, 'sha384'],
  [0x0603, 'sha512'],
  [0x0804, 'sha256'],
  [0x0805, 'sha384'],
  [0x0806, 'sha512'],
  [0x0807, null],
]);
/** Those that only certificates may have: RSA by PKCS #1. */
const certificateSignatures = [0x0401, 0x0501, 0x0601];
interface TlsState {
  readonly expected: TlsExpectation;
  readonly nowMs: number;
  /** The private key for both groups. */
  readonly key: Uint8Array;
  /** What has arrived of the next record, and of the next message of the handshake. */
  input: Uint8Array;
  message: Uint8Array;
  readonly transcript: Uint8Array[];
  suite?: Suite;
  handshakeSecret?: Uint8Array;
  reading?: RecordKeys;
  writing?: RecordKeys;
  certificate?: Uint8Array;
  isAskedForCertificate?: true;
  /** What waits for the end of the handshake. */
  unsent: string | undefined;
  hasFailed?: true;
}

/** Why a connection has failed, in Go's words, and the alert that tells the server. */
class TlsError extends Error {
  readonly alert: number | undefined;
  /** What this client lacks, if that may be the cause. */
  readonly omission: string | undefined;

  constructor(message: string, alert?: number, omission?: string) {
    super(message);
    this.alert = alert;
    this.omission = omission;
  }
}

export class TlsClient implements ClientLayer {
  readonly state: TlsState;

  /** Its keys follow from `seed`. Certificates must be valid at `nowMs`. */
  constructor(expected: TlsExpectation, seed: string, nowMs: number) {
    const key = Uint8Array.from(createHash('sha256').update(seed).digest());
    this.state = {
      expected,
      nowMs,
      key,
      input: new Uint8Array(),
      message: new Uint8Array(),
      transcript: [],
      unsent: '',
    };
  }

  wrap(text: string): string {
    const { state } = this;
    if (state.unsent === undefined) return decodeBytes(recordsOf(state.writing, contentTypes.data, encodeBytes(text)));
    state.unsent += text;
    return state.transcript.length > 0 ? '' : decodeBytes(sendMessage(state, handshakes.clientHello, helloOf(state)));
  }

  unwrap(written: string): LayerInput {
    const { state } = this;
    const output: Output = { data: [], reply: [] };
    const textOf = (parts: Uint8Array[]) => decodeBytes(Buffer.concat(parts));
    if (state.hasFailed) return { text: '' };
    state.input = Buffer.concat([state.input, encodeBytes(written)]);
    try {
      while (readRecord(state, output));
      return { text: textOf(output.data), reply: textOf(output.reply) };
    } catch (error) {
      const { message, alert, omission } =
        error instanceof TlsError ? error : new TlsError('local error: tls: bad record MAC');
      const reply = alert === undefined ? '' : alertOf(state, 2, alert);
      state.hasFailed = true;
      return { text: '', reply, answer: { kind: 'reset', reason: 'refused', message }, omission };
    }
  }

  close(): string {
    const { state } = this;
    return state.hasFailed || state.unsent !== undefined ? '' : alertOf(state, 1, alerts.closeNotify);
  }
}

interface Output {
  readonly data: Uint8Array[];
  readonly reply: Uint8Array[];
}

function alertOf({ writing }: TlsState, level: number, alert: number): string {
  return decodeBytes(recordsOf(writing, contentTypes.alert, Uint8Array.of(level, alert)));
}

function sendMessage(state: TlsState, type: number, body: Uint8Array): Uint8Array {
  const message = Buffer.concat([Uint8Array.of(type), prefixed(3, body)]);
  state.transcript.push(message);
  return recordsOf(state.writing, contentTypes.handshake, message);
}

/** It has a key for each group that it offers, so no server asks for another hello. */
function helloOf(state: TlsState): Uint8Array {
  const { serverName } = state.expected;
  const list = (numbers: Iterable<number>) => prefixed(2, ...[...numbers].map((one) => numberOf(2, one)));
  const shares = [groups.x25519, groups.p256].map((group) => extension(group, publicKeyOf(group, state.key)));
  const all = [
    extension(extensions.groups, list([groups.x25519, groups.p256])),
    extension(extensions.signatures, list([...signatureHashes.keys(), ...certificateSignatures])),
    extension(extensions.protocols, prefixed(2, prefixed(1, Buffer.from('http/1.1')))),
    extension(extensions.versions, prefixed(1, numberOf(2, 0x0304))),
    extension(extensions.keyShare, prefixed(2, ...shares)),
  ];
  // An address is checked against the certificate, but is not sent as a name.
  if (!/^[\d.]*$/.test(serverName))
    all.push(extension(extensions.serverName, prefixed(2, Uint8Array.of(0), prefixed(2, Buffer.from(serverName)))));
  const random = createHash('sha256').update(state.key).digest();
  const noCompression = prefixed(1, Uint8Array.of(0));
  return Buffer.concat([
    numberOf(2, 0x0303),
    random,
    prefixed(1),
    list(suites.keys()),
    noCompression,
    prefixed(2, ...all),
  ]);
}

/** Reads the next record. Returns false if it has not arrived completely. */
function readRecord(state: TlsState, output: Output): boolean {
  const input = Buffer.from(state.input.buffer, state.input.byteOffset, state.input.length);
  if (input.length < 5) return false;
  if (!Object.values(contentTypes).includes(input.readUInt8(0))) {
    const isHttp = input.toString('latin1', 0, 5) === 'HTTP/';
    throw new TlsError(
      isHttp
        ? 'http: server gave HTTP response to HTTPS client'
        : 'tls: first record does not look like a TLS handshake',
    );
  }
  const end = 5 + input.readUInt16BE(3);
  if (input.length < end) return false;
  state.input = input.subarray(end);
  const { type, content } = openRecord(state.reading, input.subarray(0, end));
  if (type === contentTypes.data) output.data.push(content);
  else if (type === contentTypes.alert) handleAlert(content[1] ?? 0);
  else if (type === contentTypes.handshake) {
    state.message = Buffer.concat([state.message, content]);
    while (readMessage(state, output));
  }
  return true;
}

const otherTls = 'a client for anything but HTTP/1.1 over TLS 1.3 with AES-GCM, and X25519 or P-256';

function handleAlert(alert: number): void {
  if (alert === alerts.closeNotify) return;
  const isOurs = [alerts.handshakeFailure, alerts.protocolVersion, alerts.noProtocol].includes(alert);
  throw new TlsError(
    `remote error: tls: ${alertTexts[alert] ?? `alert(${alert})`}`,
    undefined,
    isOurs ? otherTls : undefined,
  );
}

/** Reads the next message of the handshake. Returns false if it has not arrived completely. */
function readMessage(state: TlsState, output: Output): boolean {
  if (state.message.length < 4) return false;
  const fields = new FieldReader(state.message);
  const type = fields.number(1);
  const end = 4 + fields.number(3);
  if (state.message.length < end) return false;
  const message = state.message.subarray(0, end);
  const body = message.subarray(4);
  state.message = state.message.subarray(end);
  if (state.unsent === undefined) {
    if (type === handshakes.keyUpdate) state.reading = nextKeys(state.reading as RecordKeys);
    return true;
  }
  if (type === handshakes.certificateVerify) checkSignature(state, new FieldReader(body));
  else if (type === handshakes.finished && !finishedOf(state.reading as RecordKeys, state.transcript).equals(body))
    throw new TlsError('tls: invalid server finished hash');
  state.transcript.push(message);
  if (type === handshakes.serverHello) takeHello(state, new FieldReader(body));
  else if (type === handshakes.certificateRequest) state.isAskedForCertificate = true;
  else if (type === handshakes.certificate) checkCertificates(state, new FieldReader(body));
  else if (type === handshakes.finished) finishHandshake(state, output);
  return true;
}

function takeHello(state: TlsState, hello: FieldReader): void {
  hello.take(2 + 32);
  hello.part(1);
  const suite = suites.get(hello.number(2));
  hello.take(1);
  const offered = new Map<number, FieldReader>();
  for (const all = hello.part(2); !all.isEmpty;) offered.set(all.number(2), all.part(2));
  const share = offered.get(extensions.keyShare);
  if (suite === undefined || share === undefined)
    throw new TlsError('tls: server selected unsupported protocol version', alerts.protocolVersion, otherTls);
  const group = share.number(2);
  const shared = sharedSecretOf(group, state.key, share.part(2).rest);
  state.suite = suite;
  state.handshakeSecret = secretOf(suite, secretOf(suite), shared);
  state.reading = keysOf(suite, state.handshakeSecret, 's hs traffic', state.transcript);
  state.writing = keysOf(suite, state.handshakeSecret, 'c hs traffic', state.transcript);
}

function checkCertificates(state: TlsState, message: FieldReader): void {
  message.part(1);
  const chain: Uint8Array[] = [];
  for (const list = message.part(3); !list.isEmpty; list.part(2)) chain.push(list.part(3).rest);
  state.certificate = chain[0] as Uint8Array;
  if (state.expected.isUnchecked) return;
  const pem = chain.map((one) => new X509Certificate(one).toString()).join('');
  const error = findCertificateError(pem, state.expected, state.nowMs);
  if (error !== undefined) throw new TlsError(error, alerts.badCertificate);
}

function checkSignature({ suite, transcript, certificate }: TlsState, message: FieldReader): void {
  const signed = signedContentOf(suite as Suite, transcript);
  const key = new X509Certificate(certificate as Uint8Array).publicKey;
  const pss = { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };
  const algorithm = signatureHashes.get(message.number(2));
  if (!verify(algorithm, signed, key.asymmetricKeyType === 'rsa' ? { key, ...pss } : key, message.part(2).rest))
    throw new TlsError('tls: invalid signature by the server certificate');
}

/** Sends the client's last messages, without a certificate, and the data that has waited. */
function finishHandshake(state: TlsState, { reply }: Output): void {
  const suite = state.suite as Suite;
  const secret = secretOf(suite, state.handshakeSecret);
  const writing = keysOf(suite, secret, 'c ap traffic', state.transcript);
  state.reading = keysOf(suite, secret, 's ap traffic', state.transcript);
  if (state.isAskedForCertificate)
    reply.push(sendMessage(state, handshakes.certificate, Buffer.concat([prefixed(1), prefixed(3)])));
  reply.push(sendMessage(state, handshakes.finished, finishedOf(state.writing as RecordKeys, state.transcript)));
  reply.push(recordsOf(writing, contentTypes.data, encodeBytes(state.unsent ?? '')));
  state.writing = writing;
  state.unsent = undefined;
  state.transcript.length = 0;
}
