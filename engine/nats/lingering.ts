/** How long an envelope of a large cluster may wait for others, so that its receiver wakes up less often. */

import type { WireMessage } from '../../protocol/message.ts';
import { nodeOf } from '../../protocol/subjects.ts';
import { keepAliveReply, streamKeepAlive } from '../bus/stream-control.ts';

const nodeMessageMs = 40;
/** Their timeouts are seconds long. They mostly leave with the host's next report of its time. */
const heartbeatMs = 150;

/** Returns the ms of real time that an envelope may wait; 0 if it leaves at the end of this turn. */
export function lingerMsOf({ type, from, body }: WireMessage): number {
  if (type === streamKeepAlive || type === keepAliveReply) return heartbeatMs;
  if (type === 'object.changed') return Object(body).type === 'BOOKMARK' ? heartbeatMs : 0;
  if (type === 'packet.forward' || nodeOf(from) === undefined) return 0;
  return type === 'object.replace' && Object(body).namespace === 'kube-node-lease' ? heartbeatMs : nodeMessageMs;
}
