/**
 * The life of one NATS server of a served cluster. It does no I/O: `tasks.ts` looks and acts, and reports with events.
 *
 *   ──► meetingPeers ──► launching ──► running ◄── the operator keeps it ── superseded (a peer has restored the cluster)
 *
 *   running, its role:     alone ──► forming ──┐        ┌ checking, waiting, electing ──► stuck ┐ ◄──► serving
 *                          standingBy ─────────┴► member└ refilling               (unsettled)   ┘ ◄──► rebuilding
 *   running, its process:  up ──► probingDisk ──► restarting, replacingStore;  up ◄──► diskFull, cutOff
 */

import { setup } from 'xstate';
import { actions, guards, initialContext, types } from './decisions.ts';
import type { ServerTasks } from './tasks.ts';

/** The statechart of a server. */
export const serverMachine = setup({ types, actors: {} as ServerTasks, actions, guards }).createMachine({
  id: 'server',
  context: ({ input }) => initialContext(input),
  initial: 'new',
  on: {
    'admissions.changed': { actions: 'recordAdmissions' },
    'servers.sighted': [
      { guard: 'showsSuccessor', target: '.superseded', actions: 'recordSuccessor' },
      { actions: 'warnOfSightings' },
    ],
    'machine.revoked': '.revoked',
  },
  states: {
    new: {
      always: [
        { guard: 'isSuperseded', target: 'superseded' },
        { guard: 'hasLaunched', target: 'running' },
        { target: 'meetingPeers' },
      ],
    },
    meetingPeers: {
      invoke: { src: 'meetPeers', input: ({ context }) => context.admissions },
      on: {
        'peers.met': { target: 'launching', actions: 'planLaunch' },
        'task.failed': { target: 'failed', actions: 'recordError' },
      },
    },
    launching: {
      invoke: { src: 'launch', input: ({ context }) => context.launch },
      on: {
        'task.done': { target: 'running', actions: 'recordLaunch' },
        'task.failed': { target: 'failed', actions: 'recordError' },
      },
    },
    running: {
      type: 'parallel',
      invoke: { src: 'watchPredecessor' },
      always: { guard: 'isRevoked', target: 'revoked' },
      states: {
        role: {
          initial: 'alone',
          states: {
            alone: {
              invoke: { src: 'watchPeerAddresses' },
              always: [
                { guard: 'isReplicated', target: 'member' },
                { guard: 'isNewcomer', target: 'standingBy' },
                { guard: 'hasThreeServers', target: 'forming' },
              ],
            },
            forming: {
              invoke: [{ src: 'form' }, { src: 'watchPeerAddresses' }],
              on: { 'forming.delayed': { actions: 'warnOfDelay' } },
              always: [
                { guard: 'isReplicated', target: 'member' },
                { guard: 'lacksServers', target: 'alone' },
              ],
            },
            standingBy: {
              invoke: { src: 'standBy' },
              on: { 'forming.delayed': { actions: 'warnOfDelay' } },
              always: { guard: 'isReplicated', target: 'member' },
            },
            member: {
              invoke: [
                { src: 'followAdmissions' },
                { src: 'keepStreams' },
                { src: 'watchLinks' },
                { src: 'watchPeerAddresses' },
              ],
              initial: 'unsettled',
              states: {
                unsettled: {
                  invoke: { src: 'watchStoreAndPeers' },
                  initial: 'checking',
                  on: {
                    'peers.met': [
                      { guard: 'needsGeneration', target: 'rebuilding', actions: 'recordPeers' },
                      { actions: 'recordPeers' },
                    ],
                    'store.checked': [
                      { guard: 'isSettled', target: 'serving' },
                      { guard: 'isRefilled', target: 'serving', actions: 'markRefilled' },
                      { guard: 'storeWorks', target: '.refilling' },
                      { guard: 'lacksLeader', target: '.electing', actions: 'recordElection' },
                      { target: '.waiting' },
                    ],
                  },
                  states: {
                    checking: {
                      on: { 'peers.met': { guard: 'hasMetNoPeer', target: 'waiting', actions: 'recordPeers' } },
                    },
                    waiting: {},
                    electing: {
                      on: { 'store.checked': [{ guard: 'isStuck', target: 'stuck' }, { guard: 'lacksLeader' }] },
                    },
                    stuck: {
                      on: {
                        'store.checked': { guard: 'lacksLeader' },
                        'peers.met': { guard: 'isStuckWithPeer', target: '#rebuilding', actions: 'recordStuckPeers' },
                      },
                    },
                    refilling: {},
                  },
                },
                serving: {
                  invoke: { src: 'watchStore' },
                  on: { 'store.checked': [{ guard: 'isSettled' }, { target: 'unsettled', actions: 'forgetPeers' }] },
                },
                rebuilding: {
                  id: 'rebuilding',
                  entry: 'forgetLag',
                  invoke: { src: 'beginGeneration', input: ({ context }) => context.generation },
                  on: { 'generation.begun': 'unsettled' },
                },
              },
            },
          },
        },
        process: {
          initial: 'up',
          on: { 'store.checked': { actions: 'recordLag' } },
          states: {
            up: {
              entry: 'resumeServer',
              invoke: { src: 'watchHealth' },
              on: {
                'disk.filled': { guard: 'hasPeers', target: 'diskFull', actions: 'warnOfFullDisk' },
                'links.checked': { guard: 'isLinkCut', target: 'cutOff', actions: 'warnOfCutLink' },
                'health.checked': [
                  { guard: 'isProblemLasting', target: 'probingDisk', actions: 'countProblem' },
                  { actions: ['countProblem', 'forgetRestarts'] },
                ],
              },
            },
            probingDisk: {
              invoke: { src: 'probeDisk' },
              on: {
                'disk.probed': [
                  { guard: 'hasDiskProblem', target: 'up', actions: ['warnOfDisk', 'forgetRestarts'] },
                  { guard: 'isBackingOff', target: 'up', actions: 'countSkippedCheck' },
                  { guard: 'hasRestarted', target: 'replacingStore', actions: 'countRestart' },
                  { target: 'restarting', actions: 'countRestart' },
                ],
              },
            },
            restarting: { invoke: { src: 'restart' }, on: { 'server.restarted': 'up' } },
            replacingStore: {
              invoke: { src: 'replaceStore', input: ({ context }) => context.repairs.problem ?? '' },
              on: { 'server.restarted': 'up' },
            },
            diskFull: { invoke: { src: 'waitForSpace' }, on: { 'disk.freed': 'up' } },
            cutOff: {
              invoke: { src: 'suspend' },
              on: { 'links.checked': [{ guard: 'isLinkCut' }, { target: 'up', actions: 'reportMendedLink' }] },
            },
          },
        },
      },
    },
    superseded: {
      entry: 'warnOfSuccessor',
      invoke: { src: 'standAside', input: ({ context }) => context.successor },
      on: { 'cluster.kept': { target: 'new', actions: 'overruleSuccessor' } },
    },
    revoked: { invoke: { src: 'suspend' } },
    failed: {},
  },
});
