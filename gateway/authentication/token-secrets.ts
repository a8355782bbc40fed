/**
 * Tokens for Secrets of type `kubernetes.io/service-account-token`, as
 * kube-controller-manager's `serviceaccount-token-controller` makes them.
 */

import type { Message } from '../../protocol/message.ts';
import type {
  ObjectChanged,
  ObjectDelete,
  ObjectGet,
  ObjectList,
  ObjectPatch,
  RequestRefused,
  RequestSucceeded,
} from '../../protocol/messages/api.ts';
import type { KubernetesObject, Secret } from '../../protocol/objects.ts';
import { secretClaimsOf } from '../../protocol/rest/authentication/account-claims.ts';
import type { ClusterClient } from '../cluster/cluster-client.ts';
import { Reflector } from '../cluster/reflector.ts';
import type { TokenKey } from './token-key.ts';

const fieldSelector = 'type=kubernetes.io/service-account-token';
const nameKey = 'kubernetes.io/service-account.name';
const uidKey = 'kubernetes.io/service-account.uid';

/** Options of `TokenSecrets`. */
export interface TokenSecretsOptions {
  readonly client: Pick<ClusterClient, 'openStream' | 'request'>;
  /** The address of the API servers. */
  readonly apiserver: string;
  readonly key: TokenKey;
  /**
   * The certificate of the cluster's authority in PEM.
   * It goes into the Secret, so that clients can verify the API server.
   */
  readonly authority: string;
}

/** Adds tokens to such Secrets from `start` to `stop`, and deletes Secrets whose account is gone. */
export class TokenSecrets {
  readonly #options: TokenSecretsOptions;
  readonly #reflectors: readonly Reflector[];

  constructor(options: TokenSecretsOptions) {
    this.#options = options;
    const { client, apiserver } = options;
    this.#reflectors = [
      new Reflector({
        client: client,
        apiserver,
        resource: 'secrets',
        fieldSelector,
        handleEvent: (event) => this.#handleSecret(event),
      }),
      new Reflector({
        client: client,
        apiserver,
        resource: 'serviceaccounts',
        handleEvent: (event) => this.#handleAccount(event),
      }),
    ];
  }

  /** Starts with the Secrets that exist. */
  start(): void {
    for (const following of this.#reflectors) following.start();
  }

  /** Stops; existing Secrets stay as they are. */
  stop(): void {
    for (const following of this.#reflectors) following.stop();
  }

  async #handleSecret({ type, object }: ObjectChanged['body']): Promise<void> {
    if (type !== 'DELETED') await this.#reconcile(object as Secret);
  }

  async #handleAccount({ type, object }: ObjectChanged['body']): Promise<void> {
    if (type !== 'DELETED') return;
    const { namespace = '', name } = object.metadata;
    const reply = await this.#request<ObjectList>('object.list', { resource: 'secrets', namespace, fieldSelector });
    const { items = [] } = (reply ?? {}) as { items?: readonly Secret[] };
    for (const secret of items) if (secret.metadata.annotations?.[nameKey] === name) await this.#reconcile(secret);
  }

  async #reconcile(secret: Secret): Promise<void> {
    const { namespace = '', name = '', annotations = {}, deletionTimestamp, uid } = secret.metadata;
    const account = annotations[nameKey] ?? '';
    if (deletionTimestamp !== undefined || account === '') return;
    const target = { resource: 'serviceaccounts', namespace, name: account };
    const reply = await this.#options.client.request<ObjectGet>(this.#options.apiserver, 'object.get', target);
    const found = objectIn(reply);
    // Without a reply, nobody knows whether the account exists.
    if (found === undefined && !isNotFound(reply)) return;
    if (found === undefined || (annotations[uidKey] ?? found.metadata.uid) !== found.metadata.uid) {
      const options = uid === undefined ? {} : { preconditions: { uid } };
      await this.#request<ObjectDelete>('object.delete', { resource: 'secrets', namespace, name, options });
      return;
    }
    const patch = await this.#patchFor(secret, { name: account, uid: found.metadata.uid ?? '' });
    if (patch === undefined) return;
    await this.#request<ObjectPatch>('object.patch', {
      resource: 'secrets',
      namespace,
      name,
      patchType: 'merge',
      patch,
    });
  }

  async #patchFor(secret: Secret, account: { name: string; uid: string }): Promise<object | undefined> {
    const { namespace = '', name = '', annotations = {} } = secret.metadata;
    const { data = {} } = secret;
    const authority = encoded(this.#options.authority);
    const isWhole = data.token && data.namespace && data['ca.crt'] === authority && annotations[uidKey] === account.uid;
    if (isWhole) return undefined;
    const token = data.token || encoded(await this.#options.key.sign(secretClaimsOf(namespace, account, name)));
    return {
      metadata: { annotations: { [uidKey]: account.uid } },
      data: { 'ca.crt': authority, namespace: data.namespace || encoded(namespace), token },
    };
  }

  async #request<M extends Message>(type: M['type'], body: M['body']): Promise<KubernetesObject | undefined> {
    return objectIn(await this.#options.client.request<M>(this.#options.apiserver, type, body));
  }
}

function objectIn(reply: Message): KubernetesObject | undefined {
  return reply.type === 'request.succeeded' ? (reply as RequestSucceeded).body.object : undefined;
}

function isNotFound(reply: Message): boolean {
  return reply.type === 'request.refused' && (reply as RequestRefused).body.status.code === 404;
}

function encoded(text: string): string {
  return Buffer.from(text).toString('base64');
}
