/** The faults of programs in containers, and of the image registry. A message begins each, and another one ends it. */

import type { Message } from '../../protocol/message.ts';
import type {
  BuffersShrink,
  ContainerHang,
  ContainerResume,
  GoroutinesInterleave,
  MemoryLeak,
  ProbeFail,
  ProbeRecover,
  ReadsSplit,
} from '../../protocol/messages/container.ts';
import type { ContainerExec } from '../../protocol/messages/cri.ts';
import type { PacketForward } from '../../protocol/messages/network.ts';
import type { RegistryFail, RegistryRecover } from '../../protocol/messages/registry.ts';
import { hostAddress, registryAddress } from '../../protocol/subjects.ts';
import { messageContent } from '../actor-faults.ts';
import { affectUnchangedPrograms } from '../container-faults.ts';
import type { FaultContext } from '../fault-context.ts';
import { defineFault } from '../fault-definition.ts';
import { addressesOf, type FaultTarget } from '../fault-target.ts';
import { bytesPerSecondOf, msOf } from '../field-formats.ts';
import { countImpact, type ImpactCounter } from '../impact-counter.ts';
import { affectActors } from '../match-targets.ts';

/** What Linux still grants a socket when it is short of memory (net.ipv4.tcp_rmem and tcp_wmem). */
const smallBufferBytes = 4096;

export const programFaults = {
  hang: defineFault({
    says: 'Makes a program hang: it keeps running, but stops responding.',
    aim: 'programs',
    parameters: {},
    button: { name: 'Hang', for: ['pod'], parameters: {} },
    examples: ['hang pod/web-x7k2p --for 1m', 'hang shop/pod/web-x7k2p --container nginx --for 1m'],
    apply: (context, target) =>
      affectActors(context, target, {
        kind: 'container',
        begin: messageContent<ContainerHang>('container.hang', undefined),
        end: messageContent<ContainerResume>('container.resume', undefined),
      }),
    describe: (_, target) => `hang ${target}`,
    endedBy: 'heal',
    impact: 'requests',
    measure: (context, target) => countRequests(context, target, ''),
  }),

  leak: defineFault({
    says: 'Makes a program leak memory.',
    aim: 'programs',
    parameters: { rate: { format: 'byteRate', says: 'How fast.', isNeeded: true, example: '50Mi/s' } },
    button: { name: 'Leak memory', for: ['pod'], parameters: { rate: '50Mi/s' } },
    examples: ['leak pod/web-x7k2p --rate 50Mi/s --for 1m'],
    apply: (context, target, { rate }) =>
      affectActors(context, target, {
        kind: 'container',
        begin: messageContent<MemoryLeak>('memory.leak', { bytesPerSecond: bytesPerSecondOf(rate) }),
        end: messageContent<MemoryLeak>('memory.leak', { bytesPerSecond: 0 }),
        isCumulative: true,
      }),
    describe: ({ rate }, target) => `leak ${rate} in ${target}`,
    endedBy: 'heal',
    impact: 'bytes',
    measure({ engine }, _, { rate }) {
      const sinceMs = engine.now();
      return { count: () => Math.round(((engine.now() - sinceMs) / 1000) * bytesPerSecondOf(rate)) };
    },
  }),

  failProbes: defineFault({
    says: 'Makes the probes of a program fail.',
    aim: 'programs',
    parameters: {
      match: {
        format: 'text',
        says: 'The probes whose path or command contains this text.',
        isNeeded: true,
        example: '/healthz',
      },
    },
    button: { name: 'Fail probes', for: ['pod'], parameters: { match: '/' } },
    examples: ['fail-probes pod/web-x7k2p --match /healthz --for 1m'],
    apply: (context, target, { match }) =>
      affectActors(context, target, {
        kind: 'container',
        begin: messageContent<ProbeFail>('probe.fail', { match }),
        end: messageContent<ProbeRecover>('probe.recover', undefined),
        isCumulative: true,
      }),
    describe: ({ match }, target) => `probes of ${match} fail in ${target}`,
    endedBy: 'heal',
    impact: 'requests',
    measure: (context, target, { match }) => countRequests(context, target, match),
  }),

  interleave: defineFault({
    says: 'Holds up some goroutines of a Go program, or some jobs in the thread pool of a Node.js program, as an overloaded machine does.',
    aim: 'unchanged programs',
    parameters: { by: { format: 'span', says: 'How long one can be held.', isNeeded: true } },
    examples: ['interleave pod/db-0 --by 100ms --for 5s'],
    apply: (context, target, { by }) =>
      affectUnchangedPrograms(context, target, {
        begin: messageContent<GoroutinesInterleave>('goroutines.interleave', { byMs: msOf(by) }),
        end: messageContent<GoroutinesInterleave>('goroutines.interleave', {}),
        severity: msOf(by),
      }),
    describe: ({ by }, target) => `hold up work for up to ${by} in ${target}`,
    endedBy: 'heal',
    impact: 'actors',
  }),

  splitReads: defineFault({
    says: 'Joins what arrives at the TCP sockets of a Go or Node.js program, and splits it at any byte.',
    aim: 'unchanged programs',
    parameters: {},
    examples: ['split-reads pod/db-0 --for 30s'],
    apply: (context, target) =>
      affectUnchangedPrograms(context, target, {
        begin: messageContent<ReadsSplit>('reads.split', { isOn: true }),
        end: messageContent<ReadsSplit>('reads.split', { isOn: false }),
      }),
    describe: (_, target) => `split the reads of ${target}`,
    endedBy: 'heal',
    impact: 'actors',
  }),

  shrinkBuffers: defineFault({
    says: "Shrinks the buffers of a Go or Node.js program's TCP sockets to 4 KiB, so that a write blocks soon if the peer does not read.",
    aim: 'unchanged programs',
    parameters: {},
    examples: ['shrink-buffers pod/db-0 --for 30s'],
    apply: (context, target) =>
      affectUnchangedPrograms(context, target, {
        begin: messageContent<BuffersShrink>('buffers.shrink', { toBytes: smallBufferBytes }),
        end: messageContent<BuffersShrink>('buffers.shrink', {}),
      }),
    describe: (_, target) => `shrink the socket buffers of ${target}`,
    endedBy: 'heal',
    impact: 'actors',
  }),

  registry: defineFault({
    says: 'Makes the image registry fail.',
    aim: 'the image registry',
    parameters: {},
    examples: ['registry unavailable --for 5m'],
    apply: (context, how) =>
      affectActors(
        context,
        { address: '>' },
        {
          kind: 'registry',
          begin: messageContent<RegistryFail>('registry.fail', { how }),
          end: messageContent<RegistryRecover>('registry.recover', undefined),
        },
      ),
    describe: (_, how) => `registry ${how}`,
    endedBy: 'registry',
    impact: 'requests',
    measure({ engine, inventory, host }) {
      const registries = [registryAddress(inventory.cluster), hostAddress(inventory.cluster, host, 'registry')];
      return countImpact(engine, (note) => ({
        delivered: ({ type }, receiver) => registries.includes(receiver) && type.endsWith('.fetch') && note(),
      }));
    },
  }),
};

/** Counts the requests to programs whose path or command contains a text. */
function countRequests({ engine, inventory }: FaultContext, target: FaultTarget, text: string): ImpactCounter {
  const programs = addressesOf(inventory.cluster, target) ?? [];
  return countImpact(engine, (note) => ({
    delivered: (message, receiver) =>
      programs.includes(receiver) && requestTextOf(message)?.includes(text) === true && note(),
  }));
}

/** Returns the path or command of a request; undefined for any other message. */
function requestTextOf(message: Message): string | undefined {
  if (message.type === 'container.exec') return (message as ContainerExec).body.command.join(' ');
  if (message.type !== 'packet.forward') return undefined;
  const { payload } = (message as PacketForward).body;
  // The kernel opens connections, not the program.
  return payload.kind === 'request' && payload.method !== 'CONNECT' ? payload.path : undefined;
}
