/**
 * The leader's knowledge of a follower's log, and how much it may send to it (etcd's `tracker.Progress`; Raft §5.3).
 */

/**
 * probe: it is unknown where the logs agree, so one append is sent at a time; replicate: it is known, so entries are
 * sent as they arrive, many at once; snapshot: the follower is so far behind that a snapshot is on its way.
 */
export type ReplicationState = 'probe' | 'replicate' | 'snapshot';

/** What a leader knows of one follower. */
export interface Progress {
  mode: ReplicationState;
  /** The last entry known to be durable on the follower. */
  match: number;
  /** The next entry to send. */
  next: number;
  /** In `probe`: an append is unanswered, and no other is sent before its reply or that to a later heartbeat. */
  isPaused: boolean;
  /** In `probe`: when that append was sent, in ms since boot. */
  probedAt: number;
  /** In `replicate`: the last index of each unanswered append. */
  inflight: number[];
  /** In `snapshot`: the index of the snapshot, and when it was sent, in ms since boot. */
  snapshot: number;
  snapshotAt: number;
  /** Whether it has sent anything since the last quorum check, and whether it had in the interval before. */
  isActive: boolean;
  isRecent: boolean;
  /** The last read round it has confirmed, and when the last heartbeat that it answered was sent, in ms since boot. */
  read: number;
  promisedAt: number;
}

/** How many appends to one follower may be unanswered. As etcd's `maxInflightMsgs`. */
export const inflightMax = 512;
/** How many entries one append may contain, and how many bytes if it has several. As etcd's `maxSizePerMsg`. */
export const entriesMax = 512;
export const appendBytesMax = 1024 * 1024;

/** Creates the progress of a follower whose log is assumed to be as long as the leader's (§5.3). */
export function makeProgress(next: number): Progress {
  return {
    mode: 'probe',
    match: 0,
    next,
    isPaused: false,
    probedAt: 0,
    inflight: [],
    snapshot: 0,
    snapshotAt: 0,
    isActive: true,
    isRecent: true,
    read: 0,
    promisedAt: Number.NEGATIVE_INFINITY,
  };
}

/** Returns whether nothing more may be sent at the moment. */
export function isPaused({ mode, isPaused, inflight }: Progress): boolean {
  if (mode === 'probe') return isPaused;
  return mode === 'snapshot' || inflight.length >= inflightMax;
}

/** Records that an append was sent. */
export function recordSent(progress: Progress, last: number, count: number, nowMs: number): void {
  if (progress.mode === 'probe') {
    progress.isPaused = true;
    progress.probedAt = nowMs;
    return;
  }
  if (count === 0) return;
  progress.next = last + 1;
  progress.inflight.push(last);
}

/** Records that the follower has everything up to an index. Returns whether that is new. */
export function recordMatch(progress: Progress, index: number): boolean {
  if (index < progress.match) return false;
  progress.isPaused = false;
  const arrived = progress.inflight.findIndex((last) => last > index);
  progress.inflight.splice(0, arrived < 0 ? progress.inflight.length : arrived);
  const isNews = index > progress.match;
  if (isNews) progress.match = index;
  progress.next = Math.max(progress.next, progress.match + 1);
  const isAgreed = progress.mode === 'probe' || (progress.mode === 'snapshot' && index >= progress.snapshot);
  if (isAgreed) {
    progress.mode = 'replicate';
    progress.inflight = [];
    progress.next = progress.match + 1;
  }
  return isNews;
}

/** Records a refused append and goes back to where the logs may agree. Returns false for an outdated reply. */
export function recordRefusal(progress: Progress, refused: number, next: number): boolean {
  if (progress.mode === 'replicate') {
    if (refused <= progress.match) return false;
    probeFrom(progress, progress.match + 1);
    return true;
  }
  if (progress.mode === 'snapshot' || refused !== progress.next - 1) return false;
  // It refuses an entry that it has acknowledged, so it has lost its data, and nothing is known about its log.
  if (refused === progress.match) progress.match = 0;
  progress.next = Math.max(progress.match + 1, Math.min(refused, next));
  progress.isPaused = false;
  return true;
}

/** Starts to probe again where the logs agree. */
export function probeFrom(progress: Progress, next: number): void {
  progress.mode = 'probe';
  progress.next = next;
  progress.isPaused = false;
  progress.inflight = [];
}
