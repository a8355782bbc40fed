/** Finds the containers of a trace in its records. */

import type { AppContainerState } from '../../actors/node/container/app/state.ts';
import type { SavedActor } from '../../engine/core/saved-actor.ts';
import type { ContainerInput } from '../../protocol/messages/container.ts';
import type { TraceRecord } from '../../protocol/trace/records.ts';

const containerKind = 'container';

/** Returns the input of a container that starts with a record, or whose state it saves. */
export function containerInputOf(record: TraceRecord): ContainerInput | undefined {
  if (record.what === 'actor.spawned')
    return record.kind === containerKind ? (record.input as ContainerInput) : undefined;
  const saved = record.what === 'actor.saved' ? (record.state as SavedActor) : undefined;
  return saved?.kind === containerKind ? (saved.memory as AppContainerState).input : undefined;
}
