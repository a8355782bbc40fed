/** The table of docs/reference/performance.md: the ratios first, then what depends on the machine. */

import type { benchmarks } from './benchmarks.ts';
import type { Figures } from './shared/measure.ts';

export type RowName = keyof typeof benchmarks;

/** What a line says, the row that measures it, and its figures: `{name}` is a whole number, and `{name.2}` has decimals. */
export type TableLine<Row> = readonly [what: string, row: Row, figures: string];

export const ratioLines: readonly TableLine<RowName>[] = [
  [
    'speedup of five variants that differ after minute 10 of 12, by their shared beginning',
    'variants',
    '{speedup.1} ×',
  ],
  ['speedup of a lab on two single-core workers over one', 'workers', '{speedup.2} ×'],
  [
    'CPU time of the guestbook when recorded at level `inputs`, `messages`, `full`',
    'traces',
    '{inputsCpu.2} ×, {messagesCpu.2} ×, {fullCpu.2} ×',
  ],
  [
    '… in a rerun that compares every message, and a replay of each actor in isolation',
    'traces',
    '{rerunCpu.2} ×, {replayCpu.2} ×',
  ],
  ['time with a page closed, or open: starting 3,000 pods', 'page', '{smallClosed.2} ×, {smallOpen.2} ×'],
  ['… serving 3,000 requests a second', 'page', '{servingClosed.2} ×, {servingOpen.2} ×'],
  ['… `troupe up --nodes 1000`', 'page', '{startClosed.2} × closed'],
  [
    'messages a second between two processes, and their round trip, against bare NATS',
    'wire',
    '{share.2} ×, {multiple.2} ×',
  ],
];

const cluster = '{wallSeconds.1} s for {virtualSeconds} virtual s, {messages} messages, {peakMiB} MiB';

export const machineLines: readonly TableLine<RowName>[] = [
  ['100 nodes and 3,000 pods, from empty until all are Ready', 'small', cluster],
  ['… idle', 'small', '{restSecondsPerSecond} × real time'],
  [
    '… serving 3,000 requests per virtual second, through DNS, Service, node, pod and program',
    'serving',
    '{requestsPerSecond} requests a second, {processorMsPerRequest.3} ms of CPU each',
  ],
  ["… if the nodes' CPUs are busy half the time", 'busy', '{processorMsPerRequest.3} ms of CPU each'],
  ['1,000 nodes and 30,000 pods, from empty until all are Ready', 'large', cluster],
  ['… idle', 'large', '{restSecondsPerSecond} × real time'],
  ['one seed in a lab, on one core: the guestbook', 'trials', '{guestbookSeconds.2} s, {guestbookSpeed} × real time'],
  ['… 100 nodes that start and idle for 5 minutes', 'trials', '{nodesSeconds.2} s, {nodesSpeed} × real time'],
  ['the guestbook in a browser tab', 'tab', '{firstPodSeconds.2} s of CPU until its first pod, {speed} × real time'],
  ['a trace at level `messages`', 'traces', '{bytesPerMessage.1} bytes a message'],
  ['`troupe up --nodes 1000`, until all nodes are Ready', 'start', '{readySeconds.1} s'],
  [
    'one HTTPS client with 64 requests in flight: HTTP/2, one connection',
    'requests',
    '{createsPerSecond} creates or {getsPerSecond} gets a second',
  ],
  ['… HTTP/1.1, 64 connections', 'requests', '{http1CreatesPerSecond} creates or {http1GetsPerSecond} gets a second'],
  ['listing 10,000 pods', 'requests', '{listSeconds.2} s for {listMiB} MiB'],
  [
    '1,000 watches on one kind, 100 writes a second',
    'watches',
    '{eventsPerSecond} events a second, {lost} lost, the last {lagSeconds.2} s late',
  ],
  ['two actors in two processes, over NATS', 'wire', '{perSecond} messages a second, {answerMs.2} ms for a round trip'],
  ['two hosts with 500 nodes each, from the first process until all are Ready', 'hosts', '{readySeconds.1} s'],
  ['two idle hosts with 1,000 nodes each', 'hosts', '{cores.2} cores, of which NATS takes {natsCores.2}'],
  [
    "statechart transitions: compiled tables, and XState's interpreter",
    'stepper',
    '{compiledPerSecond} and {xstatePerSecond} a second',
  ],
  [
    'messages between two empty actors: without the fingerprint, and with it',
    'pair',
    '{perSecond} and {printedPerSecond} a second',
  ],
  ['… a bare queue and map lookup, for comparison', 'pair', '{floorPerSecond} a second'],
  ['etcd transactions: one member, and three', 'etcd', '{onePerSecond} and {threePerSecond} a second'],
];

/** Prints each line as soon as its row is measured. A row that fails costs only its own lines. Returns whether none did. */
export function printLines<Row>(lines: readonly TableLine<Row>[], measure: (row: Row) => Figures | undefined): boolean {
  for (const [what, row, text] of lines) {
    const figures = measure(row);
    const cell = text.replace(/\{(\w+)(?:\.(\d))?\}/g, (_, name: string, digits = '0') =>
      (figures?.[name] ?? Number.NaN).toLocaleString('en-US', { maximumFractionDigits: Number(digits) }),
    );
    console.log(`| ${what} | ${figures === undefined ? 'failed' : cell} | \`${row}\` |`);
  }
  return lines.every(([, row]) => measure(row) !== undefined);
}
