/**
 * kube-proxy: it watches Services and EndpointSlices, and keeps its node's forwarding table up to date.
 *
 *   ──► syncing ── all caches synced ──► proxying
 *                                          │
 *              ┌── changes ── settled ◄────┼───────────────┐ applied, or nothing to write
 *              ▼                           │               │
 *          gathering ── min-sync-period over ──► writing ──┤
 *              ▲                                           │ no answer
 *              ├───────────────────────────────────────────┤
 *              └── changes, or 30 s ── failed ◄── refused ─┘
 *
 * Nothing is written before all caches have synced. A restarted proxy leaves the existing rules in place until then.
 */

import { actions, delays, guards } from '../../../protocol/declare-names.ts';
import type { HostCheck } from '../../../protocol/messages/balancers.ts';
import type {
  EndpointsLocate,
  RulesApplied,
  RulesFlushed,
  RulesRefused,
} from '../../../protocol/messages/forwarding-rules.ts';
import type { InformerChanged, InformerSynced } from '../../../protocol/messages/informer.ts';
import type { PacketForward } from '../../../protocol/messages/network.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import { setup } from '../../../protocol/setup.ts';

type InternalEvent = { type: 'rules.unchanged' };

export const machine = setup({
  types: {
    events: {} as
      | EndpointsLocate
      | HostCheck
      | InformerChanged
      | InformerSynced
      | PacketForward
      | RulesApplied
      | RulesFlushed
      | RulesRefused
      | RequestExpired
      | InternalEvent,
  },
  actions: actions(
    'watch',
    'handleChanges',
    'handleSynced',
    'writeRules',
    'replaceAll',
    'replyHealth',
    'serveHealth',
    'logRefusal',
    'locateEndpoints',
  ),
  guards: guards('isSynced', 'hasWork', 'hasChanges'),
  delays: delays('untilSync', 'retryPeriod'),
}).createMachine({
  id: 'kube-proxy',
  initial: 'syncing',
  entry: 'watch',
  on: {
    'informer.changed': { actions: 'handleChanges' },
    'rules.flushed': { actions: 'replaceAll' },
    'packet.forward': { actions: 'serveHealth' },
    'endpoints.locate': { actions: 'locateEndpoints' },
  },
  states: {
    syncing: {
      on: { 'informer.synced': { actions: 'handleSynced' } },
      always: { guard: 'isSynced', target: 'proxying' },
    },
    proxying: {
      on: { 'host.check': { actions: 'replyHealth' } },
      initial: 'gathering',
      states: {
        settled: { always: { guard: 'hasWork', target: 'gathering' } },
        failed: { always: { guard: 'hasChanges', target: 'gathering' }, after: { retryPeriod: 'gathering' } },
        gathering: { after: { untilSync: 'writing' } },
        writing: {
          entry: 'writeRules',
          on: {
            'rules.applied': 'settled',
            'rules.unchanged': 'settled',
            'rules.refused': { target: 'failed', actions: ['logRefusal', 'replaceAll'] },
            // The write may have succeeded or not, so the next one replaces the whole table.
            'request.expired': { target: 'gathering', actions: 'replaceAll' },
          },
        },
      },
    },
  },
});
