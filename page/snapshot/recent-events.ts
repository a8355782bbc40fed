/** The last events of an actor. */

import type { ActorEvent } from './page-messages.ts';

/** Returns the last transitions and the last messages: an actor with many messages must not lose its state. */
export function recentEvents(events: readonly ActorEvent[], eachMax: number): ActorEvent[] {
  let transitions = 0;
  let messages = 0;
  const isRecent = ({ is }: ActorEvent) => (is === 'transition' ? ++transitions : ++messages) <= eachMax;
  return events.toReversed().filter(isRecent).reverse();
}
