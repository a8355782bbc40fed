/**
 * The role of a member in its Raft group, a region of its statechart (Raft, Figure 4; pre-vote: thesis §9.6).
 *
 *                 ┌────────── lost, or a leader is heard ────────────┐
 *                 ▼                                                  │
 *            follower ── hears no leader ──► preCandidate ── won ──► candidate ── won ──► leader
 *                 ▲                              ▲  │ ▲                 │                   │
 *                 │                              └──┘ └─── no result ───┘                   │
 *                 └─────────────── a later term, or no majority answers ────────────────────┘
 *
 * The only voter becomes a candidate at once, without a pre-vote.
 */

/** The region, for a parallel state of a chart with the id `etcd`. */
export const raftStates = {
  initial: 'follower',
  on: {
    'raft.vote': { actions: 'handleVoteRequest' },
    'raft.append': { actions: 'handleAppend' },
    'raft.heartbeat': { actions: 'handleHeartbeat' },
    'raft.snapshot': { actions: 'installSnapshot' },
    'fast-forward.switched': { actions: 'keepElectionTimer' },
    'term.passed': { target: '.follower' },
  },
  states: {
    follower: {
      entry: 'resetElectionTimer',
      always: { guard: 'isAlone', target: 'candidate' },
      on: {
        'raft.timeout-now': { actions: 'handleTimeoutNow' },
        'leadership.offered': { target: 'candidate' },
      },
      after: {
        untilImpatient: [
          { guard: 'hasHeard', target: 'follower', reenter: true },
          { guard: 'isVoter', target: 'preCandidate' },
          { target: 'follower', reenter: true, actions: 'forgetLeader' },
        ],
      },
    },
    preCandidate: {
      entry: 'startPreVote',
      on: {
        'raft.voted': { actions: 'countPreVote' },
        'election.won': { target: 'candidate' },
        'election.lost': { target: 'follower' },
        'leader.heard': { target: 'follower' },
      },
      after: { electionTimeout: { target: 'preCandidate', reenter: true } },
    },
    candidate: {
      entry: 'startElection',
      on: {
        'raft.voted': { actions: 'countVote' },
        'election.won': { target: 'leader' },
        'election.lost': { target: 'follower' },
        'leader.heard': { target: 'follower' },
      },
      // The only voter's own vote decides the election, as soon as it is durable.
      after: { electionTimeout: [{ guard: 'isAlone' }, { target: 'preCandidate' }] },
    },
    leader: {
      entry: 'startLeading',
      exit: 'stepDown',
      initial: 'unset',
      on: {
        'raft.appended': { actions: 'handleAppendReply' },
        'raft.heard': { actions: 'handleHeartbeatReply' },
        'raft.propose': { actions: 'handleForwardedProposal' },
        'raft.read': { actions: 'handleReadIndexRequest' },
        'leader.heard': { target: 'follower' },
        'quorum.lost': { target: 'follower' },
        'members.changed': { target: '.unset' },
      },
      states: {
        unset: { always: [{ guard: 'hasNoPeers', target: 'alone' }, { target: 'followed' }] },
        alone: {},
        followed: {
          type: 'parallel',
          states: {
            heartbeat: {
              initial: 'beating',
              states: {
                beating: {
                  after: { heartbeatInterval: { target: 'beating', reenter: true, actions: 'sendHeartbeats' } },
                },
              },
            },
            quorum: {
              initial: 'counting',
              states: {
                counting: {
                  after: { quorumInterval: { target: 'counting', reenter: true, actions: 'checkQuorumInterval' } },
                },
              },
            },
          },
        },
      },
    },
  },
} as const;
