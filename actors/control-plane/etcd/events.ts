/** The events of an etcd member's statechart. */

import type { WithNote } from '../../../protocol/message.ts';
import type * as etcd from '../../../protocol/messages/etcd.ts';
import type * as raft from '../../../protocol/messages/raft.ts';
import type {
  DiskFailed,
  DiskSynced,
  FastForwardSwitched,
  RequestExpired,
  StreamClosed,
} from '../../../protocol/messages/system.ts';
import type { SyncPoint } from './wal.ts';

type ClientRequest =
  | etcd.KvRange
  | etcd.KvTxn
  | etcd.KvCompact
  | etcd.LeaseGrant
  | etcd.LeaseRevoke
  | etcd.LeaseKeepAlive
  | etcd.LeaseDescribe
  | etcd.KeyWatch
  | etcd.WatchProgress
  | etcd.MemberDescribe
  | etcd.MemberList
  | etcd.MemberAdd
  | etcd.MemberPromote
  | etcd.MemberRemove
  | etcd.LeaderMove
  | etcd.StorageDefragment
  | etcd.AlarmDisarm;

type PeerMessage =
  | raft.RaftVote
  | raft.RaftVoted
  | raft.RaftAppend
  | raft.RaftAppended
  | raft.RaftHeartbeat
  | raft.RaftHeard
  | raft.RaftSnapshot
  | raft.RaftTimeoutNow
  | raft.RaftPropose
  | raft.RaftRead
  | raft.RaftReadable;

type InternalEvent =
  | { type: 'term.passed' }
  | { type: 'election.won' }
  | { type: 'election.lost' }
  | { type: 'leadership.offered' }
  | { type: 'quorum.lost' }
  | { type: 'leader.heard' }
  | { type: 'leader.found' }
  | { type: 'leader.lost' }
  | { type: 'members.changed' }
  | { type: 'member.removed' }
  | { type: 'log.caught-up' }
  | { type: 'lease.scheduled' };

/** What a member receives, and what it raises itself. */
export type EtcdEvent =
  | ClientRequest
  | PeerMessage
  | RequestExpired
  | StreamClosed
  | FastForwardSwitched
  | WithNote<DiskSynced, SyncPoint>
  | DiskFailed
  | InternalEvent;
