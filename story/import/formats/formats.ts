/** The formats that can be imported, and the detection of a file's format. */

import { decodeBeginning } from '../../../cluster/manifests/text-file.ts';
import { closestWord } from '../../../protocol/spelling.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import { foreignExperiment } from '../../foreign-experiments.ts';
import type { ImportedRecording } from '../recording.ts';
import { importError, type RecordingFile } from '../source.ts';
import { hasAuditEvent } from './audit-events.ts';
import { readAuditLog } from './audit-log.ts';
import { isKwok, readKwok } from './kwok.ts';
import { isSchedulerRecord, readSchedulerRecord } from './scheduler-simulator.ts';
import { isSimKube, readSimKube } from './simkube.ts';

interface Format {
  /** Returns whether a file with this beginning has the format. */
  readonly is: (head: Buffer) => boolean;
  readonly read: (source: RecordingFile, others: readonly string[]) => Promise<ImportedRecording>;
}

const matchText = (is: (head: string) => boolean) => (head: Buffer) => is(decodeBeginning(head));

/** By name, as in `--format`. The first format that matches is used. */
const formats: Readonly<Record<string, Format>> = {
  simkube: { is: isSimKube, read: readSimKube },
  audit: { is: matchText(hasAuditEvent), read: readAuditLog },
  'scheduler-simulator': { is: matchText(isSchedulerRecord), read: readSchedulerRecord },
  kwok: { is: matchText(isKwok), read: readKwok },
};

/** The name of experiments, which are no recordings, as in `--format`. */
export const experimentsFormat = 'experiments';

/** Returns whether a file is a trace of Troupe. `replay/incident/` imports those. */
export function isTrace({ head }: RecordingFile): boolean {
  return head.subarray(0, 12).toString('latin1') === 'TROUPE TRACE';
}

/** The names of all formats. */
export const formatNames: readonly string[] = Object.keys(formats);

/**
 * Reads a file in the named format; by default the format is detected. The objects of a cluster may be in several files:
 * `others` has the paths of the rest.
 *
 * @throws InputError
 */
export async function readRecording(
  source: RecordingFile,
  from: string | undefined,
  others: readonly string[] = [],
): Promise<ImportedRecording> {
  const format = from === undefined ? Object.values(formats).find(({ is }) => is(source.head)) : formats[from];
  if (format === undefined) throw unknownFormat(source, from);
  if (others.length > 0 && format !== formats.kwok)
    throw importError(source.path, 'is a recording, which cannot be combined with other files', 'pass only one file');
  const recording = await format.read(source, others);
  if (Number.isFinite(recording.fromMs)) return recording;
  const reasons = recording.skipped.lines.map((text) => `\n    left out: ${text}`).join('');
  throw importError(source.path, `nothing happened in it${reasons}`, 'pass another file, or record again');
}

function unknownFormat(source: RecordingFile, from: string | undefined): Error {
  if (from !== undefined) {
    const close = closestWord(from, formatNames);
    const fix = close === undefined ? `the formats are ${formatNames.join(', ')}` : `did you mean "${close}"?`;
    return importError(`--format ${from}`, 'is not a known format', fix);
  }
  const foreign = foreignExperiment(decodeBeginning(source.head));
  if (foreign !== undefined) return new InputError([{ file: source.path, ...foreign }]);
  if (source.head.length === 0) return importError(source.path, 'is empty', 'pass another file');
  return importError(
    source.path,
    'is not in a known format',
    `pass one of ${[...formatNames, experimentsFormat].join(', ')} to --format`,
  );
}
