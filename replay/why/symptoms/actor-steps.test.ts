import { expect, test } from 'vitest';
import type { ActorCourse } from '../../../protocol/observed-actor.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { answerAboutActors } from './actor-steps.ts';

test('of many steps, those nearest to the failure are told', () => {
  const changes = Array.from({ length: 12 }, (_, i) => ({
    atMs: 1000 * i,
    type: 'tick',
    body: { i },
    entered: [`s${i}`],
  }));
  const course: ActorCourse = {
    address: 'clock',
    actor: 'clock',
    value: 's11',
    context: {},
    changes,
    last: changes.at(-1),
  };
  const { mechanism } = answerAboutActors({ beginMs: 0 } as RunFacts, 'A claim has failed.', [course]);
  expect([mechanism[0]?.text, mechanism.at(-1)?.text]).toEqual([
    '0:02.0 clock got tick { i: 2 }, and entered s2.',
    '0:11.0 clock got tick { i: 11 }, and entered s11.',
  ]);
});
