/**
 * A long answer on the control socket: items that are sent no faster than the client reads them. An item is a line of
 * JSON, or a line with a number and then as many bytes. The line `null` ends it, so that a client can tell a whole one.
 */

import { createConnection, type Socket } from 'node:net';

/** Returns whether an answer is such a stream. */
export function isItemStream(answer: unknown): answer is AsyncIterable<object> {
  return Symbol.asyncIterator in Object(answer);
}

/** Sends items until they end, or the client has gone. @throws what the items throw */
export async function writeItems(socket: Socket, items: AsyncIterable<object>): Promise<void> {
  for await (const item of items) {
    if (item instanceof Uint8Array) socket.write(`${item.length}\n`);
    await new Promise((resolve) =>
      socket.write(item instanceof Uint8Array ? item : `${JSON.stringify(item)}\n`, resolve),
    );
    if (socket.destroyed) return;
  }
  socket.write('null\n');
}

/**
 * Sends a request, and returns the items of its answer; bytes may come in other pieces than they were sent in. If the
 * process ends or stays silent before their end, the last item is undefined.
 */
export async function* requestItems(path: string, request: object, timeoutMs: number): AsyncGenerator<unknown> {
  const socket = createConnection(path).on('error', () => {});
  const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  const nextChunk = async (): Promise<Buffer | undefined> => {
    const timer = setTimeout(() => socket.destroy(), timeoutMs);
    const next = await chunks.next().catch(() => undefined);
    clearTimeout(timer);
    return next?.value;
  };
  socket.write(`${JSON.stringify(request)}\n`);
  try {
    let rest: Buffer = Buffer.alloc(0);
    let bytesLeft = 0;
    for (;;) {
      const end = bytesLeft > 0 ? Math.min(bytesLeft, rest.length) : rest.indexOf('\n') + 1;
      const taken = rest.subarray(0, end);
      rest = rest.subarray(end);
      if (end === 0) {
        const chunk = await nextChunk();
        if (chunk === undefined) return yield undefined;
        rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
      } else if (bytesLeft > 0) {
        bytesLeft -= end;
        yield taken;
      } else {
        const item = JSON.parse(taken.toString());
        if (item === null) return;
        if (typeof item === 'number') bytesLeft = item;
        else yield item;
      }
    }
  } finally {
    socket.destroy();
  }
}
