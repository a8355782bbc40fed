/** Stories and options that no data can be made of are refused, and nothing hangs. */

import { expect, test } from 'vitest';
import { InputError } from '../protocol/text/input-error.ts';
import { parseStory } from './parse-story.ts';

const story = 'name: a\nstory:\n  - at: 5s\n    heal: all\n';

test.each([
  ['an alias without its anchor', 'name: *gone\n', []],
  ['a merge of something that is no map', 'name: a\n<<: 5\n', []],
  ['an option with such a merge', story, ['<<=5']],
  ['an option for an item before the first', story, ['story[-1].at=5s']],
  // Regression: a list of so many items was made.
  ['an option for an item far behind the last', story, ['story[2147483648].at=5s']],
  // Regression: so many nodes were made before the story was refused.
  ['more nodes than have an address', `${story}cluster: {nodes: 2147483648}\n`, []],
  ['as many API servers', story, ['cluster.controlPlane.kube-apiserver=2147483648']],
  ['a group of so many nodes', story, ['cluster.nodes=[{"count":2147483648}]']],
])('%s', (_, text, set) => {
  expect(() => parseStory(text, { file: 'a.yaml', folder: '' }, { set })).toThrow(InputError);
});
