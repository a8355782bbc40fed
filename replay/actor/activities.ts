/** What a replayed actor works on. */

import type { IsolatedActor } from '../../engine/isolated-actor/isolated-actor.ts';
import type { Activity } from '../../protocol/actor.ts';

/** Returns the syncs or requests that an actor works on; none where this version cannot read them in its state. */
export function activitiesOf(actor: IsolatedActor | undefined): readonly Activity[] {
  try {
    return actor?.definition.activities?.(actor.state) ?? [];
  } catch {
    return [];
  }
}
