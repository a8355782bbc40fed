/** The type of every answer to "why", in a run, a trace, the page and a report. Code decides by the codes, never by the texts. */

/** What a request can wait for in its server, with the words for it. The name is that of a container or a node. */
const bottlenecks = {
  'cpu-limit': (name: string) => `the CPU limit of ${name}`,
  'node-cpu': (node: string) => `the CPU of ${node}`,
  threads: (name: string) => `a free thread of ${name}`,
  connections: (name: string) => `the connection limit of ${name}`,
  program: (name: string) => `the program of ${name}`,
};

export type Bottleneck = keyof typeof bottlenecks;

/** The kinds of causes. They are part of the JSON that commands print. */
export type CauseCode =
  // What came from outside.
  | ('fault' | 'change' | 'traffic')
  // The way of a request.
  | ('route' | 'call' | 'client' | 'dns' | 'network' | 'policy' | 'proxy' | 'no-endpoints' | 'endpoints' | 'port')
  // A server.
  | (Bottleneck | 'hung' | 'http-error')
  // A container that has ended, or a pod that has gone.
  | ('exit' | 'oom' | 'probe' | 'hook' | 'deleted' | 'evicted')
  // A pod that waits.
  | ('unschedulable' | 'volume' | 'sandbox' | 'image' | 'config' | 'starting' | 'back-off' | 'gate' | 'terminating')
  // Controllers and machines.
  | ('admission' | 'replicas' | 'rollout' | 'autoscaler' | 'budget' | 'component' | 'node-down' | 'node-unready')
  // What a run shows without a chain of causes, and what a rerun has shown.
  | ('event' | 'condition' | 'state' | 'refusal' | 'log' | 'field' | 'missing' | 'rerun');

/** A record of a trace that shows what a sentence says. */
export interface Witness {
  /** The ID of its message, or of the message or timer that its actor was handling. An input has none. */
  readonly id?: string;
  /** The address of the actor, or `outside`, or `hosts` for an outage of real machines. */
  readonly actor: string;
  /** Such as `pod/web-0`. */
  readonly object?: string;
  readonly uid?: string | undefined;
  readonly container?: string;
  /** ms since the beginning of the run. */
  readonly atMs: number;
}

/** One link in a chain of causes. */
export interface Cause {
  readonly code: CauseCode;
  /** Causes with the same code and topic say the same, perhaps of other pods or times. */
  readonly topic?: string;
  readonly text: string;
  /** In an answer from a trace: the records that show it. The first shows its beginning. */
  readonly witnesses?: readonly Witness[];
  /** The fault or change that it names. */
  readonly event?: { readonly kind: string; readonly what: string; readonly atMs: number } | undefined;
  /** Set for a quotation from the run's log: within how many calls it happened. */
  readonly depth?: number;
}

/** An expectation or an invariant that does not hold, or a step at which the story has stopped. */
export interface FailedClaim {
  readonly text: string;
  /** What was so instead. */
  readonly seen: string;
  readonly atMs: number;
}

/** The topic of the sentence that says that a symptom stays without its trigger. */
export const refutedTopic = 'refuted';

/** The topic of traffic that has run since the beginning, at one rate. */
export const steadyTopic = 'steady';

/** The account of a failure: what went wrong, and why. A part is empty if the run does not show it. */
export interface CauseChain<Link extends Cause = Cause> {
  /** The claims of the story that have failed by this. */
  readonly claims?: readonly FailedClaim[];
  readonly headline: string;
  /** Set if no more is known of the symptom than its claim, so that the headline only repeats that. */
  readonly isOnlyClaim?: true;
  /** When the symptom began, and by when it had certainly been seen. No cause comes after that. */
  readonly fromMs?: number;
  readonly seenMs?: number;
  /** For failed requests: how many they are. */
  readonly requestCount?: number;
  /** The faults and changes that set it off. */
  readonly trigger: readonly Link[];
  /** How they did harm, from the symptom to the field or setting behind it. */
  readonly mechanism: readonly Link[];
  /** What delayed the recovery. */
  readonly lasted: readonly Link[];
  /** The other faults and changes without which it does not happen. */
  readonly enabledBy?: readonly Link[];
  /** The calls of clients that contradict each other. */
  readonly history?: readonly Link[];
  /** The first exception with which a program has crashed, and its stack. */
  readonly exception?: readonly Link[];
  /** The first request that went wrong, and what its servers did meanwhile. */
  readonly request?: readonly Link[];
  /** What is new in the programs' logs since the first fault, as far as no healthy rerun tells it from theirs. */
  readonly log?: readonly Link[];
  /** What only the failing run has, or only the healthy reruns, in the order of time. */
  readonly difference?: readonly Link[];
  /** Warnings and conditions of the objects involved. Nothing proves that they matter. */
  readonly seen?: readonly Link[];
  /** What reruns have proven, and what they have not. */
  readonly reruns?: readonly Link[];
}

/** Returns a bottleneck in words that complete "waited for". */
export function bottleneckOf(code: Bottleneck, name: string): Cause {
  return { code, text: bottlenecks[code](name) };
}

/** From this share of the time on, threads that wait for the CPU matter. */
const leastCpuPressure = 0.1;

/** Decides what holds a program up, by the share of the time in which it waited for the CPU, and its limit's part in that. */
export function cpuBottleneck(pressure: number, throttledPart: number): Bottleneck {
  if (pressure < leastCpuPressure) return 'program';
  return throttledPart > 0.5 ? 'cpu-limit' : 'node-cpu';
}
