/** Tests of what a file of the page has of a trace. They need no browser, and no built page. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { inflateRawSync } from 'node:zlib';
import { afterAll, expect, test } from 'vitest';
import { ShortTrace } from '../../replay/export/testing/short-trace.ts';
import type { ClusterChange } from '../snapshot/cluster-change.ts';
import type { EmbeddedRunHead } from './embedded-run.ts';
import type { EventIndex } from './record-tables.ts';
import { exportPage, type PageExportRequest } from './trace-export.ts';

const trace = new ShortTrace();
afterAll(() => trace.dispose());
const startMs = trace.reader.header?.epochMs ?? 0;
for (const name of ['report.js', 'app.css']) writeFileSync(join(trace.folder, name), '');
writeFileSync(join(trace.folder, 'charts.json'), '{}');

/** Exports a part of the trace. Returns a reader of the file's data, and the warnings. */
function exportPart(selection: PageExportRequest['selection'], detailsMax?: number, { reader } = trace) {
  const warnings: string[] = [];
  const limit = detailsMax === undefined ? {} : { detailsMax };
  const warn = (line: string) => void warnings.push(line);
  const text = [...exportPage(reader, { selection, startMs, warn, folder: trace.folder, ...limit })].join('');
  const read = <Value>(attribute: string): Value => {
    const data = new RegExp(`<script type="text/plain" data-${attribute}>([^<]*)<`).exec(text)?.[1] ?? '';
    return JSON.parse(inflateRawSync(Buffer.from(data, 'base64')).toString()) as Value;
  };
  const rows = [...text.matchAll(/data-table="events" data-rows="(\d+)"/g)].map(([, count]) => Number(count));
  return { read, warnings, events: rows.reduce((sum, count) => sum + count, 0) };
}

test('a part of a run begins with the whole cluster as it was then', () => {
  const { read, warnings } = exportPart({ fromMs: startMs + 14_500, toMs: startMs + 16_000 });
  const { track, chunks } = read<EmbeddedRunHead>('run="0"');
  expect(chunks[0]?.fromMs).toBe(14_500);
  expect(track).toMatchObject({ startMs: 14_500, endMs: 16_000 });
  const [, snapshot] = read<ClusterChange[]>('run-chunk="0/0"');
  expect(snapshot).toMatchObject({ atMs: 14_500, isWhole: true, nodes: [{ name: 'node-1', power: 'no kubelet' }] });
  expect(snapshot?.pods?.map(([, , name]) => name)).toContain('web');
  expect(warnings).toEqual([]);
});

test('types choose messages, and the cluster stays whole', () => {
  const { read, events } = exportPart({ types: ['object.create'] });
  expect(events).toBeGreaterThan(0);
  expect(events).toBeLessThan(exportPart({}).events / 2);
  expect(read<EventIndex>('records=""').topics).toContain('pods default/web');
  const changes = read<ClusterChange[]>('run-chunk="0/0"');
  expect(changes.flatMap(({ replicas = [] }) => replicas.map(({ component }) => component))).toContain('etcd');
});

test('a file that would be too large says which messages it lacks', () => {
  const { read, warnings } = exportPart({}, -1);
  const { lacks } = read<EmbeddedRunHead>('run="0"').run;
  expect(lacks).toMatch(/^messages and transitions after \S+ are omitted.*--start \S+ for the next ones$/);
  expect(warnings).toEqual([lacks]);
});

test('a run that is played again for its page also has what was used on its nodes', () => {
  const short = new ShortTrace('inputs');
  try {
    const { read } = exportPart({ fromMs: startMs + 14_500 }, undefined, short);
    const [, snapshot] = read<ClusterChange[]>('run-chunk="0/0"');
    const [[node, use] = []] = snapshot?.nodeUses ?? [];
    expect([node, use?.resources.map(({ name }) => name)]).toEqual(['node-1', ['CPU', 'Memory', 'Disk']]);
  } finally {
    short.dispose();
  }
});
