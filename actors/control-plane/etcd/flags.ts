/** The flags of etcd, with their own names and defaults. */

import { atLeast, choice, defineFlags, type FlagValues, number, period, text } from '../../../protocol/flags.ts';

/** The definitions of etcd's flags. */
export const flags = defineFlags({
  'heartbeat-interval': atLeast(1, number(100, "Time between the leader's heartbeats, in ms.")),
  'election-timeout': atLeast(
    5,
    number(
      1000,
      'Time without a heartbeat before an election starts, in ms. A lease lasts at least 1.5 times as long.',
    ),
  ),
  'snapshot-count': number(10_000, 'Number of committed transactions that triggers a snapshot and truncates the log.'),
  'quota-backend-bytes': number(
    0,
    'Database size above which writes are rejected; 0 means 2 GiB, negative means no limit.',
  ),
  'initial-cluster-state': choice(
    ['new', 'existing'],
    'new',
    'Whether a member without data bootstraps a new cluster or joins an existing one.',
  ),
  'read-only-option': choice(
    ['safe', 'lease-based'],
    'safe',
    'How a leader confirms its leadership before a read: by quorum, or by its lease (raft.ReadOnlyOption).',
  ),
  'max-learners': number(1, 'Maximum number of learners (non-voting members).'),
  'max-txn-ops': number(128, 'Maximum number of operations in a transaction.'),
  'max-request-bytes': number(1.5 * 1024 * 1024, 'Maximum size of a client request.'),
  'auto-compaction-mode': choice(
    ['periodic', 'revision'],
    'periodic',
    'Whether auto-compaction-retention is a duration or a number of revisions.',
  ),
  'auto-compaction-retention': text(
    '0',
    'how much history is kept: 0 for all, 5m (or hours without a unit), or a number of revisions',
  ),
  'watch-progress-notify-interval': period('10m', 'Interval of progress notifications for watches that request them.'),
});

/** The values of a member's flags. */
export type EtcdFlags = FlagValues<typeof flags>;
