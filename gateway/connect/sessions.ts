/** Sessions with commands in containers: one stream brings their output, another takes their input. */

import type { Message } from '../../protocol/message.ts';
import type { CommandEnded, InputOpen, InputTyped, OutputWritten } from '../../protocol/messages/streaming.ts';
import {
  runCallOf,
  type SessionEnd,
  type SessionOptions,
  sessionEndOf,
} from '../../protocol/rest/connect/exec-options.ts';
import type { ClusterClient, IncomingStream, OutgoingStream } from '../cluster/cluster-client.ts';

/** Receives the output of a session, and how it ended. */
export interface SessionOutput {
  onOutput(stream: 'stdout' | 'stderr', text: string): void;
  onEnd(ending: SessionEnd): void;
}

/** An open session. */
export interface Session {
  writeInput(text: string): void;
  closeInput(): void;
  /** Ends the session. */
  close(): void;
}

/** All sessions of a gateway. */
export class Sessions {
  readonly #client: ClusterClient;
  readonly #inputs = new Map<number, InputBuffer>();
  #count = 0;

  constructor(client: ClusterClient) {
    this.#client = client;
    client.onStream('input.open', (opening, writing) => {
      const { session } = (opening as InputOpen).body;
      const input = this.#inputs.get(session);
      if (input === undefined) writing.end('closed');
      else input.connect(writing);
    });
  }

  /** Starts a session in a container. */
  begin(
    { containerId, address }: { containerId: string; address: string },
    options: SessionOptions,
    output: SessionOutput,
  ): Session {
    this.#count += 1;
    const session = this.#count;
    const { type, body } = runCallOf(containerId, session, options);
    const stream = this.#client.openStream<Message>(address, type, body);
    const input = new InputBuffer();
    if (options.stdin) this.#inputs.set(session, input);
    void handleOutput(stream, options, output).finally(() => {
      input.close();
      this.#inputs.delete(session);
    });
    return {
      writeInput: (text) => input.type(text),
      closeInput: () => input.close(),
      close: () => stream.close(),
    };
  }
}

async function handleOutput(stream: IncomingStream, options: SessionOptions, output: SessionOutput): Promise<void> {
  let ending: SessionEnd | undefined;
  for await (const message of stream) {
    if (message.type === 'command.ended') ending = (message as CommandEnded).body;
    else writeOutput(message, options, output);
  }
  output.onEnd(ending ?? sessionEndOf(options, stream.endReason));
}

function writeOutput(message: Message, { stdout, stderr }: SessionOptions, output: SessionOutput): void {
  if (message.type !== 'output.written') return;
  const { stream, text } = (message as OutputWritten).body;
  if (stream === 'stdout' ? stdout : stderr) output.onOutput(stream, text);
}

/** A buffer for input until the container reads it. */
class InputBuffer {
  #stream: OutgoingStream | undefined;
  #early = '';
  #isClosed = false;

  connect(stream: OutgoingStream): void {
    this.#stream = stream;
    if (this.#early !== '') stream.push<InputTyped>('input.typed', { text: this.#early });
    this.#early = '';
    if (this.#isClosed) stream.end('closed');
  }

  type(text: string): void {
    if (text === '' || this.#isClosed) return;
    if (this.#stream === undefined) this.#early += text;
    else this.#stream.push<InputTyped>('input.typed', { text });
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stream?.end('closed');
  }
}
