/** The published JSON schema of story files. */

import { assumptionNames } from '../../../protocol/assumptions.ts';
import type { Outage, Story, Variant } from '../format/story.ts';
import { cluster, firstManifests, trafficPlan } from './cluster.ts';
import { claim, eventual, expectation, measure, definitions as ofConditions } from './condition.ts';
import { duration, type FieldSchemas, instant, mapSchema, objectSchema, textSchema } from './schema-builders.ts';
import { actionSchemas, step } from './step.ts';
import { definitions as ofTargets } from './target.ts';

/** The published outage that a story is about. */
const outage = objectSchema(
  'The published outage that the story is about.',
  {
    by: textSchema('Who published it.', 'Grafana Labs'),
    date: {
      type: ['string', 'integer'],
      pattern: String.raw`^\d{4}(-\d{2}(-\d{2})?)?$`,
      title: 'a date such as 2019-07-19, 2019-07 or 2019',
      description: 'When it began: a day, a month or a year.',
    },
    source: {
      type: 'string',
      pattern: String.raw`^https?://\S+$`,
      title: 'an address such as https://example.com/postmortem',
      description: 'The address of the report.',
    },
    cluster: textSchema('The cluster that it happened in, and how the one of the story differs.'),
    standIn: textSchema('What plays the part of a cause that Troupe does not have.'),
  } satisfies FieldSchemas<Outage>,
  ['by', 'date'],
);

/** A change with a name. */
const variant = objectSchema(
  'A change of the story.',
  {
    about: textSchema('What is changed, for readers.'),
    set: {
      type: 'object',
      minProperties: 1,
      description: 'New values by path, as `--set` takes them; null removes a field.',
      examples: [{ 'deployment/web.spec.replicas': 5 }],
    },
  } satisfies FieldSchemas<Variant>,
  ['set'],
);

/** The schema of a story (JSON Schema draft-07). `experiments/story.schema.json` is a copy of it for editors. */
export const storySchema = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'a Troupe story',
  ...objectSchema(
    'A cluster, what happens to it, and what must be true then.',
    {
      name: textSchema('The name of the story.', 'guestbook'),
      about: textSchema('Its hypothesis in plain words.'),
      theme: textSchema('The group that lists of experiments show it in.', 'Nodes and zones'),
      question: textSchema('What a reader of such a list can find out by it.'),
      outage,
      variants: mapSchema('Changes of the story by their names, such as `fixed`.', variant),
      seed: {
        type: ['integer', 'string'],
        description: 'The seed of the run; 1 by default. The same seed gives the same run.',
      },
      date: instant("The first time on the cluster's clocks; 2026-01-01T00:00:00Z by default."),
      cluster,
      manifests: firstManifests,
      traffic: { type: 'array', items: trafficPlan, description: 'Requests from outside the cluster.' },
      story: { type: 'array', items: { $ref: '#/definitions/step' }, description: 'The steps, in order.' },
      end: duration('When the expectations are checked; right after the last step by default.'),
      always: {
        type: 'array',
        items: claim,
        description: 'What is true at all times, from when it is first true until the end.',
      },
      sometimes: {
        type: 'array',
        items: claim,
        description: 'What is true at some moment with at least one of the seeds. Otherwise the lab has shown nothing.',
      },
      eventually: {
        type: 'array',
        items: eventual,
        description: 'What becomes true after the story, and stays true for a minute.',
      },
      expect: { type: 'array', items: expectation, description: 'What must be true at the end.' },
      measure: {
        type: 'array',
        items: measure,
        description: 'What is measured. The lab shows its distribution over the seeds.',
      },
      assume: {
        type: 'array',
        items: textSchema('The name of an assumption, or of one of its items.', ...assumptionNames, 'kinds:Rollout/*'),
        description: 'What the run may assume without saying so.',
      },
      strict: { type: 'boolean', description: 'Whether the run fails on an assumption that is not in `assume`.' },
    } satisfies FieldSchemas<Story>,
    ['name'],
  ),
  definitions: { ...ofTargets, step, ...actionSchemas, ...ofConditions },
};
