/** Exports of a short recorded run: a pod is created on the only node, whose kubelet crashes and restarts. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TraceLevel } from '../../../protocol/trace/records.ts';
import { TraceReader } from '../../../trace/trace-reader.ts';
import { recordShortRun } from '../../rerun/testing/short-run.ts';
import { exportTrace, type FormatName } from '../export.ts';
import type { ExportSelection } from '../export-selection.ts';

/** Selects a part of a trace. Times are ms from its start. */
export type RelativeRange = Omit<ExportSelection, 'fromMs' | 'toMs'> & { readonly from?: number; readonly to?: number };

/** Records a short run and exports it. */
export class ShortTrace {
  readonly folder = mkdtempSync(join(tmpdir(), 'troupe-export-'));
  readonly path = join(this.folder, 'short.troupe');
  readonly reader: TraceReader;
  /** The warnings of the last export. */
  warnings: string[] = [];

  constructor(level: TraceLevel = 'full') {
    recordShortRun(this.path, level);
    this.reader = new TraceReader(this.path);
  }

  /** Exports the trace, or a part of it. */
  export(format: FormatName, { from, to, ...rest }: RelativeRange = {}): string {
    this.warnings = [];
    const beginMs = this.reader.header?.epochMs ?? 0;
    const times = {
      ...(from !== undefined && { fromMs: beginMs + from }),
      ...(to !== undefined && { toMs: beginMs + to }),
    };
    const tell = (line: string) => void this.warnings.push(line);
    return [
      ...exportTrace(this.reader, { format, selection: { ...rest, ...times }, startMs: beginMs, warn: tell }),
    ].join('');
  }

  dispose(): void {
    this.reader.close();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
