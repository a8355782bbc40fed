/**
 * A rerun from a snapshot tells what a rerun from the start tells.
 *
 * Method: generated stories have a harmful step and a harmless one. Each gets a further harmless fault in the middle of
 * its outage. Both kinds of reruns then answer the same symptoms, and all their words and figures must be equal.
 */

import { expect, test } from 'vitest';
import { storyRandom } from '../../../story/play/story-random.ts';
import { readStory } from '../explain-run.ts';
import { FailedRequests } from '../failed-requests.ts';
import { incidentSymptom } from '../symptoms/request-symptoms.ts';
import { otherSymptoms } from '../symptoms/trace-symptoms.ts';
import { drawStory } from '../testing/drawn-stories.ts';
import { harms } from '../testing/harms.ts';
import { StoryReruns } from './story-reruns.ts';
import { budgetFor, symptomTester } from './tested-answers.ts';

test.each([1, 2, 3, 4, 5, 6])('the story of seed %i has the same answers in both ways', (seed) => {
  const random = storyRandom(seed);
  const draw = (count: number) => Math.floor(random() * count);
  const all = Object.values(harms);
  const drawn = drawStory(all[draw(all.length)]!, draw);
  const late = { at: `${drawn.harmfulS.at(-1)! + 8}s`, skew: { node: 'node-3', ahead: '1s' } };
  const story = { ...drawn.story, story: { ...drawn.story.story, story: [...drawn.story.story.story!, late] } };
  const { facts } = readStory(story)!;
  const failed = new FailedRequests(facts);
  const incidents = failed.incidents();
  const symptoms = [...incidents.map((one) => incidentSymptom(failed, one)), ...otherSymptoms(facts, incidents)];
  const answersBy = (reruns: StoryReruns) =>
    symptoms.map(symptomTester(budgetFor(reruns, symptoms, { isUnlimited: true }), symptoms));

  const fromStart = answersBy(new StoryReruns(story, facts, []));
  expect(fromStart.flatMap(({ reruns = [] }) => reruns)).not.toEqual([]);
  expect(answersBy(new StoryReruns(story, facts))).toEqual(fromStart);
});
