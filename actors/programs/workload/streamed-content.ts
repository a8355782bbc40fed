/** Responses of the real process behind a container whose content is a stream: it passes through the container. */

import type { StreamKey } from '../../../protocol/actor.ts';
import type { ContentRead, ContentReceived } from '../../../protocol/messages/egress.ts';
import type { StreamBroken } from '../../../protocol/messages/system.ts';
import { type BuiltInProcess, defineBuiltIn } from '../built-in-program.ts';
import { egressOf, returnResponse } from './forward.ts';

/** A response that a client reads, and the stream that brings it. */
interface StreamedContent {
  readonly reader: StreamKey;
  readonly source: number;
}

type StreamingProcess = BuiltInProcess<StreamedContent[], undefined>;

/** The program behind `workload.forward`: it passes the responses of the real process back to the clients. */
export const forwarder = defineBuiltIn<StreamedContent[]>({
  name: 'forward',
  initialState: () => [],
  afterExit: endAllContent,
  on: {
    'server.responded': returnResponse,
    'server.failed': returnResponse,
    'request.expired': returnResponse,
    'content.read': readContent,
    'content.received': passContent,
    'stream.broken': endContent,
    'stream.closed': closeContent,
  },
});

/** Opens the stream for a client of the container. */
function readContent(process: StreamingProcess, event: ContentRead): void {
  const reader: StreamKey = { from: event.from, stream: event.stream };
  const source = process.actor.openStream<ContentRead>(egressOf(process), 'content.read', event.body, { reader });
  process.state.push({ reader, source });
}

/** Passes a part on. */
function passContent(process: StreamingProcess, { note, body }: ContentReceived): void {
  const { reader } = note as { reader?: StreamKey };
  if (reader !== undefined) process.actor.sendToStream<ContentReceived>(reader, 'content.received', body);
}

/** Handles the end of the content. */
function endContent(process: StreamingProcess, { note, body }: StreamBroken): void {
  const { reader } = (note ?? {}) as { reader?: StreamKey };
  if (reader === undefined) return;
  remove(process, reader);
  process.actor.endStream(reader, body.reason);
}

/** Stops reading for a client that has gone. */
function closeContent(process: StreamingProcess, reader: StreamKey): void {
  const source = remove(process, reader);
  if (source !== undefined) process.actor.closeStream(source);
}

/** Ends all streams when the container has ended. */
function endAllContent(process: StreamingProcess): void {
  for (const { reader, source } of process.state) {
    process.actor.closeStream(source);
    process.actor.endStream(reader, 'closed');
  }
}

/** Returns the number of the stream that the container read for the client, if there was one. */
function remove(process: StreamingProcess, { from, stream }: StreamKey): number | undefined {
  const found = process.state.find(({ reader }) => reader.from === from && reader.stream === stream);
  if (found !== undefined) process.state = process.state.filter((one) => one !== found);
  return found?.source;
}
