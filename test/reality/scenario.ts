/** What is measured on real Linux and in Troupe: a server with a known amount of work, and requests to it. */

/** A server, its surroundings, and the requests to it. */
export interface Scenario {
  readonly name: string;
  /** The processor time of a request, and how many requests the server works on at once. */
  readonly cpuMs: number;
  readonly threads: number;
  /** Its CPU limit and its request, in millicores. */
  readonly limitMilli?: number;
  readonly requestMilli?: number;
  /** Another program on the machine that wants all cores, with its request in millicores. */
  readonly neighbour?: { readonly requestMilli: number; readonly threads: number };
  /** Requests come at random times. */
  readonly ratePerSecond: number;
  readonly seconds: number;
  /** Whether requests use kept connections. */
  readonly keepsConnections: boolean;
  /** The share of packets that get lost, in each direction. */
  readonly loss?: number;
  /** The quantiles that differ by more than 15 %, each with the sentence of `docs/reference/fidelity.md` that says why. */
  readonly differs?: Partial<Record<'p50' | 'p90' | 'p99', string>>;
}

/** The response times of a scenario, in ms, and the share of requests without a response within `timeoutMs`. */
export interface ResponseTimes {
  /** The processor time that a request has really cost, with all that the program does around its work. */
  readonly cpuMs?: number;
  readonly requests: number;
  readonly failed: number;
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
}

/** Returns a scenario whose requests cost what they really did. */
export function asMeasured(scenario: Scenario, { cpuMs = scenario.cpuMs }: ResponseTimes): Scenario {
  return { ...scenario, cpuMs };
}

/** After this time a client gives up. */
export const timeoutMs = 5000;

/** Why Linux differs: sentences of `docs/reference/fidelity.md`. */
const busy = 'The slowest requests on a real machine also wait for its other programs.';
const turns =
  'A real thread keeps its core for a few milliseconds at a time, so a neighbour delays short requests more than in Troupe.';
const quota =
  'A real program waits longer near its limit, because Linux hands out the quota to each core in 5 ms slices.';
const times =
  'A quantile between two TCP timeouts can fall on either side, and Linux waits longer after a retransmitted handshake.';

const limits = { cpuMs: 10, threads: 16, seconds: 30, keepsConnections: true };
const losses = { cpuMs: 0.1, threads: 1, ratePerSecond: 200, seconds: 30 };

/** All scenarios. Each takes as long on real Linux as its `seconds` say. */
export const scenarios: readonly Scenario[] = [
  { name: 'no limit, half of a core is used', ...limits, ratePerSecond: 50, differs: { p99: busy } },
  {
    name: 'limit of 1 CPU, half of it is used',
    ...limits,
    limitMilli: 1000,
    ratePerSecond: 50,
    differs: { p99: quota },
  },
  {
    name: 'limit of 1 CPU, four fifths of it are used',
    ...limits,
    limitMilli: 1000,
    ratePerSecond: 80,
    differs: { p50: quota, p90: quota, p99: quota },
  },
  {
    name: 'limit of 200m, half of it is used',
    ...limits,
    limitMilli: 200,
    ratePerSecond: 10,
    seconds: 60,
    differs: { p50: quota, p99: quota },
  },
  {
    name: 'a neighbour wants all cores, and has a tenth of the weight',
    ...limits,
    ratePerSecond: 50,
    requestMilli: 1000,
    neighbour: { requestMilli: 100, threads: 4 },
    differs: { p90: turns, p99: turns },
  },
  {
    name: 'a neighbour wants all cores, and has the same weight',
    ...limits,
    ratePerSecond: 50,
    requestMilli: 500,
    neighbour: { requestMilli: 500, threads: 4 },
    differs: { p50: turns, p90: turns, p99: turns },
  },
  {
    name: '1 % of packets lost, new connections',
    ...losses,
    keepsConnections: false,
    loss: 0.01,
    differs: { p90: busy },
  },
  {
    name: '1 % of packets lost, kept connections',
    ...losses,
    keepsConnections: true,
    loss: 0.01,
    differs: { p90: busy },
  },
  {
    name: '5 % of packets lost, new connections',
    ...losses,
    keepsConnections: false,
    loss: 0.05,
    differs: { p90: times },
  },
  {
    name: '5 % of packets lost, kept connections',
    ...losses,
    keepsConnections: true,
    loss: 0.05,
    differs: { p90: busy, p99: times },
  },
  {
    name: '10 % of packets lost, new connections',
    ...losses,
    keepsConnections: false,
    loss: 0.1,
    differs: { p99: times },
  },
  {
    name: '10 % of packets lost, kept connections',
    ...losses,
    keepsConnections: true,
    loss: 0.1,
    differs: { p99: times },
  },
];
