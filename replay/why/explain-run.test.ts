/** The claims of a run that have failed for the same reason get one answer. */

import { expect, test } from 'vitest';
import { smallStory } from '../../story/testing/small-stories.ts';
import { explainStory } from './explain-run.ts';

test('expectations about which a run shows nothing more share an answer, and one that holds gets none', () => {
  const answers = explainStory(
    smallStory({
      cluster: { nodes: 1 },
      end: '1s',
      expect: [{ nodes: { count: 2 } }, { nodes: { count: 1 } }, { nodes: { count: 3 } }],
    }),
  );
  expect(answers.map(({ claims }) => claims?.length)).toEqual([2]);
});
