/** Long streams of bytes that another process fetches, a request for each piece. */

import { randomInt } from 'node:crypto';
import { takeTurns } from '../join/turn-queue.ts';
import { HostsError } from '../nats/hosts-error.ts';

/** A stream that is neither read nor kept for this many ms is given up. */
export const streamKeptMs = 60_000;

interface OpenStream {
  readonly pieces: Iterator<Uint8Array> | AsyncIterator<Uint8Array>;
  readonly inTurn: ReturnType<typeof takeTurns>;
  readonly expiry: NodeJS.Timeout;
  /** The piece that was made last, and its offset in the stream. */
  piece: Uint8Array;
  pieceAt: number;
}

/** The streams of one process. */
export class OpenStreams {
  readonly #streams = new Map<number, OpenStream>();

  /** Returns the number of a new stream. One of an earlier process has another. */
  open(pieces: OpenStream['pieces']): number {
    const id = randomInt(2 ** 47);
    const giveUp = () => {
      this.#streams.delete(id);
      void pieces.return?.();
    };
    const expiry = setTimeout(giveUp, streamKeptMs).unref();
    this.#streams.set(id, { pieces, inTurn: takeTurns(), expiry, piece: new Uint8Array(), pieceAt: 0 });
    return id;
  }

  /** Keeps a stream for a reader that is busy with another one. @throws HostsError */
  keep(id: number): OpenStream {
    const stream = this.#streams.get(id);
    if (stream === undefined) throw interruptedError();
    stream.expiry.refresh();
    return stream;
  }

  /** Returns bytes from an offset; none at the end. The last request can be repeated. @throws HostsError */
  read(id: number, at: number, bytesMax: number): Promise<Uint8Array> {
    const stream = this.keep(id);
    return stream.inTurn(async () => {
      if (!(at >= stream.pieceAt && at <= stream.pieceAt + stream.piece.length)) throw interruptedError();
      while (at === stream.pieceAt + stream.piece.length) {
        // A source that has failed is done, too, and must not look whole.
        const next = await Promise.resolve()
          .then(() => stream.pieces.next())
          .catch((error) => {
            this.#streams.delete(id);
            throw error;
          });
        if (!this.#streams.has(id)) throw interruptedError();
        if (next.done) break;
        stream.pieceAt = at;
        stream.piece = next.value;
      }
      return stream.piece.subarray(at - stream.pieceAt, at - stream.pieceAt + bytesMax);
    });
  }
}

function interruptedError(): HostsError {
  return new HostsError('bad-ask', 'the backup', 'was interrupted for too long, or its host restarted', 'try again');
}
