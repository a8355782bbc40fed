/** A source that talks to its run by messages: over a WebSocket, or with a worker of this tab. */

import type { PageMessage, ServerMessage } from '../snapshot/page-messages.ts';
import { runAssumptions } from './outcome/run-assumptions.ts';
import type { RunListener, RunSource } from './run-source.ts';

/** Hands messages to the page, and answers to those who asked. */
export abstract class MessageSource implements RunSource {
  abstract readonly name: string;
  protected readonly listener: RunListener;
  readonly #answers = new Map<number, (answer: unknown) => void>();
  #requests = 0;

  constructor(listener: RunListener) {
    this.listener = listener;
  }

  loadChunk(number: number): void {
    this.send({ do: 'chunk', number });
  }

  selectActor(address: string, atMs: number): void {
    this.send({ do: 'actor', address, atMs });
  }

  request(request: unknown): Promise<unknown> {
    const id = ++this.#requests;
    return new Promise((resolve) => {
      this.#answers.set(id, resolve);
      this.send({ do: 'request', id, request });
    });
  }

  protected abstract send(message: PageMessage): void;

  protected handle(message: ServerMessage): void {
    const to = this.listener;
    switch (message.is) {
      case 'hello':
        to.hello(message.run, message.track, message.chunks, message.isReadOnly, message.faults);
        if (message.isComplete) to.end();
        break;
      case 'chunk':
        to.chunk(message.number, message.changes);
        break;
      case 'changes':
        to.changes(message.changes, message.begins);
        break;
      case 'clock':
        to.clock(message.clock);
        break;
      case 'end':
        to.end();
        break;
      case 'assumptions':
        runAssumptions.value = message.assumptions;
        break;
      case 'actor':
        to.actor(message);
        break;
      case 'answer':
        this.#answers.get(message.id)?.(message.answer);
        this.#answers.delete(message.id);
    }
  }
}
