/** Plays the story of an imported cluster, and says which pods are not as in its dump. */

import { plural } from '../../protocol/text/counts.ts';
import { differencesFromDump } from '../../replay/why/explain/dumped-pods.ts';
import { readStory } from '../../replay/why/explain-run.ts';
import { dumpedStateOf } from '../../story/import/dumped-state.ts';
import { loadStory } from '../../story/load-story.ts';
import { printProgress } from '../shared/terminal.ts';

/** The story of a larger cluster takes too long to be played unasked. */
const podsMax = 2000;

/** Returns the rows of the report, and whether the run was not like the dump. */
export function comparePods(file: string, podCount: number): { rows: [string, string][]; differs: boolean } {
  const compared = (text: string): [string, string][] => [['compared', text]];
  if (podCount > podsMax) {
    const text = `no, since it has more than ${podsMax} pods: record a run, and troupe trace why compares them`;
    return { rows: compared(text), differs: false };
  }
  printProgress('Playing the story');
  const script = loadStory([file]);
  const run = readStory({ ...script, story: { ...script.story, expect: [] } });
  printProgress('');
  if (run === undefined || run.outcome.stop)
    return { rows: compared('no, since the story stops early: run it to see why'), differs: true };
  const differences = differencesFromDump(run.facts);
  const missing = podCount - [...run.facts.objects.pods.values()].filter(({ pod }) => dumpedStateOf(pod)).length;
  if (missing > 0) differences.push(`${plural(missing, 'pod', 'pods')} of the dump could not be created in the run.`);
  if (differences.length === 0)
    return { rows: compared('in a run of the story, each pod is as in the dump'), differs: false };
  return { rows: differences.map((text) => ['different', text]), differs: true };
}
