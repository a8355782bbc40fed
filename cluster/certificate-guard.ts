/**
 * Checks certificates where the processes of a cluster talk to each other, as TLS and the API server do.
 *
 * Both ends of a connection check the other's certificate when it is opened. An open one goes on. The API server and the
 * kubelet let every client connect, and check its certificate at each request.
 */

import type { Connection, ConnectionEnd, ConnectionGuard, MessageRefusal } from '../engine/core/connections.ts';
import type { CertificateLifetime } from '../engine/core/machines.ts';
import type { Engine } from '../engine/engine.ts';
import { failure } from '../protocol/kubernetes/status.ts';
import type { Message } from '../protocol/message.ts';
import type { Requester } from '../protocol/messages/api.ts';
import type { Status } from '../protocol/objects.ts';
import { toRfc3339 } from '../protocol/time.ts';
import {
  type CertificateEnds,
  type CertificateName,
  certificates,
  firstLifetime,
} from './certificates/certificates.ts';
import { componentOf, type Trust, trustBetween, trustOfOutsider } from './certificates/connections.ts';
import { controlPlaneMachine, externalMachine } from './cluster-part.ts';

/** Messages that no certificate protects: the traffic of pods. */
const trafficForm = /^(?:packet|name)\./;

/** The error with which a kubelet exits. Its service starts it again, and it exits again. */
const kubeletExit = 'The currently active client certificate has expired and the server is responsive, exiting.';

/** Who shows a certificate to whom, and when, in ms since the Unix epoch. */
interface Showing {
  readonly owner: ConnectionEnd;
  readonly checker: ConnectionEnd;
  readonly atMs: number;
}

/** The guard of one cluster. */
export class CertificateGuard implements ConnectionGuard {
  readonly #engine: Engine;
  readonly #startMs: number;
  readonly #ends: CertificateEnds;

  constructor(engine: Engine, ends: CertificateEnds = {}) {
    this.#engine = engine;
    this.#startMs = engine.now();
    this.#ends = ends;
  }

  /** Returns when the first of the certificates that the cluster started with ends, in ms since the Unix epoch. */
  firstEndMs(): number {
    const names = Object.keys(certificates) as CertificateName[];
    return Math.min(...names.map((name) => firstLifetime(name, this.#startMs, this.#ends).notAfterMs));
  }

  refusalOf(message: Message, connection: Connection, nowMs: number): MessageRefusal | undefined {
    if (trafficForm.test(message.type)) return undefined;
    const { from, to } = connection;
    const client = componentOf(from.process);
    const server = componentOf(to.process);
    const outsider = client === 'gateway' && server === 'apiserver' ? (message.body as Requester)?.user : undefined;
    const trust = outsider === undefined ? trustBetween(client, server) : trustOfOutsider(outsider);
    if (trust === undefined) return undefined;
    const refusal = this.#refusedConnection(trust, connection, nowMs);
    if (refusal === undefined) return this.#refusedRequest(trust, message, from, to, nowMs);
    // The gateway's own certificate is a real one, and valid. So the answer has to tell its client the error.
    return outsider === undefined
      ? refusal
      : { ...refusal, answer: answerOf(failure.serviceUnavailable(refusal.reason)) };
  }

  /** Returns why a connection is refused: a certificate was not valid when it was opened. */
  #refusedConnection(trust: Trust, { from, to, sinceUs }: Connection, nowMs: number): MessageRefusal | undefined {
    const atMs = trust.isShort ? nowMs : this.#engine.epochMs + sinceUs / 1000;
    const ofServer = trust.server && this.#problemOf(trust.server, { owner: to, checker: from, atMs });
    if (ofServer !== undefined) {
      const reason = `tls: failed to verify certificate: ${ofServer}`;
      return {
        reason,
        log: { by: from.process, message: reason, fields: { certificate: trust.server, peer: to.process } },
      };
    }
    if (trust.refuses === 'requests' || trust.client === undefined) return undefined;
    const ofClient = this.#problemOf(trust.client, { owner: from, checker: to, atMs });
    if (ofClient === undefined) return undefined;
    const reason = `rejected connection: tls: failed to verify certificate: ${ofClient}`;
    return {
      reason,
      log: { by: to.process, message: reason, fields: { certificate: trust.client, peer: from.process } },
    };
  }

  /** Returns why a request is refused: the client's certificate is not valid now. */
  #refusedRequest(
    { client, refuses }: Trust,
    message: Message,
    from: ConnectionEnd,
    to: ConnectionEnd,
    nowMs: number,
  ): MessageRefusal | undefined {
    if (client === undefined || refuses === 'connections') return undefined;
    const problem = this.#problemOf(client, { owner: from, checker: to, atMs: nowMs });
    if (problem === undefined) return undefined;
    return {
      reason: problem,
      answer: unauthorized(message),
      log: {
        by: to.process,
        message: `Unable to authenticate the request: ${problem}`,
        fields: { certificate: client, peer: from.process },
      },
      ...(client === 'kubelet' && { endsSender: kubeletExit }),
    };
  }

  /** Returns Go's error for a certificate; undefined for a valid one. Without a valid authority none is. */
  #problemOf(name: CertificateName, { owner, checker, atMs }: Showing): string | undefined {
    const { machine } = checker;
    // Before its clock was set, the machine found the certificate valid.
    if (machine !== undefined && atMs < machine.clockSetMs) return undefined;
    const shownMs = machine?.clock(atMs) ?? atMs;
    const { by } = certificates[name];
    return (
      validityProblem(this.#lifetimeOf(name, owner, atMs), shownMs) ??
      (by && validityProblem(this.#lifetimeOf(by, owner, atMs), shownMs))
    );
  }

  /** Returns the lifetime of the certificate that a process used at a time. */
  #lifetimeOf(name: CertificateName, { machine, startedUs }: ConnectionEnd, atMs: number): CertificateLifetime {
    const { isAuthority, isReadOnce } = certificates[name];
    // All have the same authorities. The gateway is a part of the API server, and the administrator copies the first file.
    const isElsewhere = isAuthority || machine === undefined || machine.name === externalMachine;
    const holder = isElsewhere ? controlPlaneMachine(0) : machine.name;
    const readUs = isReadOnce ? startedUs : (atMs - this.#engine.epochMs) * 1000;
    const written = this.#engine.certificatesOf(holder).get(name) ?? [];
    const madeMs = isElsewhere ? this.#startMs : machine.madeMs;
    return written.findLast(({ writtenUs }) => writtenUs <= readUs) ?? firstLifetime(name, madeMs, this.#ends);
  }
}

/** Returns Go's error for a certificate at a time; undefined for a valid one. */
function validityProblem({ notBeforeMs, notAfterMs }: CertificateLifetime, atMs: number): string | undefined {
  if (atMs >= notBeforeMs && atMs <= notAfterMs) return undefined;
  const comparison = atMs < notBeforeMs ? `before ${secondOf(notBeforeMs)}` : `after ${secondOf(notAfterMs)}`;
  return `x509: certificate has expired or is not yet valid: current time ${secondOf(atMs)} is ${comparison}`;
}

function secondOf(ms: number): string {
  return toRfc3339(Math.floor(ms / 1000) * 1000);
}

/** Makes the answer to a request without a valid certificate, in the words of the API server or of a kubelet. */
function unauthorized({ type }: Message): NonNullable<MessageRefusal['answer']> {
  if (type === 'container.find')
    return { answer: { type: 'container.unfound', body: { code: 401, message: 'Unauthorized' } } };
  return answerOf(failure.unauthorized());
}

/** Makes the answer of an API server that refuses a request or a watch. */
function answerOf(status: Status): NonNullable<MessageRefusal['answer']> {
  return {
    answer: { type: 'request.refused', body: { status } },
    last: { type: 'object.changed', body: { type: 'ERROR', object: status } },
  };
}
