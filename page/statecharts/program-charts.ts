/** Draws the machines inside users' programs, when a page first shows them. */

import type { ChartDrawing } from '../snapshot/chart-drawing.ts';
import type { ActorReport, ShownMachine } from '../snapshot/page-messages.ts';
import { layOutProgramChart } from './lay-out.ts';
import { layOutInNode } from './shown-addons.ts';

/** By the chart, as JSON. */
const drawings = new Map<string, Promise<ChartDrawing | undefined>>();

/** Returns a report with drawings in the place of its charts. */
export async function withDrawings(report: ActorReport): Promise<ActorReport> {
  const containers = (report.containers ?? []).map(async (container) => ({
    ...container,
    machines: await Promise.all((container.machines ?? []).map(draw)),
  }));
  return { ...report, containers: await Promise.all(containers) };
}

async function draw({ chart, ...machine }: ShownMachine): Promise<ShownMachine> {
  if (chart === undefined) return machine;
  // A chart that cannot be laid out must not cost the rest of the page.
  const layOut = () => layOutProgramChart(chart, layOutInNode).catch(() => undefined);
  return { ...machine, drawing: await drawings.getOrInsertComputed(JSON.stringify(chart), layOut) };
}
