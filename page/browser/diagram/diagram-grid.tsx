/** The lanes and the rows in a box that scrolls. Only the rows in sight are drawn. */

import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { countBefore } from '../../../protocol/binary-search.ts';
import { type DiagramRow, lastFold, type ShownDiagram } from '../../snapshot/diagram-requests.ts';
import { useSize } from '../element-size.ts';
import { isFollowing, shownMs } from '../viewer.ts';
import { formatTime } from '../words.ts';
import { ArrowRow, FoldButton, SentenceRow } from './diagram-row.tsx';
import { selectedKey, showDiagram } from './diagram-state.ts';
import { LaneHeads } from './lane-heads.tsx';
import type { LaneGroup, LaneLayout } from './lane-layout.ts';
import { topsOfRows } from './row-heights.ts';

/** The rows that are drawn above and below those in sight. */
const spareRows = 12;

interface GridProps {
  readonly rows: readonly DiagramRow[];
  readonly diagram: ShownDiagram;
  readonly layout: LaneLayout;
  readonly toggle: (group: LaneGroup) => void;
}

/** Draws the diagram. It scrolls to the selected row, and follows the page's clock when that moves. */
export function DiagramGrid({ rows, diagram: { subject, lanes, foldedLast, next }, layout, toggle }: GridProps) {
  const box = useRef<HTMLDivElement>(null);
  const list = useRef<HTMLOListElement>(null);
  const sample = useRef<HTMLSpanElement>(null);
  const [width, height] = useSize(box);
  const [sentencePx, linePx] = useSize(sample);
  const [hasFonts, setHasFonts] = useState(false);
  useLayoutEffect(() => void document.fonts.ready.then(() => setHasFonts(true)), []);
  const tops = useMemo(() => topsOfRows(rows, lanes, sample.current), [rows, sentencePx, linePx, hasFonts]);
  const rowAt = (px: number) => countBefore(rows.length, (i) => tops[i + 1]! <= px);
  const [scrolledPx, setScrolledPx] = useState(0);
  const selected = rows.findIndex((row) => 'key' in row && row.key === selectedKey.value);
  const nowMs = shownMs.value;
  const isAtSelected = rows[selected]?.atMs === nowMs;
  const passed = isAtSelected ? selected + 1 : countBefore(rows.length, (i) => rows[i]!.atMs <= nowMs);

  // An episode opens at its sentence. That of a running cluster is read from its beginning.
  const isEpisode = subject.startsWith('episode/');
  useLayoutEffect(() => {
    if (isEpisode && !isFollowing.value) scrollToRow(box.current!, list.current!, tops, passed - 1);
  }, [subject, sentencePx > 0]);
  // A fold that opens changes the numbers of the rows, and must not scroll.
  const passedMs = rows[passed - 1]?.atMs;
  const last = useRef({ passedMs, nowMs });
  useLayoutEffect(() => {
    if (passedMs !== last.current.passedMs && nowMs !== last.current.nowMs && !(isEpisode && isFollowing.value))
      scrollToRow(box.current!, list.current!, tops, passed - 1);
    last.current = { passedMs, nowMs };
  }, [passedMs, nowMs]);
  useLayoutEffect(() => {
    if (selected < 0) return;
    scrollToRow(box.current!, list.current!, tops, selected);
    const row = list.current!.querySelector<HTMLElement>('[aria-pressed="true"]');
    row?.querySelector('.row-arrow')?.scrollIntoView({ block: 'nearest', inline: 'nearest' });
    if (!document.activeElement?.closest('.row-details, .diagram-bar')) row?.focus({ preventScroll: true });
  }, [selected < 0, selectedKey.value, width, height, sentencePx]);

  const first = Math.max(0, rowAt(scrolledPx) - spareRows);
  const count = Math.min(rows.length, rowAt(scrolledPx + (height || innerHeight)) + spareRows) - first;
  const inSight = Array.from({ length: count }, (_, i) => first + i);
  const drawn = selected < 0 || inSight.includes(selected) ? inSight : [...inSight, selected];
  return (
    <div
      class="diagram-grid"
      ref={box}
      style={{ '--columns': layout.columns.length, '--width': `${width}px` }}
      onScroll={(event) => setScrolledPx(event.currentTarget.scrollTop)}
    >
      <LaneHeads layout={layout} toggle={toggle} />
      <ol ref={list} style={{ height: `${tops.at(-1)}px` }}>
        {drawn.map((i) => {
          const row = rows[i]!;
          return (
            <li
              key={'key' in row ? row.key : i}
              style={{ top: `${tops[i]}px`, height: `${tops[i + 1]! - tops[i]!}px` }}
              aria-posinset={i + 1}
              aria-setsize={rows.length}
            >
              {'key' in row && <FoldButton fold={row.key} count={row.folded} />}
              {'key' in row ? (
                <ArrowRow row={row} lanes={lanes} layout={layout} isSelected={i === selected} />
              ) : (
                <SentenceRow row={row} lanes={lanes} layout={layout} />
              )}
            </li>
          );
        })}
        <li class="row-needle" style={{ top: `${tops[passed]}px` }} aria-hidden="true" />
      </ol>
      <footer>
        <FoldButton fold={lastFold} count={foldedLast} />
        <span class="row-head">
          <time />
          <span ref={sample}>
            {next !== undefined && (
              <button type="button" class="link" onClick={() => showDiagram(next.subject)}>
                Continue with the next change or fault, at {formatTime(next.atMs)}
              </button>
            )}
          </span>
        </span>
      </footer>
    </div>
  );
}

/** Scrolls no further than it takes to show a row and its neighbours below the heads. */
function scrollToRow(box: HTMLElement, list: HTMLElement, tops: readonly number[], row: number): void {
  const leastPx = (tops[row + 2] ?? tops.at(-1)!) - (box.clientHeight - list.offsetTop);
  box.scrollTop = Math.min(Math.max(box.scrollTop, leastPx), tops[row - 1] ?? 0);
}
