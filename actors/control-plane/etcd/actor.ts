/** The etcd actor: the statechart of a member with the implementations of its actions, guards and delays. */

import { defineActor } from '../../../protocol/actor.ts';
import { checkInterval } from './auto-compaction.ts';
import { commit, refuseOverdue, reportDiskFault, reportFullDisk, rewriteLog, syncLog, untilOverdue } from './commit.ts';
import { queueForLeader, refuseQueued, resumeQueued } from './leader-wait.ts';
import { nextExpiry } from './lease-expiry.ts';
import { describeLease, revokeExpired, untilNextLease } from './lease-handlers.ts';
import { machine } from './machine.ts';
import {
  giveUpLeadership,
  handleMemberAdd,
  handleMemberPromote,
  handleMemberRemove,
  listMembers,
  logRemoval,
  moveLeader,
} from './membership.ts';
import {
  handleAppend,
  handleAppendReply,
  handleForwardedProposal,
  handleHeartbeat,
  handleHeartbeatReply,
  handleReadIndexRequest,
  installSnapshot,
} from './peer-messages.ts';
import { asVoter, forwardToLeader } from './propose.ts';
import {
  checkQuorumInterval,
  countPreVote,
  countVote,
  forgetLeader,
  handleTimeoutNow,
  handleVoteRequest,
  hasHeardFromLeader,
  keepElectionTimer,
  resetElectionTimer,
  sendHeartbeats,
  startElection,
  startLeading,
  startPreVote,
  stepDown,
  untilElectionTimeout,
} from './raft-role.ts';
import {
  answerDefragment,
  describeMember,
  handleRange,
  handleReadIndex,
  queueLinearizableRead,
  retryReadIndex,
} from './read-handlers.ts';
import { beginServing, finishRecovery, queueUntilReady, readDisk, refuseCorrupt } from './recovery.ts';
import { initialState } from './state.ts';
import { isMember } from './store/members.ts';
import { countPuts, isReadOnly } from './store/txn.ts';
import { hasUnsynced } from './wal.ts';
import { answerProgress, endWatches, notifyProgress, startWatch, stopWatch, syncWatchers } from './watch-handlers.ts';
import {
  autoCompact,
  handleAlarmDisarm,
  handleCompaction,
  handleLeaseGrant,
  handleLeaseRevoke,
  handleTxn,
  refuseForSpace,
  refuseUnlessProposed,
} from './write-handlers.ts';

/** A member of etcd. */
export const etcd = defineActor({
  kind: 'etcd',
  machine,
  initialState,
  fastForward: {
    stops: ['heartbeatInterval', 'quorumInterval', 'untilImpatient'],
    // Its streams are the API servers' watches of all keys.
    missedOn: () => ({ carries: '' }),
    isTold: true,
  },
  implementations: {
    actions: {
      readDisk,
      keepElectionTimer,
      finishRecovery,
      beginServing,
      queueUntilReady,
      refuseCorrupt,
      syncLog,
      commit,
      rewriteLog,
      reportDiskFault,
      refuseOverdue,
      takeTxn: asVoter(handleTxn),
      takeCompaction: asVoter(handleCompaction),
      takeGrant: asVoter(handleLeaseGrant),
      takeRevocation: asVoter(handleLeaseRevoke),
      takeDisarm: asVoter(handleAlarmDisarm),
      refuseForSpace,
      reportFullDisk,
      refuseForFullDisk: refuseUnlessProposed('NoSpace'),
      refuseAsStopped: refuseUnlessProposed('Stopped'),
      giveUpLeadership,
      handleRange,
      handleReadIndex,
      retryReadIndex,
      describeMember,
      answerDefragment,
      // As etcd's `ensureLeadership`: a leader that was deposed without knowing it must not extend a lease.
      renewLease: forwardToLeader(queueLinearizableRead),
      describeLease: forwardToLeader(describeLease),
      takeAdd: forwardToLeader(handleMemberAdd),
      takePromotion: forwardToLeader(handleMemberPromote),
      takeRemoval: forwardToLeader(handleMemberRemove),
      moveLeader: forwardToLeader(moveLeader),
      listMembers,
      logRemoval,
      revokeExpired,
      startWatch,
      stopWatch,
      answerProgress,
      syncWatchers,
      notifyProgress,
      endWatches,
      resetElectionTimer,
      forgetLeader,
      startPreVote,
      startElection,
      countPreVote,
      countVote,
      handleVoteRequest,
      handleTimeoutNow,
      startLeading,
      stepDown,
      sendHeartbeats,
      checkQuorumInterval,
      handleForwardedProposal,
      handleReadIndexRequest,
      handleAppend,
      handleHeartbeat,
      installSnapshot,
      handleAppendReply,
      handleHeartbeatReply,
      queueForLeader,
      resumeQueued,
      refuseQueued,
      autoCompact,
    },
    guards: {
      isCorrupt: (self) => self.state.corruption !== '',
      isFresh: (self) => self.disk.files().length === 0,
      hasUnsynced: ({ state: { wal, raft } }) => hasUnsynced(wal) || raft.outbox.held.length > 0,
      isAlone: ({ state: { raft } }) => raft.voters.length === 1 && raft.voters[0] === raft.id,
      isVoter: ({ state: { raft } }) => raft.voters.includes(raft.id),
      isRemoved: ({ address, state: { store } }) =>
        store.members.voters.length > 0 && !isMember(store.members, address),
      hasNoPeers: ({ state: { raft } }) => raft.progress.size === 0,
      hasHeard: hasHeardFromLeader,
      hasProposals: (self) => self.state.proposals.waiting.size > 0,
      isOutOfSpace: (self) => self.state.store.noSpace.length > 0,
      hasSpace: (self) => self.state.store.noSpace.length === 0,
      // As the system says it: ENOSPC, or EDQUOT for this user.
      isDiskFull: (_self, { body }) => /no space left on device|quota exceeded/i.test(body.message),
      isLeftBehind: ({ state: { raft, wal } }) => raft.commit > wal.durable,
      writesData: (_self, { body }) => !isReadOnly(body),
      addsData: (_self, { body }) => countPuts(body.success) + countPuts(body.failure) > 0,
      hasLeases: (self) => nextExpiry(self.state.leaseClock) !== undefined,
      hasWatchesBehind: (self) => self.state.watches.behind.size > 0,
      compactsItself: (self) => self.state.retention !== undefined,
    },
    delays: {
      untilOverdue,
      untilImpatient: untilElectionTimeout,
      electionTimeout: (self) => self.state.raft.patienceMs,
      heartbeatInterval: (self) => self.state.flags['heartbeat-interval'],
      quorumInterval: (self) => self.state.flags['election-timeout'],
      // As etcd's `maxNoLeaderCnt`: three times an election timeout.
      leaderlessGrace: (self) => 3 * self.state.flags['election-timeout'],
      untilNextLease,
      // As etcd: up to a tenth is added at random, so that members and watches do not all send at once.
      progressInterval: (self) => self.state.flags['watch-progress-notify-interval'] * (1 + self.random() / 10),
      lookInterval: (self) => checkInterval(self.state.retention!),
    },
  },
});
