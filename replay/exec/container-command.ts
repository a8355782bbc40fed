/**
 * A command in a container of a run in virtual time. It has the streams of `kubectl exec`, but its client is on the
 * container's own node, so it works also while the API server or the network is down.
 */

import type { Engine } from '../../engine/engine.ts';
import type { ExternalActor } from '../../engine/external-actor.ts';
import type { Message } from '../../protocol/message.ts';
import type { CommandEnded, InputOpen, InputTyped, OutputWritten } from '../../protocol/messages/streaming.ts';
import { runCallOf, type SessionEnd, type SessionOptions } from '../../protocol/rest/connect/exec-options.ts';
import { clientAddress, clusterOf } from '../../protocol/subjects.ts';
import type { RunningContainer } from './recorded-moment.ts';

export class ContainerCommand {
  /** Without an exit code, the container has ended first. */
  end: SessionEnd | undefined;
  readonly #client: ExternalActor;
  readonly #onOutput: (output: OutputWritten['body']) => void;
  /** The container's stream for the input, and what waits for that; undefined is its end. */
  #input: InputOpen | undefined;
  readonly #typed: (string | undefined)[] = [];

  /** Starts it. It runs as far as its caller runs the engine. */
  constructor(
    engine: Engine,
    { address, machine, input }: RunningContainer,
    options: SessionOptions,
    onOutput: (output: OutputWritten['body']) => void,
  ) {
    this.#onOutput = onOutput;
    const own = clientAddress(clusterOf(address), 'trace-exec');
    this.#client = engine.addExternalActor(own, (message) => this.#handle(message), { machine });
    this.#client.keepsReceived = false;
    const { type, body } = runCallOf(input.containerId, 1, options);
    this.#client.open<Message>(address, type, body);
  }

  /** Writes to its standard input. The text is that of `byte-text.ts`. */
  type(text: string): void {
    this.#typed.push(text);
    this.#passInput();
  }

  endInput(): void {
    this.#typed.push(undefined);
    this.#passInput();
  }

  #passInput(): void {
    if (this.#input === undefined || this.end !== undefined) return;
    for (const text of this.#typed.splice(0)) {
      if (text === undefined) this.#client.end(this.#input, 'closed');
      else if (text !== '') this.#client.push<InputTyped>(this.#input, 'input.typed', { text });
    }
  }

  #handle(message: Message): void {
    if (message.type === 'input.open') {
      this.#input = message as InputOpen;
      this.#passInput();
    } else if (message.type === 'output.written') this.#onOutput((message as OutputWritten).body);
    else if (message.type === 'command.ended') this.end = (message as CommandEnded).body;
    else if (message.type === 'stream.broken') this.end ??= {};
  }
}
