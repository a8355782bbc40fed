/** Why what is selected is not ready: the sentence, what Kubernetes itself says, and the Events behind it. */

import type { ShownPod, ShownReason } from '../../snapshot/cluster-change.ts';
import type { Selection } from '../address-state.ts';
import { formatSpan } from '../headline/cluster-sentence.ts';
import { nameOf } from '../headline/unready-pods.ts';
import { playhead, select, shownMs, snapshotVersion } from '../viewer.ts';
import { formatTime } from '../words.ts';

/** Draws the reasons for a selection; nothing where all is well. */
export function Why({ selected }: { selected: Selection }) {
  snapshotVersion.value;
  const { snapshot } = playhead;
  if (selected.is === 'pod') {
    const pod = snapshot.pods.get(selected.id);
    if (pod === undefined) return null;
    const reason = snapshot.reasons.get(`pod/${pod.id}`);
    if (reason !== undefined)
      return (
        <section class="why">
          <h3>Why is it not ready?</h3>
          <ReasonText reason={reason} />
        </section>
      );
    const text = describeWithoutReason(pod);
    return text === undefined ? null : (
      <section class="why">
        <p class="reason">{text}</p>
      </section>
    );
  }
  const place =
    selected.is === 'service' ? `service/${selected.key}` : selected.is === 'node' ? `node/${selected.name}` : '';
  const concerning = [...snapshot.reasons.values()].filter(({ concerns = [] }) => concerns.includes(place));
  if (concerning.length === 0) return null;
  return (
    <section class="why">
      <h3>{selected.is === 'service' ? 'What is not responding, and why?' : 'What is stuck, and why?'}</h3>
      {concerning.slice(0, shownMax).map((reason) => (
        <p key={reason.of} class="reason">
          <ReasonSubject of={reason.of} />: {reason.text}.
        </p>
      ))}
      {concerning.length > shownMax && <p>and {concerning.length - shownMax} more</p>}
    </section>
  );
}

/** The reasons that are shown of a Service or a node. */
const shownMax = 6;

/** Says what is so where no reason is told: a pod has just begun, or only the API believes that it runs. */
function describeWithoutReason({ health, runs, node }: ShownPod): string | undefined {
  if (health === 'starting') return 'It is starting.';
  if (health !== 'ready' || runs) return undefined;
  const { power } = playhead.snapshot.nodes.get(node) ?? { power: 'on' };
  return power === 'no power' ? `It is down: ${node} has no power. The API does not know that yet.` : undefined;
}

/** The name of what is not ready. A pod and a Service can be selected. */
export function ReasonSubject({ of }: { of: string }) {
  const selected = selectionOf(of);
  const name = selected?.is === 'pod' ? playhead.snapshot.pods.get(selected.id)?.name : nameOf(of);
  if (selected === undefined) return <b>{name}</b>;
  return (
    <button type="button" class="link" onClick={() => select(selected)}>
      {name}
    </button>
  );
}

function selectionOf(of: string): Selection | undefined {
  const [, id] = /^pod\/(\d+)$/.exec(of) ?? [];
  const [, key] = /^Service (.*)$/.exec(of) ?? [];
  if (id !== undefined) return { is: 'pod', id: Number(id) };
  return key === undefined ? undefined : { is: 'service', key };
}

/** Draws a reason with its Events. */
export function ReasonText({ reason }: { reason: ShownReason }) {
  const { text, message, events, sinceMs } = reason;
  const lastsMs = shownMs.value - sinceMs;
  return (
    <>
      <p class="reason">
        {text}.{lastsMs >= 1000 && <small> For {formatSpan(lastsMs)}.</small>}
      </p>
      {message !== undefined && <p class="said">{message}</p>}
      {events.length > 0 && (
        <ul class="events">
          {events.map((event) => (
            <li key={`${event.atMs} ${event.message}`} class={event.isWarning ? 'warning' : ''}>
              <time>{formatEventTime(event.atMs)}</time>
              <p>
                <b>{event.reason}</b> {event.message}
                {event.count > 1 && <small>{event.count} times</small>}
              </p>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

/** An Event may be older than the page's time, where several hosts are shown. */
function formatEventTime(atMs: number): string {
  return atMs < 0 ? 'before' : formatTime(atMs);
}
