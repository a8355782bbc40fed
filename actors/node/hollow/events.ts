/** The Events of a hollow node about its pods. It records them only with `hollow-events`, since they double the writes. */

import type { Pod } from '../../../protocol/objects.ts';
import { type EventDetails, makeEventRecorder, recordEvent, referenceTo } from '../../client-go/event-recorder.ts';
import { fieldPathOf } from '../pod/container-worker/state.ts';
import type { HollowContainer, HollowSelf } from './state.ts';

/** Records an event about a pod, or about one of its containers. */
export function recordPodEvent(
  self: HollowSelf,
  { pod, container }: { pod: Pod; container?: HollowContainer },
  type: EventDetails['type'],
  reason: string,
  message: string,
): void {
  const { state } = self;
  if (!state.input.config['hollow-events']) return;
  state.events ??= makeEventRecorder('kubelet', state.input.node.name);
  const regarding = referenceTo(pod, container && fieldPathOf(container.role, container.spec.name));
  recordEvent(self, state.events, state.input.apiserver, { regarding, type, reason, message });
}
