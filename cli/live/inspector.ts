/** Sends the inspection events of a run to a WebSocket server, as `createWebSocketInspector` of Stately does. */

import { once } from 'node:events';
import { WebSocket } from 'ws';
import type { Recorder } from '../../engine/core/recorder.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { type InspectionSink, inspectionRecorder } from '../../replay/export/inspection-recorder.ts';
import { subjectPatterns } from '../shared/subject-patterns.ts';
import type { InspectOptions } from './inspect-options.ts';

/** How long the server may take to accept the connection. */
const connectTimeoutMs = 10_000;
/** A run does not wait for the server. With this many bytes unsent, it stops sending. */
const backlogBytesMax = 128 * 2 ** 20;

/** The code of a WebSocket that ended without the closing handshake (RFC 6455). */
const abnormalClosure = 1006;

/** A connection to an inspector. Nothing that happens to it affects the run. */
export class Inspector implements InspectionSink {
  isOpen = true;
  readonly #socket: WebSocket;
  readonly #options: InspectOptions;
  readonly #warn: (line: string) => void;
  readonly #closed: Promise<void>;
  #sent = 0;

  /** @throws InputError if no server accepts the connection */
  static async connect(options: InspectOptions, warn: (line: string) => void): Promise<Inspector> {
    const socket = new WebSocket(options.url, { handshakeTimeout: connectTimeoutMs, perMessageDeflate: false });
    await once(socket, 'open').catch(({ message, code }: NodeJS.ErrnoException) => {
      const fix = 'start the server first, for example with createInspectorServer() of @statelyai/inspect/server';
      throw new InputError([
        { file: '--inspect', what: `cannot connect to ${new URL(options.url).host}: ${message || code}`, fix },
      ]);
    });
    return new Inspector(socket, options, warn);
  }

  private constructor(socket: WebSocket, options: InspectOptions, warn: (line: string) => void) {
    this.#socket = socket;
    this.#options = options;
    this.#warn = warn;
    // An error is always followed by `close`.
    socket.on('error', () => {});
    this.#closed = new Promise((resolve) => {
      socket.on('close', (code) => {
        if (this.isOpen || code === abnormalClosure)
          warn('the connection to the inspector was lost; later events were not sent');
        this.isOpen = false;
        resolve();
      });
    });
  }

  /** Returns the recorder for the run of a cluster. */
  recorderFor(cluster: string): Recorder {
    return inspectionRecorder(
      this.#options.subjects.flatMap((subject) => subjectPatterns(cluster, subject)),
      this,
    );
  }

  send(json: string): void {
    if (!this.isOpen) return;
    this.#socket.send(json);
    this.#sent++;
    if (this.#socket.bufferedAmount < backlogBytesMax) return;
    this.isOpen = false;
    this.#warn(
      `the inspector cannot keep up, so it gets only the first ${this.#sent} events; select fewer actors with --inspect-subject`,
    );
  }

  /** Sends the remaining events and closes the connection. `ws` gives up on a silent server after 30 s. */
  async close(): Promise<void> {
    const { subjects } = this.#options;
    if (this.isOpen && this.#sent === 0 && subjects.length > 0)
      this.#warn(
        `no actor matched --inspect-subject ${subjects.join(', ')}; see docs/concepts/actors.md for addresses`,
      );
    this.isOpen = false;
    this.#socket.close(1000);
    await this.#closed;
  }
}
