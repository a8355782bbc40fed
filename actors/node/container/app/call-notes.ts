/** The notes of a container on its calls: which request each is made for, and which have failed. */

import type { CommandAnswer } from '../../../../protocol/messages/container.ts';
import { noteRequest, requestKey } from '../../../../protocol/trace/request-notes.ts';
import { failedTryOf, tryNoteOf } from '../../../network/http/try-notes.ts';
import type { AppContainerSelf, OutgoingCall } from './state.ts';

/** The program of the look-ups that the kernel makes for sockets. */
export const socketLookup = 'socket';

/** Notes where a call is that is made for a request. */
export function noteCall(self: AppContainerSelf, call: OutgoingCall): void {
  const serves = servedBy(call);
  if (serves !== undefined) noteRequest(self, 'call sent', tryNoteOf(call, call.target.host, serves));
}

/** Notes a try that has failed. A look-up is no request, unless a socket needs it. */
export function noteFailedCall(
  self: AppContainerSelf,
  call: OutgoingCall,
  { failure, status = 0 }: Pick<CommandAnswer, 'failure' | 'status'>,
  isLast: boolean,
): void {
  const { host, method } = call.target;
  const isLookup = method === 'NAME' || method === 'HOST';
  if (isLookup && call.purpose.program !== socketLookup) return;
  noteRequest(self, 'request failed', {
    ...failedTryOf(call, host),
    ...(isLookup && { line: '' }),
    serves: servedBy(call),
    failure: failure === 'unknown-name' ? 'dns' : (failure ?? 'http-error'),
    status,
    tookMs: self.monotonic() - call.startedAt,
    isLast,
  });
}

function servedBy({ purpose: { asked } }: OutgoingCall): string | undefined {
  return asked === undefined ? undefined : requestKey(asked.packet);
}
