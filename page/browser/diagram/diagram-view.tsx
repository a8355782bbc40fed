/** The messages of a subject as a sequence diagram, in the place of the cluster. */

import { useMemo, useState } from 'preact/hooks';
import type { ShownDiagram } from '../../snapshot/diagram-requests.ts';
import { diagramPlace, run, track, trackVersion } from '../viewer.ts';
import { formatTime } from '../words.ts';
import { DiagramBar } from './diagram-bar.tsx';
import { DiagramGrid } from './diagram-grid.tsx';
import { useDiagramLoading } from './diagram-loading.ts';
import { changeDiagram, rowDetails, selectedKey, shownDiagram } from './diagram-state.ts';
import { asMermaid } from './diagram-words.ts';
import { withFaults } from './fault-notes.ts';
import { type LaneGroup, layOutLanes } from './lane-layout.ts';
import { RowPanel } from './row-panel.tsx';

/** Draws the view. */
export function DiagramView() {
  useDiagramLoading();
  trackVersion.value;
  const answer = shownDiagram.value;
  const diagram = answer !== undefined && 'rows' in answer ? answer : undefined;
  const [folds, setFolds] = useState<ReadonlyMap<string, boolean>>(new Map());
  const lanes = diagram?.lanes ?? [];
  const layout = useMemo(() => layOutLanes(lanes, folds), [diagram, folds]);
  const faults = [...track.faults.values()];
  const faultEnds = JSON.stringify(faults.map(({ toMs }) => toMs));
  const rows = useMemo(() => (diagram === undefined ? [] : withFaults(diagram, faults)), [diagram, faultEnds]);
  const toggle = ({ key, isFolded }: LaneGroup) => setFolds(new Map([...folds, [key, !isFolded]]));
  const isWatched = run.value?.source === 'live' && run.value.recording === undefined;
  const details = selectedKey.value === undefined ? undefined : rowDetails.value;
  return (
    <section class="diagram" aria-label="Messages">
      <DiagramBar diagram={diagram} mermaid={() => asMermaid(rows, layout)} />
      <div class="diagram-notes">
        {answer === undefined && <p>Reading the messages…</p>}
        {answer !== undefined && 'error' in answer && <p role="alert">{answer.error}</p>}
        {isWatched && <p>A live cluster is recorded while this view is open, and for a minute after you leave it.</p>}
        {diagram !== undefined && <Caveats diagram={diagram} hasRows={rows.length > 0} />}
      </div>
      {rows.length > 0 && <DiagramGrid rows={rows} diagram={diagram!} layout={layout} toggle={toggle} />}
      {diagram !== undefined && details !== undefined && <RowPanel details={details} />}
    </section>
  );
}

/** Says what the diagram lacks. */
function Caveats({
  diagram: { lanes, caveats, cutAtMs, readUntilMs },
  hasRows,
}: {
  diagram: ShownDiagram;
  hasRows: boolean;
}) {
  const { lacks, noVerdict } = run.value ?? {};
  const { fromMs } = diagramPlace.value ?? {};
  return (
    <>
      {lanes.length === 0 && readUntilMs === undefined && (
        <p>
          {hasRows
            ? 'No message has followed.'
            : 'No message matches. Choose a pod, a node or a Service in the cluster, or enter another subject above.'}
        </p>
      )}
      {[...caveats, noVerdict, lacks].map((text) => text && <p key={text}>{text}</p>)}
      {fromMs !== undefined && (
        <p>
          It begins at {formatTime(fromMs)}.{' '}
          <button type="button" class="link" onClick={() => changeDiagram({ fromMs: undefined, message: undefined })}>
            Show it from the start
          </button>
        </p>
      )}
      {cutAtMs !== undefined && (
        <p>
          There are too many messages for one diagram, so it is complete only until {formatTime(cutAtMs)}.{' '}
          <button type="button" class="link" onClick={() => changeDiagram({ fromMs: cutAtMs, message: undefined })}>
            Continue from there
          </button>
        </p>
      )}
    </>
  );
}
