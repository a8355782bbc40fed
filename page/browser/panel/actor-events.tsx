/** The last transitions and messages of the selected actor. */

import { type ActorEvent, endEvent } from '../../snapshot/page-messages.ts';
import { describeEvent, describeState, describeTransition } from '../../snapshot/state-text.ts';
import { showDiagram } from '../diagram/diagram-state.ts';
import { actorReport, run, select, shownMs } from '../viewer.ts';
import { formatTime } from '../words.ts';
import { nameOfPeer, selectionOf } from './actor-names.ts';

/** How many of each are shown. */
const shownMax = 30;

/** Lists them, the latest first. */
export function ActorEvents() {
  const past = (actorReport.value?.events ?? []).filter(({ atMs }) => atMs <= shownMs.value);
  const { followedFromMs } = actorReport.value ?? {};
  const transitions = past.filter(({ is }) => is === 'transition');
  const messages = past.filter(({ is }) => is !== 'transition');
  return (
    <>
      {run.value?.lacks !== undefined && <p class="hint">{run.value.lacks}</p>}
      {transitions.length > 0 && (
        <section>
          <h3>Recent transitions</h3>
          <ul class="events">
            {transitions
              .map((event, i) => <Transition key={`${event.atMs} ${i}`} event={event} before={transitions[i - 1]} />)
              .slice(-shownMax)
              .reverse()}
          </ul>
        </section>
      )}
      {(messages.length > 0 || followedFromMs !== undefined) && (
        <section>
          <h3>Recent messages</h3>
          {followedFromMs !== undefined && (
            <p class="hint">Known from {formatTime(followedFromMs)} on, since it is selected.</p>
          )}
          <ul class="events">
            {messages
              .map((event, i) => <Message key={`${event.atMs} ${i}`} event={event} />)
              .slice(-shownMax)
              .reverse()}
          </ul>
        </section>
      )}
    </>
  );
}

export function Transition({ event, before }: { event: ActorEvent; before: ActorEvent | undefined }) {
  const isFirst = before === undefined || before.event === endEvent;
  const change = isFirst ? describeState(event.state) : describeTransition(before.state, event.state);
  const hasEnded = event.event === endEvent;
  return (
    <li>
      <time>{formatTime(event.atMs)}</time>
      <p>
        <b>{hasEnded ? 'ended' : change}</b> <small>{isFirst || hasEnded ? '' : describeEvent(event.event)}</small>
      </p>
    </li>
  );
}

const arrows = { sent: '↗', received: '↘', passed: '→', lost: '✗ lost:' } as const;
const directions = { sent: 'to', received: 'from', passed: 'forwards to', lost: 'with' } as const;

function Message({ event: { atMs, is, event, peer = '', about, id } }: { event: ActorEvent }) {
  return (
    <li class={is === 'lost' ? 'wrong' : ''}>
      <time>{formatTime(atMs)}</time>
      <p>
        {is !== 'transition' && arrows[is]}{' '}
        {id === undefined ? (
          <b>{event}</b>
        ) : (
          <button type="button" class="link" onClick={() => showDiagram(`causes/${id}`, id)}>
            {event}
          </button>
        )}{' '}
        {about}
        <small>
          {is !== 'transition' && directions[is]} <Peer address={peer} />
        </small>
      </p>
    </li>
  );
}

/** The other end of a message; a click selects it. */
function Peer({ address }: { address: string }) {
  const name = nameOfPeer(address, actorReport.value?.address ?? '');
  const selected = selectionOf(address);
  if (selected === undefined) return <>{name}</>;
  return (
    <button type="button" class="link" onClick={() => select(selected)}>
      {name}
    </button>
  );
}
