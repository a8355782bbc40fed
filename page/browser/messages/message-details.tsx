/** One message: its facts, its causes back to the first one, what came of it, and its content. */

import { useEffect, useMemo, useState } from 'preact/hooks';
import { selectionOf } from '../panel/actor-names.ts';
import { select } from '../viewer.ts';
import { formatCount } from '../words.ts';
import { openedMessage } from './event-loading.ts';
import { formatExactDuration, formatExactTime } from './exact-time.ts';
import { MessageRow } from './message-row.tsx';
import { readContent } from './packed-table.ts';
import { type RecordedEvents, unknownEvent } from './recorded-events.ts';

// The causes and effects that are listed at first.
const causesMax = 12;
const effectsMax = 24;
/** How often a fork is open at first. */
const openDepth = 2;
/** The characters of a content that are shown. */
const contentMax = 30_000;

interface EventProps {
  readonly events: RecordedEvents;
  readonly event: number;
}

/** Draws the details of a message or timer. */
export function MessageDetails({ events, event }: EventProps) {
  return (
    <div class="details">
      <section>
        <button type="button" class="link" onClick={() => (openedMessage.value = undefined)}>
          All messages
        </button>
        <h2>{events.typeOf(event)}</h2>
        <p>{events.topicOf(event)}</p>
        <MessageFacts events={events} event={event} />
      </section>
      <Causes events={events} event={event} />
      <Effects events={events} event={event} />
      {events.isMessage(event) && <Content event={event} />}
    </div>
  );
}

function MessageFacts({ events, event }: EventProps) {
  const receiver = events.receiverOf(event);
  return (
    <dl>
      <dt>From</dt>
      <dd>
        <ActorLink events={events} actor={events.senderOf(event)} />
      </dd>
      {events.isMessage(event) && receiver !== undefined && (
        <>
          <dt>To</dt>
          <dd>
            <ActorLink events={events} actor={receiver} />
          </dd>
          {events.wayOf(event).length > 0 && (
            <>
              <dt>Via</dt>
              <dd>
                {events.wayOf(event).map((actor, i) => (
                  <>
                    {i > 0 && ', '}
                    <ActorLink events={events} actor={actor} />
                  </>
                ))}
              </dd>
            </>
          )}
          <dt>Arrived</dt>
          <dd class={events.lossOf(event) === '' ? '' : 'wrong'}>{describeArrival(events, event)}</dd>
        </>
      )}
      <dt>At</dt>
      <dd>{formatExactTime(events.atUs[event]!)}</dd>
      <dt>Kind</dt>
      <dd>{events.roleOf(event)}</dd>
      <dt>Id</dt>
      <dd>
        <code>{events.idOf(event)}</code>
      </dd>
    </dl>
  );
}

function describeArrival(events: RecordedEvents, event: number): string {
  const tookUs = events.arrivedUs[event]! - events.atUs[event]!;
  if (Number.isNaN(tookUs)) return 'not in this file';
  const why = events.lossOf(event);
  return why === '' ? `after ${formatExactDuration(tookUs)}` : `lost: ${why}`;
}

/** Draws the name of an actor, as a link that selects it. */
function ActorLink({ events, actor: [address, name] }: Pick<EventProps, 'events'> & { actor: readonly string[] }) {
  const selected = selectionOf(address ?? '', events.index.pods);
  if (selected === undefined) return <>{name}</>;
  return (
    <button type="button" class="link" title={address} onClick={() => select(selected)}>
      {name}
    </button>
  );
}

function Causes({ events, event }: EventProps) {
  const [isWhole, setWhole] = useState(false);
  const chain = useMemo(() => events.causesOf(event), [events, event]);
  const causes = chain.slice(0, -1);
  const isCut = events.causeOf(chain[0] ?? event) === unknownEvent;
  const hidden = isWhole ? 0 : Math.max(0, causes.length - causesMax);
  return (
    <section>
      <h3>Causes</h3>
      {isCut && <p>The root cause is not in this file.</p>}
      {causes.length === 0 && !isCut && <p>It came from outside, or was sent when its sender started.</p>}
      {hidden > 0 && (
        <button type="button" class="link" onClick={() => setWhole(true)}>
          {hidden} earlier steps
        </button>
      )}
      <ol class="happened messages">
        {causes.slice(hidden).map((cause) => (
          <MessageRow key={cause} events={events} event={cause} />
        ))}
      </ol>
    </section>
  );
}

function Effects({ events, event }: EventProps) {
  const { count, untilUs } = useMemo(() => events.countEffects(event), [events, event]);
  const overUs = untilUs - events.atUs[event]!;
  return (
    <section>
      <h3>{count === 0 ? 'No effects' : 'Effects'}</h3>
      {count > 0 && (
        <p>
          {formatCount(count)} {count === 1 ? 'message or timer' : 'messages and timers'} over{' '}
          {formatExactDuration(overUs)}
        </p>
      )}
      <EffectList events={events} event={event} depth={0} />
    </section>
  );
}

/** Lists the effects of an event, each with the chain that it begins. Where a chain forks, its branches open below. */
function EffectList({ events, event, depth }: EventProps & { depth: number }) {
  const [shown, setShown] = useState(effectsMax);
  const effects = events.effectsOf(event);
  return (
    <ol class="happened messages">
      {effects.slice(0, shown).map((effect, i) => {
        const chain = chainFrom(events, effect);
        const last = chain.at(-1)!;
        return (
          <>
            {chain.map((one) => (
              <MessageRow key={one} events={events} event={one} />
            ))}
            {events.effectsOf(last).length > 0 && (
              <li class="branch">
                <Branch events={events} event={last} depth={depth + 1} isOpen={i === 0 && depth < openDepth} />
              </li>
            )}
          </>
        );
      })}
      {effects.length > shown && (
        <li>
          <button type="button" onClick={() => setShown(shown * 4)}>
            <span>{effects.length - shown} more</span>
          </button>
        </li>
      )}
    </ol>
  );
}

/** Returns an event with its only effect, the only effect of that, and so on. */
function chainFrom(events: RecordedEvents, event: number): number[] {
  const chain = [event];
  for (let next = events.effectsOf(event); next.length === 1 && chain.length < effectsMax; ) {
    chain.push(next[0]!);
    next = events.effectsOf(next[0]!);
  }
  return chain;
}

function Branch({ events, event, depth, isOpen }: EventProps & { depth: number; isOpen: boolean }) {
  const [hasOpened, setOpened] = useState(isOpen);
  return (
    <details open={isOpen} onToggle={(toggled) => toggled.currentTarget.open && setOpened(true)}>
      <summary>and then</summary>
      {hasOpened && <EffectList events={events} event={event} depth={depth} />}
    </details>
  );
}

function Content({ event }: Pick<EventProps, 'event'>) {
  const [text, setText] = useState('');
  useEffect(() => void readContent(event).then((content) => setText(formatContent(content))), [event]);
  return (
    <section>
      <h3>Content</h3>
      <pre class="content">{text}</pre>
    </section>
  );
}

function formatContent(content: string): string {
  if (content === '') return 'nothing';
  const text = JSON.stringify(JSON.parse(content), null, 2);
  if (text.length <= contentMax) return text;
  return `${text.slice(0, contentMax)}\n… ${formatCount(text.length - contentMax)} more characters`;
}
