/** Tests of how long a host follows an actor. */

import { expect, test, vi } from 'vitest';
import { Engine } from '../../engine/engine.ts';
import { pinger } from '../../engine/testing/actors.ts';
import { VirtualTime } from '../../engine/testing/virtual-time.ts';
import { FollowedActors } from './followed-actors.ts';

test('an actor is followed until nobody has asked for 10 s', async () => {
  const engine = new Engine({ seed: 1, definitions: [pinger] });
  const clock = new VirtualTime();
  engine.spawn('c.a', 'pinger', {});
  const stop = vi.fn();
  const record = vi.spyOn(engine, 'record').mockReturnValue(stop);
  const followed = new FollowedActors(engine, clock);
  for (let i = 0; i < 3; i++) {
    followed.activitiesOf('c.a');
    await clock.pass(9_999);
  }
  expect([record.mock.calls.length, stop.mock.calls.length]).toEqual([1, 0]);
  await clock.pass(1);
  expect(stop).toHaveBeenCalledOnce();
});
