/**
 * etcd, one member of a group of 1, 3 or 5: a store of all cluster state that never loses acknowledged data.
 *
 *   recovering ──────────────► serving (all regions at once)            corrupt
 *     reading ─► syncing          raft         follower ─► preCandidate ─► candidate ─► leader (raft/raft-states.ts)
 *        │         ⇅              leadership   led ⇄ leaderless ─► forsaken
 *        │       faulted          log          idle ⇄ syncing → faulted    refuses everything
 *        ▼                        requests     none ⇄ waiting
 *     corrupt                     quota        withinQuota ⇄ exceeded; diskFull ─► standingAside
 *                                 leases       none ⇄ running
 *                                 watches      closed ─► open: synced ⇄ behind
 *                                 progress     ticking
 *                                 compaction   off | looking
 *
 * A write goes through any member into the leader's log, and from there to all others. It is committed when a majority
 * has stored it durably. Then each member applies it and notifies its watchers, and the member that received the
 * request replies. Writes that arrive during a sync share the next one (group commit). A read waits until the leader
 * has confirmed that it still leads, and until everything committed by then is applied. A failed sync is retried with
 * all it covered. While the disk is full, reads go on and new writes are refused; if the other members go on without this
 * one, it sends its clients to them. Requests that wait too long are refused as timed out, though they may still take
 * effect. Requests during recovery wait for its end.
 */

import { actions, delays, guards } from '../../../protocol/declare-names.ts';
import { setup } from '../../../protocol/setup.ts';
import type { EtcdEvent } from './events.ts';
import { raftStates } from './raft/raft-states.ts';

/** The statechart of a member. */
export const machine = setup({
  types: { events: {} as EtcdEvent },
  actions: {
    ...actions('readDisk', 'finishRecovery', 'beginServing', 'queueUntilReady', 'refuseCorrupt'),
    ...actions('syncLog', 'commit', 'rewriteLog', 'reportDiskFault', 'refuseOverdue'),
    ...actions('takeTxn', 'takeCompaction', 'takeGrant', 'takeRevocation', 'takeDisarm', 'refuseForSpace'),
    ...actions('reportFullDisk', 'refuseForFullDisk', 'refuseAsStopped', 'giveUpLeadership'),
    ...actions('handleRange', 'describeMember', 'answerDefragment', 'autoCompact'),
    ...actions('renewLease', 'describeLease', 'revokeExpired'),
    ...actions('startWatch', 'stopWatch', 'answerProgress', 'syncWatchers', 'notifyProgress', 'endWatches'),
    ...actions(
      'resetElectionTimer',
      'keepElectionTimer',
      'forgetLeader',
      'startPreVote',
      'startElection',
      'countPreVote',
      'countVote',
      'handleVoteRequest',
      'handleTimeoutNow',
    ),
    ...actions(
      'startLeading',
      'stepDown',
      'sendHeartbeats',
      'checkQuorumInterval',
      'handleForwardedProposal',
      'handleReadIndexRequest',
    ),
    ...actions('takeAdd', 'takePromotion', 'takeRemoval', 'moveLeader', 'listMembers', 'logRemoval'),
    ...actions('handleAppend', 'handleHeartbeat', 'installSnapshot', 'handleAppendReply', 'handleHeartbeatReply'),
    ...actions('queueForLeader', 'resumeQueued', 'refuseQueued', 'handleReadIndex', 'retryReadIndex'),
  },
  guards: {
    ...guards(
      'isCorrupt',
      'isFresh',
      'hasUnsynced',
      'isOutOfSpace',
      'hasSpace',
      'addsData',
      'isDiskFull',
      'isLeftBehind',
      'writesData',
    ),
    ...guards(
      'hasLeases',
      'hasWatchesBehind',
      'compactsItself',
      'isRemoved',
      'isAlone',
      'isVoter',
      'hasNoPeers',
      'hasHeard',
      'hasProposals',
    ),
  },
  delays: {
    ...delays('untilOverdue', 'untilNextLease', 'progressInterval', 'lookInterval'),
    ...delays('untilImpatient', 'electionTimeout', 'heartbeatInterval', 'quorumInterval', 'leaderlessGrace'),
  },
}).createMachine({
  id: 'etcd',
  initial: 'recovering',
  states: {
    recovering: {
      initial: 'reading',
      on: { '*': { actions: 'queueUntilReady' } },
      states: {
        reading: {
          entry: 'readDisk',
          always: [
            { guard: 'isCorrupt', target: '#etcd.corrupt' },
            { guard: 'isRemoved', target: '#etcd.removed' },
            { guard: 'isFresh', target: '#etcd.serving' },
            { target: 'syncing' },
          ],
        },
        syncing: {
          entry: 'syncLog',
          on: { 'disk.synced': { target: '#etcd.serving', actions: 'finishRecovery' }, 'disk.failed': 'faulted' },
        },
        faulted: { entry: 'reportDiskFault', after: { 1000: { target: 'syncing', actions: 'rewriteLog' } } },
      },
    },
    serving: {
      type: 'parallel',
      entry: 'beginServing',
      on: {
        'kv.range': { actions: 'handleRange' },
        'raft.readable': { actions: 'handleReadIndex' },
        'request.expired': { actions: 'retryReadIndex' },
        'kv.compact': { actions: 'takeCompaction' },
        'lease.revoke': { actions: 'takeRevocation' },
        'lease.keep-alive': { actions: 'renewLease' },
        'lease.describe': { actions: 'describeLease' },
        'member.describe': { actions: 'describeMember' },
        'member.list': { actions: 'listMembers' },
        'member.add': { actions: 'takeAdd' },
        'member.promote': { actions: 'takePromotion' },
        'member.remove': { actions: 'takeRemoval' },
        'leader.move': { actions: 'moveLeader' },
        'member.removed': { target: '#etcd.removed' },
        'storage.defragment': { actions: 'answerDefragment' },
        'alarm.disarm': { actions: 'takeDisarm' },
      },
      states: {
        raft: raftStates,
        leadership: {
          initial: 'leaderless',
          states: {
            led: {
              // One leader may follow another without a time in between.
              on: { 'leader.lost': 'leaderless', 'leader.found': { actions: 'resumeQueued' } },
            },
            leaderless: {
              on: { 'leader.found': { target: 'led', actions: 'resumeQueued' } },
              after: { leaderlessGrace: 'forsaken' },
            },
            // Clients that send requests or watch here should try another member.
            forsaken: {
              entry: ['endWatches', 'refuseQueued'],
              on: { 'leader.found': { target: 'led', actions: 'resumeQueued' } },
              after: { 1000: { target: 'forsaken', reenter: true } },
            },
          },
        },
        requests: {
          initial: 'none',
          states: {
            none: { always: { guard: 'hasProposals', target: 'waiting' } },
            waiting: { after: { untilOverdue: { target: 'none', actions: 'refuseOverdue' } } },
          },
        },
        log: {
          initial: 'idle',
          states: {
            idle: { always: { guard: 'hasUnsynced', target: 'syncing' } },
            syncing: {
              entry: 'syncLog',
              on: {
                'disk.synced': { target: 'idle', actions: 'commit' },
                'disk.failed': [{ guard: 'isDiskFull', target: 'full' }, { target: 'faulted' }],
              },
            },
            faulted: {
              entry: 'reportDiskFault',
              after: { 1000: { target: 'syncing', actions: 'rewriteLog' } },
            },
            // Nothing that was written is lost: the next sync has it all.
            full: { entry: 'reportFullDisk', after: { 1000: 'syncing' } },
          },
        },
        quota: {
          initial: 'withinQuota',
          states: {
            withinQuota: {
              always: { guard: 'isOutOfSpace', target: 'exceeded' },
              on: {
                'kv.txn': { actions: 'takeTxn' },
                'lease.grant': { actions: 'takeGrant' },
                'disk.failed': { guard: 'isDiskFull', target: 'diskFull' },
              },
            },
            exceeded: {
              always: { guard: 'hasSpace', target: 'withinQuota' },
              on: {
                'kv.txn': [{ guard: 'addsData', actions: 'refuseForSpace' }, { actions: 'takeTxn' }],
                'lease.grant': { actions: 'refuseForSpace' },
                'disk.failed': { guard: 'isDiskFull', target: 'diskFull' },
              },
            },
            // Without room for the log, not even a deletion can be kept.
            diskFull: {
              always: { guard: 'isLeftBehind', target: 'standingAside' },
              on: {
                'kv.txn': [{ guard: 'writesData', actions: 'refuseForFullDisk' }, { actions: 'takeTxn' }],
                'lease.grant': { actions: 'refuseForFullDisk' },
                'disk.synced': 'withinQuota',
              },
            },
            // etcd ends on a full disk, and so its clients move to the members that have room.
            standingAside: {
              entry: ['giveUpLeadership', 'endWatches'],
              on: {
                'kv.range': { actions: 'refuseAsStopped' },
                'kv.txn': { actions: 'refuseAsStopped' },
                'lease.grant': { actions: 'refuseAsStopped' },
                'disk.synced': 'withinQuota',
              },
              after: { 1000: { target: 'standingAside', reenter: true } },
            },
          },
        },
        leases: {
          initial: 'none',
          states: {
            none: { always: { guard: 'hasLeases', target: 'running' } },
            running: {
              on: { 'lease.scheduled': { target: 'running', reenter: true } },
              after: { untilNextLease: { target: 'none', actions: 'revokeExpired' } },
            },
          },
        },
        watches: {
          // After a start, a member knows the past only up to its snapshot, until it learns what is committed.
          initial: 'closed',
          on: { 'stream.closed': { actions: 'stopWatch' } },
          states: {
            closed: {
              on: {
                'key.watch': { actions: 'queueForLeader' },
                'log.caught-up': { target: 'open', actions: 'resumeQueued' },
              },
            },
            open: {
              initial: 'synced',
              on: {
                'key.watch': { actions: 'startWatch' },
                'watch.progress': { actions: 'answerProgress' },
              },
              states: {
                synced: { always: { guard: 'hasWatchesBehind', target: 'behind' } },
                behind: { after: { 10: { target: 'synced', actions: 'syncWatchers' } } },
              },
            },
          },
        },
        progress: {
          initial: 'ticking',
          states: {
            ticking: { after: { progressInterval: { target: 'ticking', reenter: true, actions: 'notifyProgress' } } },
          },
        },
        compaction: {
          initial: 'unset',
          states: {
            unset: { always: [{ guard: 'compactsItself', target: 'looking' }, { target: 'off' }] },
            off: {},
            looking: { after: { lookInterval: { target: 'looking', reenter: true, actions: 'autoCompact' } } },
          },
        },
      },
    },
    corrupt: { on: { '*': { actions: 'refuseCorrupt' } } },
    removed: { type: 'final', entry: 'logRemoval' },
  },
});
