import { expect, onTestFinished, test, vi } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import { parseStory } from '../parse-story.ts';
import { calmRunOf } from './calm-run.ts';

test('a calm run releases what its actors own, such as the processes of Node.js programs', () => {
  const release = vi.spyOn(Engine.prototype, 'release');
  onTestFinished(() => release.mockRestore());
  const story = parseStory('{ name: calm, cluster: { nodes: 1 }, end: 1s }', { file: 'story.yaml', folder: '.' });
  calmRunOf(story)('db');
  expect(release).toHaveBeenCalledOnce();
});
