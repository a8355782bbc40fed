/** The sentence of an event. It continues the name of the actor that acts. */

import { isBetweenOwnActors } from '../../cluster/addons/addon-at.ts';
import type { StatechartStep } from '../../protocol/program-statecharts.ts';
import { formatElapsed } from '../../protocol/text/text-output.ts';
import { decodeDrop } from '../../protocol/trace/drop-reasons.ts';
import type { RequestNotes } from '../../protocol/trace/request-notes.ts';
import { phraseOfWait } from '../../protocol/words/actor-words.ts';
import { isStepMessage, phraseInOwnWords, phraseOfMessage } from '../../protocol/words/message-words.ts';
import { nameOfTopic } from '../../replay/export/topics.ts';
import { phraseOfEffect } from '../../replay/export/writes/write-words.ts';
import type { AddonWords } from '../snapshot/diagram-requests.ts';
import { describeEvent, describeState } from '../snapshot/state-text.ts';
import type { ActorPlaces } from './actor-places.ts';
import type { RunEvent } from './run-event.ts';

/** A row has the time of the arrival. After so many ms on its way, a message must not seem to be sent then. */
const lateMs = 1000;

/** Describes an event. `own` has the words of add-ons. */
export function sentenceOfEvent(event: RunEvent, own?: AddonWords): string {
  const { is, why, refusal } = event;
  const fate =
    why === undefined
      ? refusal && `refused: ${refusal}`
      : `${is}: ${decodeDrop(why).code === 'gone' ? 'nothing runs there' : why}`;
  const act = describeAct(event, own);
  const isLate = event.message !== undefined && why === undefined && event.atMs - event.sentMs >= lateMs;
  return `${isLate ? describeLateArrival(act, event.sentMs) : act}${fate ? ` (${fate})` : ''}`;
}

function describeLateArrival(act: string, sentMs: number): string {
  const what = act.startsWith('sends ') ? act.slice('sends '.length) : `"${act}"`;
  return `sent ${what} at ${formatElapsed(sentMs)}, which arrives only now`;
}

/** Names the container or the pod in the sentence of a step. Only the addresses say which one is meant. */
export function withNames(sentence: string, { name, from, to }: RunEvent, places: ActorPlaces): string {
  const address = to.includes('.pod.') ? to : from;
  const pod = places.podOf(address)?.name;
  if (pod === undefined || !isStepMessage(name) || name === 'cri.refused') return sentence;
  const [, , , , , role, own] = address.split('.');
  const container = own === undefined ? (role === 'pause' ? 'the pause container' : 'a container') : `container ${own}`;
  return sentence
    .replace('the container', `${container} of ${pod}`)
    .replace("the pod's sandbox", `the sandbox of ${pod}`);
}

function describeAct(
  { is, from, to, name, topic, message, fields, evidence, write }: RunEvent,
  own?: AddonWords,
): string {
  if (message !== undefined) {
    if (isBetweenOwnActors(own?.modules, from, to))
      return phraseInOwnWords(name, message.body, nameOfTopic(topic), own);
    const { object, payload, dst } = Object(message.body);
    if (payload?.kind === 'open' && /\.(network|pause)$/.test(from))
      return `forwards the connection to ${dst.ip}:${dst.port}`;
    if (name === 'object.create' && object?.type === 'Warning')
      return `warns about ${object.involvedObject?.name ?? object.regarding?.name}: ${object.reason}: ${object.message ?? object.note}`;
    return phraseOfEffect(message, write) ?? phraseOfMessage(name, message.body, nameOfTopic(topic), own);
  }
  if (is === 'timer') return `no longer ${phraseOfWait(to, name, { own })}`;
  if (is === 'spawn') return from === to ? 'starts' : 'starts a worker or a process';
  if (is !== 'log') return `${is === 'crash' ? 'crashes' : 'ends'}${topic && `: ${topic}`}`;
  if (evidence?.type === 'statechart.stepped') return describeStep(evidence);
  if (evidence?.type === 'program.panicked') return `fails: ${evidence.text}`;
  if (topic === 'request failed') return describeFailedTry(fields as RequestNotes[typeof topic]);
  const { term } = Object(fields);
  return `logs "${topic}"${term === undefined ? '' : ` in term ${term}`}`;
}

function describeFailedTry({ line, host, failure, status, isLast }: RequestNotes['request failed']): string {
  const request = line === '' ? `its request to ${host}` : `${line} to ${host}`;
  return `${isLast ? 'gives up on' : 'will retry'} ${request}: ${status === 0 ? failure : `HTTP ${status}`}`;
}

function describeStep({ actor, event, value, status }: StatechartStep): string {
  if (status === 'stopped') return `stops its machine ${actor}`;
  return `has its machine ${actor} in ${describeState(value)}, on ${describeEvent(event.type)}`;
}
