/** What an actor declares so that a run with `fastForward` can leave out its repetitions, and how such a run logs it. */

/** A timer that repeats without changing anything. */
export interface Repetition {
  /** Its period. */
  readonly everyMs: number;
  /** For how long it changes nothing; by default until something else happens to the actor. */
  readonly forMs?: number | undefined;
  /**
   * What it sends each time. It is left out only while the receiver `answers` it the same way and the machine is not
   * busy, and returns as soon as any actor on its way gets an event.
   */
  readonly asks?: Question;
}

/** A message with `skipsHops`, and the time within which its answer has to come. */
export interface Question {
  readonly to: string;
  readonly message: { readonly type: string; readonly body: unknown };
  readonly withinMs: number;
}

/** For how long an answer stays the same, and the processor time of each. That time still counts as used. */
export interface SteadyAnswer {
  readonly forMs: number;
  readonly workMs: number;
}

/** The longest time for which heartbeats are left out, in ms. It limits the age of a Lease. */
export const longestSkipMs = 3_600_000;

/** The ms since the last heartbeat that wrote an object, by `resource/namespace/name` or `resource/name`. */
export type HeartbeatAges = Readonly<Record<string, number>>;

/** Returns the key of a Lease in `HeartbeatAges`. */
export function leaseKey(name: string, namespace = 'kube-node-lease'): string {
  return `leases.coordination.k8s.io/${namespace}/${name}`;
}

/** A heartbeat that renews a Lease. */
export interface Renewal<Self> {
  readonly delay: string;
  /** Its period, unless the engine has measured it together with the time that the request takes. */
  everyMs(self: Self): number;
  /** Returns the actor's last heartbeats, given the ms since this one. */
  writes(self: Self, agoMs: number): HeartbeatAges;
  /** Lets one actor renew for others, also without `fastForward`. That one gets `renewals.shared`. */
  readonly sharing?: {
    /** The types of its two messages. An actor that a fault on these can reach renews by itself. */
    readonly request: string;
    readonly reply: string;
    isAllowed(self: Self): boolean;
  };
}

/** What was left out on a stream. */
export interface MissedMessages {
  /** It passes on the heartbeats with this key, or whose keys begin with these parts. Empty for all. */
  readonly carries: string;
  /** The ms since its last other message, and since it would have been reopened. */
  readonly sentAgoMs?: number | undefined;
  readonly openedAgoMs?: number;
}

/** The repetitions of an actor. Timers are named by their delays. No function may change or send anything. */
export interface Repetitions<Self> {
  /** A heartbeat that returns at its own phase. Actors with `hearsHeartbeats` learn when the last one would have been. */
  readonly renews?: Renewal<Self>;
  /**
   * Waits of random length, and the heartbeats and timeouts that go with them. They stand still together, and then
   * continue with the time that they had left.
   */
  readonly stops?: readonly string[];
  /** Returns what a stream that it serves has missed, when fast-forwarding ends. */
  readonly missedOn?: (self: Self, stream: { from: string; stream: number }) => MissedMessages | undefined;
  /**
   * Timers that nobody waits for. Each function is asked when its timer is due; undefined lets it fire. A timer that is
   * left out returns at its own phase, as soon as the actor gets any other event or fast-forwarding ends.
   */
  readonly skips?: Readonly<Record<string, (self: Self) => Repetition | undefined>>;
  /** Returns how it answers a repeated question until its next event; undefined if the answer may change or be late. */
  readonly answers?: (self: Self, question: Question, chartState: unknown) => SteadyAnswer | undefined;
  /** Returns whether fast-forwarding may begin. `calmMs` is the time since the last disturbance. */
  readonly isIdle?: (self: Self, calmMs: number) => boolean;
  /** Whether the actor gets `fast-forward.switched`. `renews`, `stops` and `missedOn` need it. */
  readonly isTold?: boolean;
  /** Whether that message has the last heartbeats. */
  readonly hearsHeartbeats?: boolean;
}

const delays = new Map<string, string>();

/** Returns the name of a timer's delay. XState names the timer `xstate.after.<delay>.<state>`. */
export function delayOf(timer: string): string {
  return delays.getOrInsertComputed(timer, () => timer.split('.')[2] ?? '');
}

/** The messages of the log lines. `ended` has the fields `skippedMs` and `why`, and `refused` has `why`. */
export const fastForwardLogs = {
  began: 'fast-forward began: messages that only repeat are left out',
  ended: 'fast-forward ended',
  refused: 'fast-forward stays off',
} as const;
