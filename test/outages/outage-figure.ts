/** The picture of an outage: failed requests, and ready pods and nodes or writes, over time, without and with the fix. */

import * as Plot from '@observablehq/plot';
import { bottomAxis, colours, type Figure, figureWidth, lineHeight } from '../../lab/runs/figures/figure.ts';
import type { Story } from '../../story/format/story.ts';
import { judgedFlows } from '../../story/play/outage-impact.ts';
import type { PlayedOutage } from './played-outage.ts';

const partsMax = 80;
const panelHeight = 58;
const marginTop = 52;
const marginLeft = 40;

/** One quantity over time. `valueIn` is undefined for a part of the time that has none. */
interface Panel {
  readonly title: string;
  readonly unit: string;
  readonly valueIn: (run: PlayedOutage, fromS: number, toS: number) => number | undefined;
}

/** Returns the figure. The numbers above it are the steps of the run without the fix. */
export function outageFigure(name: string, story: Story, published: PlayedOutage, fixed: PlayedOutage): Figure {
  const endS = Math.max(published.ready.length, fixed.ready.length);
  const partS = 5 * Math.ceil(endS / partsMax / 5);
  const starts = Array.from({ length: Math.ceil(endS / partS) }, (_, i) => i * partS);
  const flows = judgedFlows(story, [...published.requests.keys()]);
  // While nothing is written, what etcd says of pods and nodes is old.
  const isStopped = starts.some((from) => writesPanel.valueIn(published, from, from) === 0);
  const ofCluster = isStopped ? [writesPanel] : [readyPanel('pods'), readyPanel('nodes')];
  const panels = [...(flows.length === 0 ? [] : [failurePanel(flows)]), ...ofCluster]
    .map((panel) => {
      const lines = [published, fixed].map((run) => starts.map((from) => panel.valueIn(run, from, from + partS)));
      return { ...panel, lines, top: panel.unit === '%' ? 100 : Math.max(1, ...lines.flat().map((one) => one ?? 0)) };
    })
    .filter(({ lines, unit }) => unit === '%' || hasChanges(lines));
  const lineOf = (run: number, stroke: string, strokeWidth: number) => {
    const points = panels.flatMap(({ lines, top }, fy) =>
      starts.map((from, i) => ({ fy, minute: from / 60, share: (lines[run]?.[i] ?? Number.NaN) / top })),
    );
    return Plot.lineY(points, { x: 'minute', y: 'share', fy: 'fy', stroke, strokeWidth, curve: 'step-after' });
  };
  const labels = panels.flatMap(({ top, unit }, fy) => [0, 1].map((y) => ({ fy, y, text: `${y * top}${unit}` })));
  const steps = stepMarks(published, endS);
  const { x, marginBottom } = bottomAxis('Minutes since the start');
  const above = { fy: [0], frameAnchor: 'top-left', dy: 6 - marginTop, fontWeight: 'bold' } as const;
  return {
    name,
    about: `${panels.map(({ title }) => title).join(', ')}: without and with the fix`,
    data: [],
    plot: {
      width: figureWidth,
      marginTop,
      marginLeft,
      marginBottom,
      marginRight: 8,
      height: marginTop + marginBottom + panelHeight * panels.length - lineHeight,
      fy: { axis: null, padding: 0.36, paddingOuter: 0 },
      x: { ...x, domain: [0, endS / 60], nice: false, ticks: 5, inset: 2 },
      y: { axis: null, domain: [0, 1], insetBottom: 2 },
      marks: [
        Plot.ruleY([0, 1], { stroke: colours.shade }),
        Plot.ruleX(steps, { x: 'minute', stroke: colours.same, strokeOpacity: 0.5, strokeDasharray: '1,2' }),
        lineOf(0, colours.worse, 2.4),
        lineOf(1, colours.better, 1),
        Plot.text(labels, { y: 'y', fy: 'fy', frameAnchor: 'left', textAnchor: 'end', dx: -4, text: 'text' }),
        Plot.text(panels, { text: 'title', fy: (_, i) => i, frameAnchor: 'top-left', dy: -lineHeight }),
        Plot.text(steps, { x: 'minute', text: 'text', fy: () => 0, frameAnchor: 'top', dy: -2 * lineHeight }),
        Plot.text(['without the fix'], { ...above, fill: colours.worse }),
        Plot.text(['with the fix'], { ...above, fill: colours.better, dx: 110 }),
      ],
    },
  };
}

function failurePanel(flows: readonly string[]): Panel {
  return {
    title: flows.length === 1 ? `Failed ${flows[0]}` : 'Failed requests',
    unit: '%',
    valueIn: ({ requests }, fromS, toS) => {
      const seconds = flows.flatMap((name) => requests.get(name) ?? []);
      const within = seconds.filter(({ at }) => at >= fromS * 1000 && at < toS * 1000);
      const failed = within.reduce((sum, one) => sum + one.failed, 0);
      const all = within.reduce((sum, one) => sum + one.ok, failed);
      return all === 0 ? undefined : Math.round((100 * failed) / all);
    },
  };
}

const writesPanel: Panel = {
  title: 'Writes to etcd in the last minute',
  unit: '',
  valueIn: ({ ready }, fromS) => {
    const first = ready[fromS - 60];
    const last = ready[fromS];
    return first && last && last.writes - first.writes;
  },
};

function readyPanel(kind: 'pods' | 'nodes'): Panel {
  return {
    title: `Ready ${kind}`,
    unit: '',
    valueIn: ({ ready }, fromS, toS) =>
      fromS < ready.length ? Math.min(...ready.slice(fromS, toS).map((one) => one[kind])) : undefined,
  };
}

/** Returns whether the lines do more than to rise together from nothing to their top. */
function hasChanges(lines: readonly (readonly (number | undefined)[])[]): boolean {
  return new Set(lines.flatMap((line) => line.slice(1).filter((value) => value !== undefined))).size > 1;
}

/** Numbers the steps. Those that are too close for a number each share one: `2-4`. */
function stepMarks({ steps }: PlayedOutage, endS: number): { minute: number; text: string }[] {
  const marks: { minute: number; first: number; text: string }[] = [];
  for (const [i, { atMs }] of steps.entries()) {
    const last = marks.at(-1);
    const minute = atMs / 60_000;
    if (last !== undefined && minute - last.minute < endS / 60 / 20) last.text = `${last.first}-${i + 1}`;
    else marks.push({ minute, first: i + 1, text: String(i + 1) });
  }
  return marks;
}
