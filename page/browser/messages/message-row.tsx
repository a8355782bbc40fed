/** A message or timer as a line of a list. */

import { formatExactTime } from './exact-time.ts';
import { openMessage } from './open-message.ts';
import type { RecordedEvents } from './recorded-events.ts';

/** Draws an event as a line of a list. */
export function MessageRow({
  events,
  event,
  isFuture = false,
}: {
  events: RecordedEvents;
  event: number;
  isFuture?: boolean;
}) {
  const [, from] = events.senderOf(event);
  const to = events.isMessage(event) ? ` → ${events.receiverOf(event)?.[1] ?? ''}` : '';
  return (
    <li class={`${isFuture ? 'future' : ''} ${events.lossOf(event) === '' ? '' : 'bad'}`}>
      <button type="button" onClick={() => openMessage(event)}>
        <time>{formatExactTime(events.atUs[event]!).slice(0, -3)}</time>
        <span>
          {events.typeOf(event)} {events.topicOf(event)}
          {events.lossOf(event) !== '' && <b class="wrong"> ✗ lost: {events.lossOf(event)}</b>}
        </span>
        <small>
          {from}
          {to}
        </small>
      </button>
    </li>
  );
}
