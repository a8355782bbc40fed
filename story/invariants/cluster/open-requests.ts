/** Remembers something about each request until its reply arrives. */

import type { Message } from '../../../protocol/message.ts';

/** Notes on requests, by client and number. Most replies belong to none, and are dismissed quickly. */
export class OpenRequests<Note> {
  private readonly byClient = new Map<string, Map<number, Note>>();

  add({ from, request }: Pick<Message, 'from' | 'request'>, note: Note): void {
    const notes = this.byClient.get(from);
    if (notes === undefined) this.byClient.set(from, new Map([[request, note]]));
    else notes.set(request, note);
  }

  /** Removes and returns the note on the request that a reply belongs to; undefined where there is none. */
  take(client: string, request: number): Note | undefined {
    const notes = this.byClient.get(client);
    const note = notes?.get(request);
    if (note !== undefined) notes?.delete(request);
    return note;
  }
}
