/** Goal: a status that the API server drops is told, and no other. */

import { expect, test } from 'vitest';
import type { ClientWrite } from '../../faults/client-write.ts';
import { StoredObjects } from '../../story/invariants/cluster/stored-objects.ts';
import { LostStatuses } from './lost-status.ts';

const update = {
  verb: 'update',
  resource: 'jars.example.com',
  namespace: 'default',
  name: 'a',
  subresource: '',
} as const;
const reply = (status?: object) => ({ type: 'request.succeeded', body: { object: { status } } }) as never;

/** Returns what is told after some writes, each with what it sends and the status that comes back. */
function lostAfter(...writes: readonly (readonly [Partial<ClientWrite>, object, object?])[]): string[] {
  const lost = new LostStatuses(new StoredObjects());
  for (const [write, body, status] of writes) lost.note({ ...update, ...write }, body, reply(status));
  return lost.describe();
}

const full = { object: { status: { phase: 'Full', count: 0 } } };
const onObject =
  'update jars/a has no effect: status.phase is dropped: the status of jars.example.com is written with the subresource "status"';

test.each([
  ['an update of the object', [[{}, full]], [onObject]],
  ['an update that sends the status as it is', [[{}, full, { phase: 'Full' }]], []],
  ['empty fields, as Go sends them', [[{}, { object: { status: { phase: '', conditions: [] } } }]], []],
  [
    'an update before the right one',
    [
      [{}, full],
      [{ subresource: 'status' }, full, { phase: 'Full' }],
    ],
    [],
  ],
  [
    'a field that the schema does not have',
    [[{ subresource: 'status' }, full, {}]],
    ['update jars/a status has no effect: the schema of jars.example.com does not have status.phase, so it is dropped'],
  ],
  [
    'a JSON patch',
    [[{ verb: 'patch' }, { patch: [{ op: 'add', path: '/status/phase', value: 'Full' }] }, {}]],
    [onObject.replace('update', 'patch')],
  ],
  ['a patch of something else', [[{ verb: 'patch' }, { patch: { metadata: { labels: { a: 'b' } } } }]], []],
] as const)('%s', (_, writes, told) => {
  expect(lostAfter(...writes)).toEqual(told);
});
