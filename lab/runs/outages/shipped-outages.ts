/** The published outages that are part of the package, by theme. */

import { readFileSync } from 'node:fs';
import { basename, extname } from 'node:path';
import { parse } from 'yaml';
import { closestWord } from '../../../protocol/spelling.ts';
import { InputError } from '../../../protocol/text/input-error.ts';
import type { Outage, Story } from '../../../story/format/story.ts';
import { loadStory } from '../../../story/load-story.ts';
import { outageNames, pathFromHere, shippedFile } from '../../../story/shipped-experiments.ts';

/** The story of an outage. */
export interface OutageStory {
  /** That of its file, without the ending. */
  readonly name: string;
  readonly file: string;
  readonly story: Story;
}

/** An outage of the gallery. */
export interface ShippedOutage extends OutageStory {
  readonly story: Story & Required<Pick<Story, 'theme' | 'question' | 'about' | 'variants'>> & { outage: Outage };
}

/** The themes in the order of the gallery. */
export const outageThemes = [
  'Capacity and scheduling',
  'Rollouts and upgrades',
  'The control plane',
  'Names and networks',
  'Load balancers and proxies',
];

/** Returns all outages, in the order of their themes. */
export function shippedOutages(): ShippedOutage[] {
  const placeOf = ({ story }: ShippedOutage) => outageThemes.indexOf(story.theme);
  return outageNames()
    .map(readOutage)
    .sort((a, b) => placeOf(a) - placeOf(b));
}

/** Returns the outage of a name, or that of a YAML file. @throws InputError */
export function findOutage(name: string): OutageStory {
  if (/\.ya?ml$/.test(name)) return readOwnOutage(name);
  const names = outageNames();
  if (names.includes(name)) return readOutage(name);
  const close = closestWord(name, names);
  const fix = `${close === undefined ? '' : `did you mean "${close}"? `}troupe lab outages lists all outages`;
  throw new InputError([{ file: name, what: 'there is no such outage', fix }]);
}

function readOwnOutage(file: string): OutageStory {
  const { story } = loadStory([file]);
  if (story.outage !== undefined) return { name: basename(file, extname(file)), file, story };
  const fix = 'add "outage: { by: our team, date: 2026-03-14 }" to the story, or run it with troupe run';
  throw new InputError([{ file, what: 'is not an outage story', fix }]);
}

function readOutage(name: string): ShippedOutage {
  const file = pathFromHere(shippedFile(name));
  return { name, file, story: parse(readFileSync(file, 'utf8'), { merge: true }) as ShippedOutage['story'] };
}
