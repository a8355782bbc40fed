/** The faults of links and messages: they are cut, lost, late, refused and so on. */

import { tcpTimeoutMs } from '../../engine/bus/tcp.ts';
import { apiErrorDecision } from '../api-errors.ts';
import { defineFault } from '../fault-definition.ts';
import { bytesPerSecondOf, msOf } from '../field-formats.ts';
import { affectMessages, findPath } from '../message-effects.ts';
import { resetSockets } from '../socket-faults.ts';

const delay = { format: 'span', says: 'How long.', isNeeded: true } as const;

export const messageFaults = {
  cut: defineFault({
    says: 'Partitions the network: drops all messages on a link.',
    aim: 'links',
    parameters: {},
    button: { name: 'Cut off', for: ['node'], parameters: {} },
    examples: [
      'cut node-3 node-4 --for 60s',
      "cut zone-a '*' --one-way --for 1m",
      'cut pods/app=shop pods/app=prices --for 1m',
      'cut node-3',
    ],
    apply: (context, link) => affectMessages(context, { link }, 'drop'),
    describe: (_, link) => `cut ${link}`,
    heading: () => 'cut off',
    endedBy: 'heal',
    impact: 'messages',
  }),

  reset: defineFault({
    says: 'Resets the connections on a link: streams such as watches, and the TCP connections that programs have accepted. Clients reconnect.',
    aim: 'links',
    parameters: {},
    examples: ['reset node-1', 'reset zone-a zone-b'],
    apply(context, link) {
      const { between, missingEnds } = findPath(context, link);
      const count = context.engine.resetStreams(between) + resetSockets(context.engine, between);
      return { targets: [], missingEnds, affectedCount: () => count, end: () => {} };
    },
    describe: (_, link) => `reset the streams of ${link}`,
    endedBy: 'nothing',
    impact: 'streams',
  }),

  forget: defineFault({
    says: 'Silently drops all traffic on the open connections of a link, as when a load balancer gets a new address. New connections work.',
    aim: 'links',
    parameters: {},
    examples: ['forget node-1 master-0 --for 20m', 'forget node.node-1.kubelet master.apiserver.0 --for 20m'],
    apply(context, link) {
      const nowMs = context.engine.now();
      return affectMessages(context, { link }, 'drop', { openedBeforeMs: nowMs, untilMs: nowMs + tcpTimeoutMs });
    },
    describe: (_, link) => `forget the connections of ${link}`,
    endedBy: 'heal',
    impact: 'messages',
  }),

  slow: defineFault({
    says: 'Delays messages.',
    aim: 'messages',
    parameters: { by: delay },
    button: { name: 'Slow', for: ['node', 'replica', 'API server'], parameters: { by: '500ms' } },
    examples: [
      'slow zone-a zone-b --by 80ms --for 10m',
      "slow --from 'node.node-7.>' --message object.patch --by 200ms --share 10% --for 1m",
    ],
    apply: (context, messages, { by }) => affectMessages(context, messages, { delayMs: msOf(by) }),
    describe: ({ by }, messages) => `slow ${messages} by ${by}`,
    endedBy: 'heal',
    impact: 'messages',
  }),

  hold: defineFault({
    says: 'Holds messages until the fault ends, and then delivers them in order.',
    aim: 'messages',
    parameters: {},
    examples: ["hold --to 'node.node-1.>' --for 30s"],
    apply: (context, messages) => affectMessages(context, messages, 'hold'),
    describe: (_, messages) => `hold ${messages}`,
    endedBy: 'heal',
    impact: 'messages',
  }),

  lose: defineFault({
    says: 'Drops messages.',
    aim: 'messages',
    parameters: {},
    examples: [
      'lose --to master.apiserver --message object.patch --share 10% --for 1m',
      'lose --resource leases --count 3',
    ],
    apply: (context, messages) => affectMessages(context, messages, 'drop'),
    describe: (_, messages) => `lose ${messages}`,
    endedBy: 'heal',
    impact: 'messages',
  }),

  corrupt: defineFault({
    says: 'Corrupts messages. The receiver drops them because of their checksum.',
    aim: 'messages',
    parameters: {},
    examples: ['corrupt node-1 master-0 --share 1% --for 1m'],
    apply: (context, messages) => affectMessages(context, messages, 'corrupt'),
    describe: (_, messages) => `corrupt ${messages}`,
    endedBy: 'heal',
    impact: 'messages',
  }),

  duplicate: defineFault({
    says: 'Delivers messages twice.',
    aim: 'messages',
    parameters: { after: { format: 'span', says: 'How long after the first one; at once by default.' } },
    examples: ['duplicate --message container.start --after 50ms --for 1m'],
    apply: (context, messages, { after = '0' }) => affectMessages(context, messages, { duplicateAfterMs: msOf(after) }),
    describe: ({ after }, messages) => `duplicate ${messages}${after === undefined ? '' : ` after ${after}`}`,
    heading: () => 'duplicate',
    endedBy: 'heal',
    impact: 'messages',
  }),

  reorder: defineFault({
    says: 'Delays messages, so that later ones overtake them.',
    aim: 'messages',
    parameters: { by: delay },
    examples: ['reorder node-1 master-0 --by 20ms --share 5% --for 1m'],
    apply: (context, messages, { by }) => affectMessages(context, messages, { delayMs: msOf(by), isOvertaken: true }),
    describe: ({ by }, messages) => `reorder ${messages} by ${by}`,
    endedBy: 'heal',
    impact: 'messages',
  }),

  throttle: defineFault({
    says: 'Limits the bandwidth in each direction; the excess is queued.',
    aim: 'messages',
    parameters: { rate: { format: 'byteRate', says: 'Bytes per second.', isNeeded: true, example: '100Ki/s' } },
    examples: ['throttle node-1 --rate 100Ki/s --for 1m'],
    apply: (context, messages, { rate }) =>
      affectMessages(context, messages, { bytesPerSecond: bytesPerSecondOf(rate) }),
    describe: ({ rate }, messages) => `throttle ${messages} to ${rate}`,
    endedBy: 'heal',
    impact: 'messages',
  }),

  refuse: defineFault({
    says: 'Rejects requests to API servers with an error.',
    aim: 'requests',
    parameters: {
      error: { format: 'error', says: 'The HTTP status code of the response.', isNeeded: true },
      retryAfter: { format: 'span', says: 'When clients may retry, in whole seconds; by default 1s for a 429.' },
    },
    examples: ['refuse --error 429 --retry-after 2s --share 20% --for 1m'],
    apply(context, requests, { error, retryAfter }) {
      const answer = apiErrorDecision(error, retryAfter === undefined ? undefined : msOf(retryAfter));
      return affectMessages(context, { message: 'object.*', ...requests }, answer);
    },
    describe: ({ error }, requests) => `refuse ${requests} with ${error}`,
    endedBy: 'heal',
    impact: 'requests',
  }),
};
