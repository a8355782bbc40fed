/** Finds writes of a status that have no effect: the API server accepts most of them, and drops the status. */

import { type ClientWrite, describeWrite } from '../../faults/client-write.ts';
import { type CustomResourceDefinition, crdResource } from '../../protocol/kubernetes/custom-resources/definition.ts';
import type { Message } from '../../protocol/message.ts';
import type { RequestSucceeded } from '../../protocol/messages/api.ts';
import type { StoredObjects } from '../../story/invariants/cluster/stored-objects.ts';

/** What of a write says something about its status. */
interface StatusWrite {
  readonly object?: object;
  readonly patch?: unknown;
}

type JsonPatch = readonly { readonly op?: string; readonly path?: string; readonly value?: unknown }[];

/** Follows the writes of one controller. */
export class LostStatuses {
  /** What was lost, by the resource. */
  readonly #lost = new Map<string, string>();
  /** The resources whose status was written in another way. */
  readonly #written = new Set<string>();
  readonly #objects: StoredObjects;

  /** `objects` has the definitions of custom kinds. */
  constructor(objects: StoredObjects) {
    this.#objects = objects;
  }

  /** Notes a write with its reply. `body` is that of its message to the API server. */
  note(write: ClientWrite, body: object, reply: Message): void {
    const { verb, resource, subresource } = write;
    if ((verb !== 'update' && verb !== 'patch') || (subresource !== '' && subresource !== 'status')) return;
    const lost =
      subresource === 'status' && this.#hasNoSubresource(resource)
        ? `${resource} has no status subresource: add "subresources: { status: {} }" to its definition`
        : lostPart(write, statusOf(body as StatusWrite), reply);
    if (lost !== undefined) this.#lost.set(resource, `${describeWrite(write)} has no effect: ${lost}`);
    else if (subresource === 'status' && reply.type === 'request.succeeded') this.#written.add(resource);
  }

  /** Returns whether a kind is custom and has none. Then the API server says that the object is not found. */
  #hasNoSubresource(resource: string): boolean {
    const definition = this.#objects.of<CustomResourceDefinition>(crdResource).get(resource);
    return definition?.spec.versions.every(({ subresources }) => subresources?.status === undefined) === true;
  }

  /** Returns a line for each kind whose status the controller never writes with success. */
  describe(): string[] {
    return [...this.#lost].flatMap(([resource, text]) => (this.#written.has(resource) ? [] : [text]));
  }
}

/** Returns why the status of a write is lost; undefined where it is not, or where there is none. */
function lostPart({ subresource, resource }: ClientWrite, sent: unknown, reply: Message): string | undefined {
  if (reply.type !== 'request.succeeded') return undefined;
  const { status } = (reply as RequestSucceeded).body.object as { readonly status?: unknown };
  const field = missingField(sent, status, 'status');
  if (field === undefined) return undefined;
  if (subresource === 'status') return `the schema of ${resource} does not have ${field}, so it is dropped`;
  return `${field} is dropped: the status of ${resource} is written with the subresource "status"`;
}

/** Returns the status that a write sends. */
function statusOf({ object, patch }: StatusWrite): unknown {
  if (!Array.isArray(patch)) return ((patch ?? object) as { readonly status?: unknown } | undefined)?.status;
  const set = (patch as JsonPatch).find(
    ({ op, path = '' }) => op !== 'remove' && op !== 'test' && /^\/status(?:\/|$)/.test(path),
  );
  const [, , ...names] = set?.path?.split('/') ?? [];
  return names.reduceRight((value: unknown, name) => ({ [name]: value }), set?.value);
}

/** Returns the first field that was sent and is not there. Go sends empty values of fields that nobody has set. */
function missingField(sent: unknown, present: unknown, path: string): string | undefined {
  if (sent === undefined || sent === null || sent === '' || sent === 0 || sent === false) return undefined;
  if (Array.isArray(sent)) return sent.length > 0 && present === undefined ? path : undefined;
  if (typeof sent !== 'object') return present === undefined ? path : undefined;
  for (const [name, value] of Object.entries(sent)) {
    const field = missingField(
      value,
      (present as Readonly<Record<string, unknown>> | undefined)?.[name],
      `${path}.${name}`,
    );
    if (field !== undefined) return field;
  }
  return undefined;
}
