/** An external actor of a story, such as its kubectl, that lives on a host and is played by the runner. */

import type { ExternalActor, ExternalActorHandler } from '../../../engine/external-actor.ts';
import type { RequestOptions } from '../../../protocol/actor.ts';
import type { Message } from '../../../protocol/message.ts';
import type { HostFeed } from './host-feed.ts';

/** The part of an external actor that stories use. */
export class RemoteActor implements Pick<ExternalActor, 'address' | 'received' | 'takeReceived' | 'request' | 'send'> {
  readonly address: string;
  received: Message[] = [];
  keepsReceived = true;
  handler: ExternalActorHandler | undefined;
  readonly #feed: HostFeed;
  readonly #host: string;
  readonly #onRequest: () => void;

  constructor(feed: HostFeed, host: string, address: string, onRequest: () => void) {
    this.address = address;
    this.#feed = feed;
    this.#host = host;
    this.#onRequest = onRequest;
    feed.call(host, 'addExternalActor', address);
  }

  takeReceived(): Message[] {
    return this.received.splice(0);
  }

  request<M extends Message>(to: string, type: M['type'], body: M['body'], options?: RequestOptions<unknown>): number {
    this.#onRequest();
    return this.#feed.call(this.#host, 'request', this.address, to, type, body, options)[0] ?? 0;
  }

  send<M extends Message>(to: string, type: M['type'], body: M['body']): void {
    this.#feed.call(this.#host, 'send', this.address, to, type, body);
  }

  /** Handles a message that has arrived on the host. */
  receive(message: Message): void {
    if (this.keepsReceived) this.received.push(message);
    this.handler?.(message, this as unknown as ExternalActor);
  }
}
