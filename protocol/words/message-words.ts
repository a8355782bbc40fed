/** Says what the sender of a message does. Every type in `protocol/messages/` has a phrase in this folder. */

import type { ActorWords } from '../actor.ts';
import { ownField } from '../copy-object.ts';
import type { MemoryLeak, ProcessExited, SignalSend } from '../messages/container.ts';
import type { RaftVote, RaftVoted } from '../messages/raft.ts';
import { formatAmount } from '../reasons/reason.ts';
import { describeOwnMessage } from '../text/one-line-value.ts';
import { controlMessages } from './control-messages.ts';
import { nodeMessages } from './node-messages.ts';
import { fieldAt, fillPhrase, type MessagePhrases } from './phrase.ts';

/** The messages that somebody would mention who explains Kubernetes. An overview shows them. */
const steps: MessagePhrases = {
  'sandbox.run': "creates the pod's sandbox",
  'sandbox.stop': "stops the pod's sandbox",
  'image.obtain': 'pulls {image}',
  'cri.refused': 'fails with {code}: {message}',
  'process.start': 'starts the container',
  'port.listen': 'listens on port {port}',
  'container.stop': 'asks to stop the container within {timeoutSeconds} s',
  'signal.send': ({ signal, reason }: SignalSend['body']) =>
    `sends ${signal} to the container${reason ? ` (${reason})` : ''}`,
  'process.exited': ({ exitCode, reason }: ProcessExited['body']) =>
    `exits with ${exitCode}${reason === 'OOMKilled' ? ': OOMKilled' : ''}`,
  'pod.terminate': 'terminates the pod: {status.reason}',
  'rules.apply': "updates the node's forwarding rules",
  'leadership.acquired': 'starts leading',
  'leadership.lost': 'loses its Lease, and stops leading',
  'raft.vote': ({ isPre, term }: RaftVote['body']) => `asks for a ${isPre ? 'pre-vote' : 'vote'} in term ${term}`,
  'raft.voted': ({ isPre, isGranted, term }: RaftVoted['body']) =>
    `${isGranted ? 'grants' : 'refuses'} its ${isPre ? 'pre-vote' : 'vote'} in term ${term}`,
  'raft.timeout-now': 'hands over the leadership',
  'raft.snapshot': 'sends a snapshot up to index {lastIndex}',
};

/** The messages by which a fault begins, or another act that bypasses the API. */
const faults: MessagePhrases = {
  'server.drain': 'shuts the API server down',
  'cache.lag': 'delays the watch cache by {byMs} ms',
  'client-fault.begin': 'disturbs an API client',
  'cloud.fail': 'breaks a part of the cloud',
  'containers.kill': 'kills containers',
  'pause.kill': 'kills the pause container',
  'disk.fill': 'fills the disk',
  'container.hang': 'makes the program hang',
  'process.exit': 'makes the program exit with {exitCode}',
  'memory.leak': ({ bytesPerSecond }: MemoryLeak['body']) =>
    bytesPerSecond === 0
      ? 'ends the memory leak'
      : `makes the program leak ${formatAmount('memory', bytesPerSecond)} per second`,
  'clock.skew': 'shifts the clock by {offsetMs} ms',
  'probe.fail': 'makes probes fail',
  'kill.arm': 'arms a kill during file access',
  'volumes.fill': 'fills the volumes',
  'goroutines.interleave': 'holds up goroutines or jobs',
  'calls.request': 'asks the clients for calls',
  'reads.split': 'splits the reads',
  'buffers.shrink': 'shrinks the buffers',
  'volume.damage': 'damages a file in {volume}',
  'device.break': 'breaks {device}',
  'manifest.place': 'writes the static pod {file}',
  'manifest.remove': 'removes the static pod {file}',
  'node.shutdown': 'shuts the node down',
  'registry.fail': 'makes the registry {how}',
};

export const messagePhrases: MessagePhrases = { ...controlMessages, ...nodeMessages, ...steps, ...faults };

export function isFaultMessage(type: string): boolean {
  return Object.hasOwn(faults, type);
}

/** Returns whether an overview shows the messages of a type. */
export function isStepMessage(type: string): boolean {
  return Object.hasOwn(steps, type) || isFaultMessage(type);
}

/** Describes a message: `binds pod web to node-2`. `topic` names its object, and `own` has the words of add-ons. */
export function phraseOfMessage(type: string, body: unknown, topic: string, own: ActorWords = {}): string {
  const phrase = ownField(messagePhrases, type);
  if (typeof phrase === 'function') return phrase(Object(body) as never, topic);
  return phrase === undefined ? phraseInOwnWords(type, body, topic, own) : fillWithTopic(phrase, body, topic);
}

/** Does the same without Troupe's words. */
export function phraseInOwnWords(type: string, body: unknown, topic: string, own: ActorWords = {}): string {
  const phrase = ownField(own.messages ?? {}, type);
  return phrase === undefined ? `sends ${type} ${topic}`.trim() : fillWithTopic(phrase, body, topic);
}

function fillWithTopic(phrase: string, body: unknown, topic: string): string {
  return fillPhrase(phrase, (path) => (path === 'topic' ? topic || 'its objects' : fieldAt(body, path)));
}

/** Returns the words for a message between users' actors: their own, or else its type and the beginning of its body. */
export function phraseOfOwnMessage(type: string, body: unknown, own: ActorWords = {}): string {
  const phrase = ownField(own.messages ?? {}, type);
  if (phrase === undefined) return describeOwnMessage(type, body);
  return `${fillPhrase(phrase, (path) => fieldAt(body, path))} [${type}]`;
}
