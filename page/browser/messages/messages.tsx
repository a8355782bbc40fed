/** All messages of a run around the shown moment, or those that match a search; and one of them with its story. */

import { signal } from '@preact/signals';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { countBefore } from '../../../protocol/binary-search.ts';
import { getOrCreate } from '../../../protocol/memoize.ts';
import { lostMessages } from '../../snapshot/recording-requests.ts';
import { nowMs, run, snapshotVersion } from '../viewer.ts';
import { formatCount } from '../words.ts';
import { loadEvents, openedMessage } from './event-loading.ts';
import { MessageDetails } from './message-details.tsx';
import { MessageRow } from './message-row.tsx';
import { openMessage } from './open-message.ts';
import { noEvent, type RecordedEvents } from './recorded-events.ts';

// The messages that are listed before and after the shown moment.
const listedBefore = 40;
const listedAfter = 40;

const searchText = signal('');

/** Draws the tab. */
export function Messages() {
  const [events, setEvents] = useState<RecordedEvents>();
  useEffect(() => void loadEvents().then(setEvents), []);
  const { value } = openedMessage;
  if (events === undefined) return <p class="hint">Loading messages from the file…</p>;
  const event = value === undefined ? noEvent : events.find(value);
  if (event !== noEvent) return <MessageDetails key={value} events={events} event={event} />;
  return <MessageList events={events} />;
}

function MessageList({ events }: { events: RecordedEvents }) {
  snapshotVersion.value;
  const text = searchText.value;
  const found = useMemo(() => searchEvents(events, text), [events, text]);
  const present = events.countBefore(nowMs.peek());
  const place = found === undefined ? present : countBelow(found, present);
  const count = found?.length ?? events.count;
  const from = Math.max(0, Math.min(place - listedBefore, count - listedBefore - listedAfter));
  const listed = Array.from({ length: Math.min(count - from, listedBefore + listedAfter) }, (_, i) =>
    found === undefined ? from + i : found[from + i]!,
  );
  const list = useRef<HTMLOListElement>(null);
  useEffect(() => {
    const next = list.current?.querySelector<HTMLElement>('.future');
    const box = list.current;
    if (next == null || box === null || box.matches(':hover')) return;
    box.scrollTop = next.offsetTop - box.offsetTop - box.clientHeight / 2;
  }, [place, found]);
  const openNext = () => {
    const next = found === undefined ? present : (found[place] ?? found[0]);
    if (next !== undefined && next < events.count) void openMessage(next);
  };
  return (
    <>
      <div class="message-search">
        <input
          type="search"
          aria-label="Find messages"
          placeholder="object.create pods -kubelet, or lost"
          autocomplete="off"
          value={text}
          onInput={(event) => (searchText.value = event.currentTarget.value)}
          onKeyDown={(event) => {
            if (event.key === 'Enter') openNext();
          }}
        />
        <small role="status">{formatCount(count)}</small>
      </div>
      {run.value?.lacks !== undefined && <p class="hint">{run.value.lacks}</p>}
      <ol class="happened messages" ref={list}>
        {listed.map((event) => (
          <MessageRow key={event} events={events} event={event} isFuture={event >= present} />
        ))}
      </ol>
    </>
  );
}

/** Returns how many of the sorted numbers are below a limit. */
function countBelow(numbers: Int32Array, limit: number): number {
  return countBefore(numbers.length, (i) => numbers[i]! < limit);
}

/**
 * Returns the numbers of the events that match all words; undefined where there are no words. A word with a minus in
 * front excludes what it matches.
 */
function searchEvents(events: RecordedEvents, text: string): Int32Array | undefined {
  const words = text
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word.replace('-', '') !== '');
  if (words.length === 0) return undefined;
  const tests = words.map((word) => wordTest(word.replace(/^-/, ''), word.startsWith('-')));
  const found = new Int32Array(events.count);
  let count = 0;
  for (let i = 0; i < events.count; i++) if (tests.every((test) => test(events, i))) found[count++] = i;
  return found.subarray(0, count);
}

/** Returns a test that looks at each text only once. */
function wordTest(pattern: string, isExcluded: boolean): (events: RecordedEvents, event: number) => boolean {
  const known = new Map<string, boolean>();
  const has = (text: string) => {
    return getOrCreate(known, text, () => text.toLowerCase().includes(pattern));
  };
  return (events, event) => {
    const actors = [events.senderOf(event), events.receiverOf(event)];
    const isMatch =
      has(events.typeOf(event)) ||
      has(events.topicOf(event)) ||
      (events.lossOf(event) !== '' && (pattern === lostMessages || has(events.lossOf(event)))) ||
      actors.some((actor) => actor !== undefined && (has(actor[0]) || has(actor[1])));
    return isMatch !== isExcluded;
  };
}
