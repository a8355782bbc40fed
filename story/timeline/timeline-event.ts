/** The type of an event in the timeline. */

/** The category of an event: an `act` or a `fault` of the story, good or bad news, or anything else. */
export type LineCategory = 'act' | 'fault' | 'good' | 'bad' | 'plain';

/** An event. Those within one second that differ only in their subject are grouped. */
export interface TimelineEvent {
  /** ms since the start. */
  atMs: number;
  /** The component that caused it; `story` for the story itself. */
  who: string;
  weight: LineCategory;
  /** The text before the subjects: `started`, `placed`. */
  before: string;
  /** What it happened to. Subjects of grouped events are listed. */
  subject: string;
  /** The text after this subject: ` on node-1`. The latest one is used. */
  each?: string;
  /** The text after all subjects. */
  after?: string;
  /** The node on which it happened; written after the subjects. */
  node?: string;
}

/** Receives timeline events. */
export type TimelineSink = (event: TimelineEvent) => void;
