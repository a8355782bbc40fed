/** Long streams of bytes that another host fetches, a request for each piece. */

import { randomInt } from 'node:crypto';
import { HostsError } from '../nats/hosts-error.ts';

/** A stream that is neither read nor kept for this many ms is given up. */
export const streamKeptMs = 60_000;

interface OpenStream {
  readonly pieces: Iterator<Uint8Array>;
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
      pieces.return?.();
    };
    const expiry = setTimeout(giveUp, streamKeptMs).unref();
    this.#streams.set(id, { pieces, expiry, piece: new Uint8Array(), pieceAt: 0 });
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
  read(id: number, at: number, bytesMax: number): Uint8Array {
    const stream = this.keep(id);
    if (!(at >= stream.pieceAt && at <= stream.pieceAt + stream.piece.length)) throw interruptedError();
    // A source that has thrown is done, and must not look whole to a request that is repeated.
    this.#streams.delete(id);
    while (at === stream.pieceAt + stream.piece.length) {
      const next = stream.pieces.next();
      if (next.done) break;
      stream.pieceAt = at;
      stream.piece = next.value;
    }
    this.#streams.set(id, stream);
    return stream.piece.subarray(at - stream.pieceAt, at - stream.pieceAt + bytesMax);
  }
}

function interruptedError(): HostsError {
  return new HostsError('bad-ask', 'the backup', 'was interrupted for too long, or its host restarted', 'try again');
}
