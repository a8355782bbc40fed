/** Draws a sequence diagram in a narrow panel: each text stands above its arrow, across all lanes. */

import type { DiagramArrow, DiagramNote, SequenceDiagram } from '../../../replay/export/sequence-diagram.ts';

/** Draws the lanes, and the steps below them. */
export function SequenceView({ diagram: { lanes, steps } }: { diagram: SequenceDiagram }) {
  return (
    <figure class="sequence" style={{ '--lanes': lanes.length }}>
      <div class="lanes">
        {lanes.map((name) => (
          <b key={name}>{name}</b>
        ))}
      </div>
      <ol>
        {steps.map((step, i) =>
          'kind' in step ? <Arrow key={i} arrow={step} lanes={lanes} /> : <Note key={i} note={step} lanes={lanes} />,
        )}
      </ol>
    </figure>
  );
}

/** Returns the side at which a text stands, so that it is near its lane. */
function sideOf(lane: number, count: number): string {
  const place = (lane + 0.5) / count;
  return place < 0.4 ? 'left' : place > 0.6 ? 'right' : 'middle';
}

function Arrow({ arrow: { from, to, text, kind }, lanes }: { arrow: DiagramArrow; lanes: readonly string[] }) {
  const style = { '--first': Math.min(from, to), '--span': Math.abs(to - from) };
  return (
    <li data-is={kind} data-back={to < from || undefined} data-side={sideOf((from + to) / 2, lanes.length)}>
      <span>{text}</span>
      <i style={style} role="img" aria-label={`from ${lanes[from]} to ${lanes[to]}`} />
    </li>
  );
}

function Note({ note: { note, lane }, lanes }: { note: DiagramNote; lanes: readonly string[] }) {
  if (lane === undefined)
    return (
      <li data-is="note" data-side="all">
        <span>{note}</span>
      </li>
    );
  return (
    <li data-is="note" data-side={sideOf(lane, lanes.length)}>
      <span>{note}</span>
      <i style={{ '--first': lane, '--span': 0 }} role="img" aria-label={`at ${lanes[lane]}`} />
    </li>
  );
}
