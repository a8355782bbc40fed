/** Responses of real servers that the cluster reads as streams: watches, logs that are followed, downloads. */

import type { IncomingMessage } from 'node:http';
import type { ExternalActor } from '../../engine/external-actor.ts';
import type { StreamKey } from '../../protocol/actor.ts';
import type { ContentRead, ContentReceived } from '../../protocol/messages/egress.ts';
import { contentOf } from '../http/content.ts';

/** Real time in ms until a response is dropped that nobody reads. Its client may have gone. */
const unreadMs = 30_000;

/** The responses whose content is still to come. */
export class OpenResponses {
  readonly #unread = new Map<number, IncomingMessage>();
  readonly #read = new Map<string, IncomingMessage>();
  #count = 0;

  /** Keeps a response until it is read. Returns its number. */
  add(response: IncomingMessage): number {
    this.#count += 1;
    const stream = this.#count;
    this.#unread.set(stream, response);
    const timer = setTimeout(() => response.destroy(), unreadMs).unref();
    // An error only ends the response, which is seen when it closes.
    response.on('error', () => {});
    response.once('resume', () => clearTimeout(timer));
    response.once('close', () => {
      clearTimeout(timer);
      this.#unread.delete(stream);
    });
    return stream;
  }

  /** Sends the content of a response to its reader, as it arrives. */
  read(egress: ExternalActor, opening: ContentRead): void {
    const { stream } = opening.body;
    const response = this.#unread.get(stream);
    this.#unread.delete(stream);
    if (response === undefined) {
      egress.end(opening, 'gone');
      return;
    }
    const key = keyOf(opening);
    this.#read.set(key, response);
    response.on('data', (part: Buffer) => egress.push<ContentReceived>(opening, 'content.received', contentOf(part)));
    response.once('close', () => {
      if (this.#read.delete(key)) egress.end(opening, response.complete ? 'ended' : 'broken');
    });
  }

  /** Ends a response whose reader has gone. */
  close(reader: StreamKey): void {
    const key = keyOf(reader);
    const response = this.#read.get(key);
    this.#read.delete(key);
    response?.destroy();
  }
}

export function keyOf({ from, stream }: StreamKey): string {
  return `${from}#${stream}`;
}
