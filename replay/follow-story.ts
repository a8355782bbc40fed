/** Reads the records of a story while it plays, for readers that would otherwise need its trace. */

import { version } from '../engine/process/version.ts';
import type { TraceRecord } from '../protocol/trace/records.ts';
import type { RunObserver } from '../story/play/run-observer.ts';
import type { PreparedStory } from '../story/prepared-story.ts';
import { headerOfStory } from '../story/record.ts';
import type { RunHeader } from '../trace/format/header.ts';
import { followRecords } from '../trace/record-stream.ts';

/** Handles the records of a run in their order. */
export interface RecordHandler {
  handleRecord(record: TraceRecord): void;
}

/** Returns an observer of a story's run. When the run begins, `begin` makes a reader for the header that its trace would have. */
export function followStory(story: PreparedStory, begin: (header: RunHeader) => RecordHandler): RunObserver {
  return {
    begin(engine) {
      const reader = begin({ ...headerOfStory(story, engine, version()), level: 'messages', source: 'run', code: '' });
      return followRecords(engine.epochMs, (record) => reader.handleRecord(record));
    },
  };
}
