/** The requests of tokens and hosts to a served NATS. Each is checked, since it becomes a part of the configuration. */

import { type Msg, type NatsConnection, nkeys } from 'nats';
import { isInbox } from '../../engine/nats/inboxes.ts';
import { tryParseJson } from '../../protocol/json-object.ts';
import { dns1123Subdomain } from '../../protocol/kubernetes/names.ts';
import { unescapeToken } from '../../protocol/subjects.ts';
import { HostsError } from '../nats/hosts-error.ts';
import { inboxOf } from '../nats/permissions.ts';
import type { AdmissionRequest, NodeNames } from './admissions.ts';
import type { JoinRefusal } from './join-server.ts';
import { formatServerAddress, parseServerAddress } from './join-token.ts';
import type { Enrolment } from './member-servers.ts';
import { type JoinRequestKind, requestSubject } from './server-config.ts';

/** Answers one kind of request. The subject names the sender, and only its own inbox gets the answer. */
export async function serveRequests(
  connection: NatsConnection,
  kind: JoinRequestKind,
  answer: (sender: string, request: unknown) => Promise<object>,
  report: (error: unknown) => void,
): Promise<void> {
  const refuse = (error: Error) => {
    if (!(error instanceof HostsError)) report(error);
    return toRefusal(error);
  };
  const handle = async (message: Msg) => {
    const sender = unescapeToken(message.subject.split('.').at(-1) ?? '');
    if (!isInbox(message.reply) || !message.reply.startsWith(`${inboxOf(sender)}.`)) return;
    const request = tryParseJson(message.string());
    if (request !== undefined) message.respond(JSON.stringify(await answer(sender, request).catch(refuse)));
  };
  connection.subscribe(requestSubject(kind, undefined), {
    callback: (error, message) => void (error ?? handle(message).catch(report)),
  });
  await connection.flush();
}

/** Returns what a machine asks for with a token, without the keys that are invalid or `reserved`. */
export function parseAdmission(request: unknown, reserved: readonly string[]): AdmissionRequest {
  const { name, isNameChosen, keys, parent } = Object(request) as Record<string, unknown>;
  const usable = Object.entries(Object(keys)).filter(([, key]) => isUserKey(key) && !reserved.includes(key));
  return {
    name: String(name),
    isNameChosen: isNameChosen === true,
    keys: Object.fromEntries(usable),
    ...(typeof parent === 'string' && { parent }),
  };
}

/** Returns the nodes that a host asks for. @throws HostsError */
export function parseNodeNames(request: unknown): NodeNames[] {
  const refusal = new HostsError('bad-ask', 'the request', 'has no valid names of nodes', 'choose another --prefix');
  if (!Array.isArray(request) || request.length > 1_000) throw refusal;
  return request.map((range) => {
    const { prefix, first, count } = Object(range) as NodeNames;
    const isCounted = [first, count].every((number) => Number.isInteger(number) && number >= 1 && number < 1e6);
    if (typeof prefix !== 'string' || /\d$/.test(prefix) || !isCounted) throw refusal;
    if (dns1123Subdomain(`${prefix}${first + count}`).length > 0) throw refusal;
    return { prefix, first, count };
  });
}

/** Returns the server that a host wants to run. @throws HostsError */
export function parseEnrolment(host: string, request: unknown): Enrolment {
  const { server, operator } = Object(request);
  const { peers, streams } = Object(server?.keys);
  const { cluster, labs } = Object(operator);
  const address = parseServerAddress(String(server?.address));
  const route = parseServerAddress(String(server?.route));
  const pin = String(server?.pin);
  if (!address || !route || !/^[\da-f]{64}$/.test(pin) || ![peers, streams, cluster, labs].every(isUserKey))
    throw new HostsError('bad-ask', 'the request', 'describes no valid server', 'use the same version of Troupe');
  return {
    server: {
      host,
      address: formatServerAddress(address),
      route: formatServerAddress(route),
      pin,
      keys: { peers, streams },
    },
    operator: { cluster, labs },
  };
}

function isUserKey(key: unknown): key is string {
  try {
    return typeof key === 'string' && /^U[A-Z2-7]{55}$/.test(key) && nkeys.fromPublic(key).getPublicKey() === key;
  } catch {
    return false;
  }
}

function toRefusal(error: Error): JoinRefusal {
  if (!(error instanceof HostsError))
    return {
      refusal: { code: 'nats', subject: 'the control host', what: `failed: ${error.message}`, fix: 'repair it' },
    };
  const { code, subject, what, fix } = error;
  return { refusal: { code, subject, what, fix } };
}
