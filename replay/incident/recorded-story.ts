/** The story of a trace that a story wrote in virtual time. It is in the header, and with its seed it plays the same run. */

import { disk } from '../../cluster/files/disk.ts';
import { inlineObjects } from '../../lab/runs/shrink/shrink.ts';
import { storyText } from '../../lab/runs/shrink/story-text.ts';
import { InputError } from '../../protocol/text/input-error.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { isOwnFile } from '../../runtimes/modules/recorded-modules.ts';
import { SkippedObjects } from '../../story/import/recording.ts';
import { withoutNestedSecrets } from '../../story/import/secrets.ts';
import { parseStory } from '../../story/parse-story.ts';
import type { PreparedStory } from '../../story/prepared-story.ts';
import { filesOfRecorded } from '../../story/record.ts';
import type { RunHeader } from '../../trace/format/header.ts';
import type { RunCourse } from './course.ts';
import { expectationsOf } from './expectations.ts';
import type { Incident } from './incident.ts';
import { type Caveat, commentOf, type IncidentStory, type StoryTarget } from './incident-story.ts';
import { addonsOf } from './recorded-cluster.ts';

/** Returns the recorded story with its objects inline; undefined where there is none, or where it needs files that are gone. */
export function recordedStoryOf(incident: Incident, course: RunCourse, target: StoryTarget): IncidentStory | undefined {
  const { header } = incident;
  if (header.story === undefined || header.isSupervised) return undefined;
  const inlined = readStoryWith(header, (script) => {
    const { variants, ...rest } = script.story;
    return inlineObjects({ ...script, story: rest }, target.file, target.folder).story;
  });
  if (inlined === undefined) return undefined;
  const skipped = new SkippedObjects();
  const story = withoutNestedSecrets(inlined, skipped);
  const caveats = (header.changes ?? [])
    .filter(({ what }) => what.startsWith('--'))
    .map(
      ({ atMs, what }): Caveat => ({
        kind: 'left out',
        text: `${what} at ${formatElapsed(atMs)}, a change by troupe trace whatif`,
      }),
    );
  for (const text of skipped.lines) caveats.push({ kind: 'left out', text });
  const hasOwn = story.expect ?? story.always ?? story.eventually;
  const faultMs = incident.faults[0]?.fromMs ?? Number.POSITIVE_INFINITY;
  const whole = { ...story, seed: header.seed, ...(hasOwn === undefined && expectationsOf(incident, course, faultMs)) };
  const script = parseStory(storyText(whole, commentOf(caveats), target.folder), target, { isStored: true });
  return {
    script,
    lines: undefined,
    leadMs: 0,
    objects: [],
    faults: [],
    omitsFaults: false,
    caveats,
    without: () => script,
  };
}

/** Reads the story of a header from its recorded files, or else from the disk; undefined if neither has all that it needs. */
export function parseRecordedStory(header: RunHeader): PreparedStory | undefined {
  return readStoryWith(header, (script) => script);
}

function readStoryWith<Result>(
  { story, seed, cluster }: RunHeader,
  use: (script: PreparedStory) => Result,
): Result | undefined {
  if (story === undefined) return undefined;
  const { text, file, folder, set } = story;
  for (const files of [filesOfRecorded(story), disk]) {
    try {
      const options = { seed, set, isStored: true, addons: addonsOf(cluster), mayLoad: isOwnFile };
      return use(parseStory(text, { file, folder, files }, options));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
    }
  }
  return undefined;
}
