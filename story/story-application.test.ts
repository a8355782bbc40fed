/** A story takes the calls of its workloads from an application file. */

import { expect, test } from 'vitest';
import { filesInMemory } from '../cluster/files/files.ts';
import { textOf, workload } from './application/testing/small-applications.ts';
import { parseStory } from './parse-story.ts';
import { playStory } from './play/play-story.ts';
import { silentReporter } from './play/run-reporter.ts';

const files = filesInMemory({
  'app.yaml': textOf(workload('shop'), workload('cart')),
  'next.yaml': textOf(workload('shop', { image: 'example.com/shop:2' })),
  'troupe-app.yaml': 'calls: { shop: { cart: unsure } }',
});

function storyWith(application: unknown) {
  const story = {
    name: 'the cart is gone',
    cluster: { nodes: 1 },
    manifests: 'app.yaml',
    application,
    traffic: [{ name: 'visitors', to: 'http://shop/', rate: '1/s', from: '50s', timeout: '10s' }],
    story: [{ at: '20s', apply: 'next.yaml' }, { delete: 'deployment/cart' }],
    end: '60s',
    expect: [{ traffic: { of: 'visitors', success: '>= 99%' } }],
  };
  return parseStory(JSON.stringify(story), { file: 'story.yaml', folder: '', files });
}

test.each([
  ['troupe-app.yaml', true],
  [{ file: 'troupe-app.yaml', guesses: 'harsh' }, false],
])('an unsure call fails requests only under harsh guesses, also after an update: %j', (application, isPassed) => {
  expect(playStory(storyWith(application), silentReporter).passed).toBe(isPassed);
});

test('a missing file is a mistake of the story', () => {
  expect(() => storyWith('other.yaml')).toThrow(/story.yaml:1:\d+: application: there is no file other.yaml/);
});
