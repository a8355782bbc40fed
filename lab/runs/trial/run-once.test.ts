import { expect, test } from 'vitest';
import type { Engine } from '../../../engine/engine.ts';
import { parseStory } from '../../../story/parse-story.ts';
import type { RunObserver } from '../../../story/play/run-observer.ts';
import { reasonsOf } from './reasons.ts';
import { runOnce } from './run-once.ts';

const silentReporter = { begin: () => {}, line: () => {}, table: () => {}, end: () => {} };
const script = parseStory('{name: quiet, cluster: {nodes: 1}, end: 5s}', { file: 'quiet.yaml', folder: '' });

/** Sends a kubelet a message that it cannot handle, 3 s after the start. */
class Saboteur implements RunObserver {
  begin(): object {
    return {};
  }

  afterEvent(engine: Engine): void {
    if (engine.now() < engine.epochMs + 3000) return;
    const [kubelet = ''] = engine.actors('*.node.node-1.kubelet');
    engine.inject(kubelet, 'manifest.place', undefined);
  }
}

test('the failure of an actor is the reason of a failed run, with the same fingerprint each time', () => {
  const runs = [
    runOnce(script, silentReporter, { observers: [new Saboteur()] }),
    runOnce(script, silentReporter, { observers: [new Saboteur()] }),
  ];
  const [first, second] = runs;
  expect(first?.outcome).toBeUndefined();
  expect(first?.fingerprint).toMatch(/^[0-9a-f]{16}$/);
  expect(second?.fingerprint).toBe(first?.fingerprint);
  expect(first && reasonsOf(first)).toEqual([
    {
      what: expect.stringMatching(/^kubelet \S+\.node-1\.kubelet failed: TypeError: [^\n]+$/),
      group: expect.stringMatching(/^kubelet \S+\.node-\*\.kubelet failed: TypeError: [^\n]+$/),
    },
  ]);
});

test('a run without a failure has an outcome and no reason', () => {
  const run = runOnce(script, silentReporter);
  expect(run.outcome?.passed).toBe(true);
  expect(run.fingerprint).toBe(run.outcome?.fingerprint);
  expect(reasonsOf(run)).toEqual([]);
});
