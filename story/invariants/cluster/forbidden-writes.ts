/**
 * Tracks what controllers cannot write because a rule of the user forbids it: a webhook, a policy, a quota. In a real
 * cluster the work of these controllers stays undone too, so no invariant may blame them.
 */

import { controllerOf } from '../../../protocol/kubernetes/meta.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ObjectCreate, ObjectReplace, RequestRefused } from '../../../protocol/messages/api.ts';
import type { KubernetesObject, Status } from '../../../protocol/objects.ts';
import { OpenRequests } from './open-requests.ts';

/** A write that has no reply yet. */
interface ControllerWrite {
  /** The uid of the object that it is done for. */
  readonly uid: string;
  readonly verb: string;
  readonly resource: string;
}

type MessageHandler = (message: Message, receiver: string) => void;

/** Follows the writes of a run, by the objects that they are done for. */
export class ForbiddenWrites {
  private readonly open = new OpenRequests<ControllerWrite>();
  /** What is forbidden for an object, by its uid. */
  private readonly forbidden = new Map<string, Set<string>>();

  /** The handlers of delivered messages, by type. */
  readonly delivered: Readonly<Record<string, MessageHandler>> = {
    'object.create': (message) => this.#handleWrite(message as ObjectCreate),
    'object.replace': (message) => this.#handleWrite(message as ObjectReplace),
    'request.refused': (message, receiver) => this.#handleReply(message, receiver),
    'request.succeeded': (message, receiver) => this.#handleReply(message, receiver),
    'request.expired': (message, receiver) => this.#handleReply(message, receiver),
  };

  /**
   * Returns whether a rule forbids what must be written for an object: the object itself, or one that it controls, such
   * as a pod of a ReplicaSet or an EndpointSlice of a Service.
   */
  isHindered(uid: string | undefined): boolean {
    return uid !== undefined && (this.forbidden.get(uid)?.size ?? 0) > 0;
  }

  #handleWrite(message: ObjectCreate | ObjectReplace): void {
    const { resource, object } = message.body;
    // A client may send anything.
    if ((object as Partial<KubernetesObject> | undefined)?.metadata === undefined) return;
    const uid = controllerOf(object)?.uid ?? object.metadata.uid;
    if (uid !== undefined) this.open.add(message, { uid, verb: message.type, resource });
  }

  #handleReply({ type, request, body }: Message, receiver: string): void {
    const write = this.open.take(receiver, request);
    if (write === undefined || (type === 'request.succeeded' && this.forbidden.size === 0)) return;
    const { uid, verb, resource } = write;
    const what = `${verb} ${resource}`;
    if (type === 'request.succeeded') this.forbidden.get(uid)?.delete(what);
    else if (type === 'request.refused' && isRuleOfUser((body as RequestRefused['body']).status))
      this.forbidden.set(uid, (this.forbidden.get(uid) ?? new Set()).add(what));
  }
}

/** Returns whether a refusal comes from a rule of the user. A controller lacks only permissions that were taken away. */
function isRuleOfUser({ reason, message = '' }: Status): boolean {
  if (message.includes('webhook') || message.includes('AdmissionPolicy')) return true;
  return reason === 'Forbidden';
}
