/** The runtime grants a lock on a file of a volume unless another running container has one that excludes it. */

import { expect, test } from 'vitest';
import { noLatency } from '../../../engine/core/latency.ts';
import { Engine } from '../../../engine/engine.ts';
import type { NamedLock } from '../../../protocol/files/locks.ts';
import { TestNodes } from '../testing/world.ts';

const lock: NamedLock = { file: 'data/a', kind: 'fcntl', isExclusive: true, start: 10, end: 20 };
const shared = { ...lock, isExclusive: false };

function twoContainers() {
  const world = new TestNodes((scene) => new Engine({ ...scene, latency: noLatency }));
  const start = (pod: string, seconds: number) => {
    const containerId = world.startContainer(world.runSandbox(pod).sandboxId, { command: ['sleep', `${seconds}`] });
    return (body: object) => world.requestRuntime('locks.set', { containerId, held: [], ...body }).body;
  };
  return { world, first: start('a', 600), second: start('b', 6000) };
}

test.each<[string, NamedLock, NamedLock, boolean]>([
  ['the same bytes', lock, lock, false],
  ['the last byte', lock, { ...lock, start: 19, end: 30 }, false],
  ['the bytes behind', lock, { ...lock, start: 20, end: 30 }, true],
  ['the bytes before', lock, { ...lock, start: 0, end: 10 }, true],
  ['another file', lock, { ...lock, file: 'data/b' }, true],
  ['the other kind', lock, { ...lock, kind: 'flock' }, true],
  ['a reader beside a writer', lock, shared, false],
  ['a writer beside a reader', shared, lock, false],
  ['two readers', shared, shared, true],
])('%s', (_, held, wanted, isGranted) => {
  const { first, second } = twoContainers();
  expect(first({ wanted: held })).toEqual({ isGranted: true });
  expect(second({ tested: wanted })).toEqual({ isGranted: false, obstacle: isGranted ? undefined : held });
  expect(second({ wanted })).toEqual({ isGranted });
});

test('a lock does not hinder its own container, and ends when that gives it up or exits', () => {
  const { world, first, second } = twoContainers();
  const isFree = () => second({ tested: lock }).obstacle === undefined;
  first({ wanted: shared });
  expect(first({ held: [shared], wanted: lock }).isGranted).toBe(true);
  first({ held: [] });
  expect(isFree()).toBe(true);
  first({ held: [lock] });
  expect(isFree()).toBe(false);
  world.engine.runFor(601_000);
  expect(isFree()).toBe(true);
});
