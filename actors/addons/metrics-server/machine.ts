/**
 * metrics-server: scrapes the resource usage of all pods from the kubelets, and serves it as metrics.k8s.io.
 *
 *   ──► asleep ── first request ──► syncing ── nodes and pods are known ──► serving
 *       (503)                       (503)                                   (scrapes every metric-resolution)
 *
 * Scraping all kubelets all the time is expensive, so by default it starts with the first request. Many hollow nodes
 * always wait for that, and are scraped in batches.
 *
 * It also answers 503 while an APIService for metrics.k8s.io is unavailable.
 *
 * CPU usage is the difference of two samples, so a new container has no metrics before its second sample.
 */

import { actions, delays, guards } from '../../../protocol/declare-names.ts';
import type { WithNote } from '../../../protocol/message.ts';
import type { ObjectGet, ObjectList, RequestRefused, RequestSucceeded } from '../../../protocol/messages/api.ts';
import type { InformerChanged, InformerSynced } from '../../../protocol/messages/informer.ts';
import type { NodeStatsGiven } from '../../../protocol/messages/streaming.ts';
import type { RequestExpired } from '../../../protocol/messages/system.ts';
import { setup } from '../../../protocol/setup.ts';
import type { ReviewNote, StatsNote } from './access.ts';

/** The statechart of metrics-server. */
export const machine = setup({
  types: {
    events: {} as
      | InformerChanged
      | InformerSynced
      | ObjectGet
      | ObjectList
      | WithNote<NodeStatsGiven, StatsNote>
      | WithNote<RequestSucceeded | RequestRefused | RequestExpired, ReviewNote | StatsNote>,
  },
  actions: actions(
    'watch',
    'handleChanges',
    'recordSynced',
    'scrape',
    'scrapeHollow',
    'handleStats',
    'review',
    'handleReview',
    'refuse',
  ),
  guards: guards('isAwake', 'isSynced', 'isUnavailable', 'hasUnscraped'),
  delays: delays('resolution', 'batchPause'),
}).createMachine({
  id: 'metrics-server',
  initial: 'asleep',
  on: { 'informer.changed': { actions: 'handleChanges' } },
  states: {
    asleep: {
      on: {
        'object.get': { target: 'syncing', actions: 'refuse' },
        'object.list': { target: 'syncing', actions: 'refuse' },
      },
      always: { guard: 'isAwake', target: 'syncing' },
    },
    syncing: {
      entry: 'watch',
      on: {
        'informer.synced': { actions: 'recordSynced' },
        'object.get': { actions: 'refuse' },
        'object.list': { actions: 'refuse' },
      },
      always: { guard: 'isSynced', target: 'serving' },
    },
    serving: {
      entry: 'scrape',
      initial: 'resting',
      states: {
        resting: { always: { guard: 'hasUnscraped', target: 'scrapingHollow' } },
        scrapingHollow: { entry: 'scrapeHollow', after: { batchPause: 'resting' } },
      },
      on: {
        // A kubelet that does not answer is asked again at the next scrape. Until then its last samples stay.
        'node.stats-given': { actions: 'handleStats' },
        'object.get': [{ guard: 'isUnavailable', actions: 'refuse' }, { actions: 'review' }],
        'object.list': [{ guard: 'isUnavailable', actions: 'refuse' }, { actions: 'review' }],
        'request.succeeded': { actions: 'handleReview' },
        'request.refused': { actions: 'handleReview' },
        'request.expired': { actions: 'handleReview' },
      },
      after: { resolution: { target: 'serving', reenter: true } },
    },
  },
});
