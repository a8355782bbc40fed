/**
 * kube-apiserver: the only component that talks to etcd.
 *
 *   starting ──────────► syncing ────────► serving (all regions at once)                    draining ──► stopped
 *     bootstrapping        listing           cache      connecting ─► following                ▲
 *        ⇅                   ⇅                            ▲    │ ▲        │                    │
 *     resting              resting                        │    ▼ │        ▼ broken             │
 *                                                      relisting resting ◄┘          server.drain
 *                                            clock      ticking
 *                                            compactor  waiting ⇄ claiming
 *                                            definitions  settled ⇄ working ⇄ resting
 *                                            presence   granting ─► present ⇄ renewing
 *
 * While etcd is unreachable it serves from the last state of its cache, and its watches get no events. It resumes its
 * own watch on etcd from the last known revision. If that revision is compacted, it lists again and ends every watch.
 * A request in flight is not a state of this chart, but an entry in the table of pending requests with its own stage.
 */

import { actions, delays, guards } from '../../../protocol/declare-names.ts';
import { setup } from '../../../protocol/setup.ts';
import type { ApiServerEvent } from './events.ts';

/** The requests it handles. Each gets one reply. */
const requests = [
  'object.get',
  'object.list',
  'object.create',
  'object.replace',
  'object.patch',
  'object.delete',
  'object.delete-collection',
  'object.connect',
  'aggregated.get',
] as const;

const onRequest = <Action extends string>(action: Action) =>
  Object.fromEntries(requests.map((type) => [type, { actions: action }])) as Record<
    (typeof requests)[number],
    { actions: Action }
  >;

/** The replies to calls that requests make. */
const ofRequest = { guard: 'isOfRequest', actions: 'resumeRequest' } as const;
const ofLease = { guard: 'isOfLease', actions: 'resumeLeased' } as const;
const ofHealth = { guard: 'isOfHealth', actions: 'recordComponentHealth' } as const;
const ofWebhook = { guard: 'isOfWebhook', actions: 'resumeWebhook' } as const;
const ofPod = { guard: 'isOfPod', actions: 'resumePodRequest' } as const;
const answers = {
  'request.succeeded': ofPod,
  'request.refused': ofPod,
  'token.signed': ofPod,
  'container.found': ofPod,
  'container.unfound': ofPod,
  'health.reported': ofHealth,
  'kv.ranged': [ofRequest, ofHealth],
  'kv.committed': ofRequest,
  'lease.granted': ofLease,
  'etcd.refused': [ofRequest, ofLease, ofHealth],
  'request.expired': [ofRequest, ofLease, ofHealth, ofWebhook, ofPod],
  'packet.forward': [{ guard: 'isFromClient', actions: 'servePod' }, { actions: 'resumeWebhook' }],
  'server.responded': { actions: 'resumeWebhook' },
  'server.failed': { actions: 'resumeWebhook' },
  'webhooks.answered': { actions: 'resumeWebhook' },
  'work.done': { actions: 'finishAnswer' },
  'memory.exhausted': '#apiserver.killed',
} as const;

/** Makes the transitions for a failed call of a region. */
const onFailure = <Guard extends string, State extends string>(guard: Guard, target: State) => ({
  'etcd.refused': { guard, target },
  'request.expired': { guard, target },
});

/** The reply to a step on a definition: the next step follows. */
const definitionAnswer = {
  guard: 'isOfDefinitions',
  target: 'working',
  reenter: true,
  actions: 'handleDefinitionReply',
} as const;

const unavailable = {
  ...onRequest('refuseUnavailable'),
  'path.check': { actions: 'refuseUnavailable' },
  'access.check': { actions: 'refuseUnavailable' },
  'request.route': { actions: 'refuseUnavailable' },
  'object.watch': { actions: 'refuseWatch' },
  'packet.forward': { guard: 'isFromClient', actions: 'refusePod' },
} as const;

/** The statechart of an API server. */
export const machine = setup({
  types: { events: {} as ApiServerEvent },
  actions: {
    ...actions('bootstrap', 'handleBootstrapReply', 'turnToNextMember', 'startInitialList', 'handlePage'),
    ...actions(
      'subscribe',
      'unsubscribe',
      'beginRequest',
      'checkAccess',
      'refuseUnavailable',
      'resumeRequest',
      'resumeLeased',
      'recordComponentHealth',
      'resumeWebhook',
      'convertEvents',
    ),
    ...actions('probeOwnMember', 'turnToOwnMember'),
    ...actions('beginClientFault', 'noteCount', 'endClientFault'),
    ...actions('servePod', 'refusePod', 'serveToken', 'resumePodRequest', 'askKubelet'),
    ...actions('openWatch', 'refuseWatch', 'dropWatch', 'endWatches'),
    ...actions('openKeyWatch', 'noteKeyWatch', 'forgetKeyWatch', 'handleRevision', 'setCacheLag'),
    ...actions(
      'setLimits',
      'finishAnswer',
      'armClock',
      'switchWatches',
      'runDue',
      'claimCompaction',
      'compact',
      'abandonRequests',
    ),
    ...actions('reconcileDefinitions', 'handleDefinitionReply'),
    ...actions('grantServerLease', 'registerServer', 'renewServerLease', 'revokeServerLease'),
  },
  guards: {
    ...guards('isBootstrapped', 'isListed', 'isOfBootstrap', 'isOfFollowing', 'isOfCompaction'),
    ...guards('isOfDefinitions', 'hasDueDefinitions'),
    ...guards('isOfRequest', 'isOfHealth', 'isOfLease', 'isOfPresence', 'isPresent', 'compacts', 'hasNoRequests'),
    ...guards('isOfOwnMember', 'isOfWebhook', 'isOfPod', 'isFromClient'),
  },
  delays: { ...delays('untilNextDue', 'compactionInterval', 'requestTimeout', 'presenceInterval', 'retry') },
}).createMachine({
  id: 'apiserver',
  initial: 'starting',
  entry: 'setLimits',
  on: { 'fast-forward.switched': { actions: 'switchWatches' } },
  states: {
    starting: {
      initial: 'bootstrapping',
      on: unavailable,
      states: {
        bootstrapping: {
          entry: 'bootstrap',
          always: { guard: 'isBootstrapped', target: '#apiserver.syncing' },
          on: {
            'kv.committed': { guard: 'isOfBootstrap', actions: 'handleBootstrapReply' },
            ...onFailure('isOfBootstrap', 'resting'),
          },
        },
        resting: { entry: 'turnToNextMember', after: { retry: 'bootstrapping' } },
      },
    },
    syncing: {
      initial: 'listing',
      on: unavailable,
      states: {
        listing: {
          entry: 'startInitialList',
          always: { guard: 'isListed', target: '#apiserver.serving' },
          on: {
            'kv.ranged': { guard: 'isOfFollowing', actions: 'handlePage' },
            ...onFailure('isOfFollowing', 'resting'),
          },
        },
        resting: { entry: 'turnToNextMember', after: { retry: 'listing' } },
      },
    },
    serving: {
      type: 'parallel',
      entry: 'subscribe',
      exit: 'unsubscribe',
      on: {
        ...onRequest('beginRequest'),
        'path.check': { actions: 'checkAccess' },
        'access.check': { actions: 'checkAccess' },
        'object.watch': { actions: 'openWatch' },
        'stream.closed': { actions: 'dropWatch' },
        'request.route': { actions: 'servePod' },
        'container.find': { actions: 'askKubelet' },
        'token.project': { actions: 'serveToken' },
        'token.sign': { actions: 'serveToken' },
        'server.drain': 'draining',
        'cache.lag': { actions: 'setCacheLag' },
        'client-fault.begin': { actions: 'beginClientFault' },
        'client-fault.counted': { actions: 'noteCount' },
        'client-fault.end': { actions: 'endClientFault' },
        'events.unconverted': { actions: 'convertEvents' },
        ...answers,
      },
      states: {
        cache: {
          initial: 'connecting',
          states: {
            connecting: {
              entry: 'openKeyWatch',
              on: {
                'watch.created': { target: 'following', actions: 'noteKeyWatch' },
                'watch.compacted': 'relisting',
                'etcd.refused': { guard: 'isOfFollowing', target: 'resting' },
                'stream.broken': 'resting',
              },
            },
            following: {
              exit: 'forgetKeyWatch',
              on: {
                'key.changed': { actions: 'handleRevision' },
                'watch.compacted': 'relisting',
                'stream.broken': 'connecting',
                'kv.ranged': { guard: 'isOfOwnMember', target: 'connecting', actions: 'turnToOwnMember' },
              },
            },
            resting: { entry: 'turnToNextMember', after: { retry: 'connecting' } },
            relisting: {
              entry: 'startInitialList',
              always: { guard: 'isListed', target: 'connecting' },
              on: {
                'kv.ranged': { guard: 'isOfFollowing', actions: 'handlePage' },
                ...onFailure('isOfFollowing', 'restingToList'),
              },
            },
            restingToList: { entry: 'turnToNextMember', after: { retry: 'relisting' } },
          },
        },
        clock: {
          initial: 'ticking',
          states: {
            ticking: {
              entry: 'armClock',
              on: { 'clock.changed': { target: 'ticking', reenter: true } },
              after: { untilNextDue: { target: 'ticking', reenter: true, actions: 'runDue' } },
            },
          },
        },
        compactor: {
          initial: 'unset',
          states: {
            unset: { always: [{ guard: 'compacts', target: 'claiming' }, { target: 'off' }] },
            off: {},
            // The first claim only reads etcd's current revision.
            claiming: {
              entry: 'claimCompaction',
              on: {
                'kv.committed': { guard: 'isOfCompaction', target: 'waiting', actions: 'compact' },
                ...onFailure('isOfCompaction', 'waiting'),
              },
            },
            waiting: { after: { compactionInterval: 'claiming' } },
          },
        },
        // The controllers of CustomResourceDefinitions: accepted names, the Established condition, and deletion.
        definitions: {
          initial: 'unset',
          states: {
            unset: { always: [{ guard: 'hasDueDefinitions', target: 'working' }, { target: 'settled' }] },
            settled: { on: { 'definitions.due': 'working' } },
            working: {
              entry: 'reconcileDefinitions',
              on: {
                'kv.committed': definitionAnswer,
                'kv.ranged': definitionAnswer,
                'request.succeeded': definitionAnswer,
                'request.refused': definitionAnswer,
                ...onFailure('isOfDefinitions', 'resting'),
                'definitions.settled': 'settled',
              },
            },
            resting: { after: { retry: 'working' } },
          },
        },
        presence: {
          initial: 'granting',
          on: onFailure('isOfPresence', '.absent'),
          states: {
            granting: {
              entry: 'grantServerLease',
              on: { 'lease.granted': { guard: 'isOfPresence', target: 'present', actions: 'registerServer' } },
            },
            present: { after: { presenceInterval: 'renewing' } },
            renewing: {
              entry: ['renewServerLease', 'probeOwnMember'],
              on: {
                'lease.described': [
                  { guard: 'isPresent', target: 'present' },
                  { guard: 'isOfPresence', target: 'granting' },
                ],
              },
            },
            absent: { after: { retry: 'granting' } },
          },
        },
      },
    },
    draining: {
      entry: ['endWatches', 'revokeServerLease'],
      always: { guard: 'hasNoRequests', target: 'stopped' },
      on: { ...unavailable, ...answers, 'key.changed': { actions: 'handleRevision' } },
      after: { requestTimeout: { target: 'stopped', actions: 'abandonRequests' } },
    },
    stopped: { type: 'final' },
    // Its machine has no memory left. The kubelet starts it again.
    killed: { type: 'final' },
  },
});
