/** Reads a record of kube-scheduler-simulator: JSON lines, each with an object that was added, updated or deleted. */

import type { KubernetesObject } from '../../../protocol/objects.ts';
import { parseJson } from '../../../protocol/text/parse-json.ts';
import { fromRfc3339, isRfc3339 } from '../../../protocol/time.ts';
import { anyMap, fieldsOf, findFormError, text as textForm } from '../record-form.ts';
import { ImportedRecording } from '../recording.ts';
import { checkObject, importError, linesOf, type RecordingFile } from '../source.ts';

/** One line of a record. */
interface SchedulerRecordLine {
  readonly time?: string;
  readonly event?: string;
  readonly resource?: KubernetesObject;
}

const lineForm = fieldsOf({ time: textForm, event: textForm, resource: anyMap });
const events: readonly string[] = ['Add', 'Update', 'Delete'];

/** Returns whether a file begins like such a record. */
export function isSchedulerRecord(head: string): boolean {
  return /^\s*\{"time":"[^"]+","event":"(Add|Update|Delete)","resource":/.test(head);
}

/** Reads a record. @throws InputError */
export async function readSchedulerRecord(source: RecordingFile): Promise<ImportedRecording> {
  const recording = new ImportedRecording('record of kube-scheduler-simulator', { isDated: true });
  for await (const { line, text } of linesOf(source)) {
    if (text.trim() === '') continue;
    const record = parseLine(source.path, line, text);
    recording.nameUnknownFields(lineForm, record);
    const { time = '', event = '', resource } = record;
    if (!events.includes(event))
      throw importError(source.path, `is not one of ${events.join(', ')}`, 'remove the line', { line, field: 'event' });
    if (!isRfc3339(time)) throw importError(source.path, 'is not a time', 'remove the line', { line, field: 'time' });
    checkObject(source.path, resource, { line, field: 'resource' });
    if (resource.kind === 'Pod') recording.podLifetimes.recordedKinds.add('all');
    if (event === 'Delete') recording.recordDeletion(fromRfc3339(time), resource);
    else recording.recordVersion(fromRfc3339(time), resource);
  }
  return recording;
}

function parseLine(path: string, line: number, text: string): SchedulerRecordLine {
  let record: unknown;
  try {
    record = parseJson(text);
  } catch {
    throw importError(path, 'the line is not valid JSON', 'it may be truncated: remove it, or copy the file again', {
      line,
    });
  }
  const error = findFormError(lineForm, record);
  if (error !== undefined) throw importError(path, error, 'remove the line', { line });
  return record as SchedulerRecordLine;
}
