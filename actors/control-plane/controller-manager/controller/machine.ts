/**
 * The statechart of every controller. It keeps a cache of what the controller watches, and processes the keys in its
 * work queue.
 *
 *   asleep ─── the required resource exists ───► syncing ─── all caches synced ───► running
 *                                                idle ⇄ waiting (for the first delayed key or rate-limited request)
 *
 * Only some controllers sleep. Without any DaemonSet, for example, their controller does not need to watch the nodes.
 *
 * A flag limits how many keys are processed at once. Each key has one sync, which sends its requests to the API server
 * step by step. The controller's reconciler decides which keys a change concerns, and what the next step of a sync is.
 */

import { actions, delays, guards } from '../../../../protocol/declare-names.ts';
import type { WithNote } from '../../../../protocol/message.ts';
import type { RequestRefused, RequestSucceeded } from '../../../../protocol/messages/api.ts';
import type { InformerChanged, InformerSynced } from '../../../../protocol/messages/informer.ts';
import type { FastForwardSwitched, RequestExpired, SendFailed } from '../../../../protocol/messages/system.ts';
import { setup } from '../../../../protocol/setup.ts';
import type { CallNote } from './client.ts';

/** The first deadline has changed, so the timer has to be set again. */
type TimerMoved = { type: 'timer.moved' };

/** The statechart of every controller. */
export const machine = setup({
  types: {
    events: {} as
      | InformerChanged
      | InformerSynced
      | SendFailed
      | FastForwardSwitched
      | WithNote<RequestSucceeded | RequestRefused | RequestExpired, CallNote>
      | TimerMoved,
  },
  actions: actions(
    'subscribeToRequired',
    'subscribeToOthers',
    'recordSynced',
    'handleChanges',
    'queueInitialKeys',
    'handleReply',
    'handleLostMessage',
    'handleFastForward',
    'releaseDue',
    'startSyncs',
  ),
  guards: guards('isNeeded', 'isSynced', 'isAnythingDue'),
  delays: delays('untilNextDue'),
}).createMachine({
  id: 'controller',
  initial: 'asleep',
  states: {
    asleep: {
      entry: 'subscribeToRequired',
      on: {
        'informer.changed': { actions: 'handleChanges' },
        'informer.synced': { actions: 'recordSynced' },
      },
      always: { guard: 'isNeeded', target: 'syncing' },
    },
    syncing: {
      entry: 'subscribeToOthers',
      on: {
        'informer.changed': { actions: 'handleChanges' },
        'informer.synced': { actions: 'recordSynced' },
      },
      always: { guard: 'isSynced', target: 'running' },
    },
    running: {
      entry: ['queueInitialKeys', 'startSyncs'],
      initial: 'idle',
      on: {
        'informer.changed': { actions: ['handleChanges', 'startSyncs'] },
        'informer.synced': { actions: ['recordSynced', 'startSyncs'] },
        'request.succeeded': { actions: ['handleReply', 'startSyncs'] },
        'request.refused': { actions: ['handleReply', 'startSyncs'] },
        'request.expired': { actions: ['handleReply', 'startSyncs'] },
        'send.failed': { actions: ['handleLostMessage', 'startSyncs'] },
        'fast-forward.switched': { actions: ['handleFastForward', 'startSyncs'] },
        'timer.moved': [{ guard: 'isAnythingDue', target: '.waiting' }, '.idle'],
      },
      states: {
        idle: {},
        waiting: { after: { untilNextDue: { target: 'idle', actions: ['releaseDue', 'startSyncs'] } } },
      },
    },
  },
});
