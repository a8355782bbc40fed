/** Says what a write has done to an object: `scales ReplicaSet web to 2`. It quotes no field that may be confidential. */

import { memoizeByObject } from '../../../protocol/memoize.ts';
import type { Pod } from '../../../protocol/objects.ts';
import type { ClusterFacts } from '../../../protocol/reasons/reason.ts';
import { explainScheduling, withoutPreemption } from '../../../protocol/reasons/scheduling-reason.ts';
import { isWrite } from '../../../protocol/text/api-writes.ts';
import { listWords } from '../../../protocol/text/lists.ts';
import type { RecordedMessage } from '../../../protocol/trace/records.ts';
import { fieldAt } from '../../../protocol/words/phrase.ts';
import { describeExit, newExitsOf } from '../../../story/timeline/container-exits.ts';
import { nameOfTopic } from '../topics.ts';
import { effectOf, isRenewal, type ObjectWrite } from './object-writes.ts';

/** The words for a write, and whether an overview shows it. */
export interface WriteWords {
  readonly text: string;
  readonly isStep: boolean;
}

/** What a new value of a field means. */
const fieldPhrases: Readonly<Record<string, (name: string, value: unknown) => string>> = {
  'spec.nodeName': (name, node) => `binds ${name} to ${node}`,
  'spec.replicas': (name, count) => `scales ${name} to ${count ?? 0}`,
  'spec.unschedulable': (name, isSet) => `${isSet ? 'cordons' : 'uncordons'} ${name}`,
  'spec.holderIdentity': (name, holder) => `${holder ? 'acquires' : 'releases'} ${name}`,
  'spec.volumeName': (name) => `binds ${name} to its volume`,
  'status.attached': (name, isSet) => `reports ${name} as ${isSet ? 'attached' : 'detached'}`,
};

/** A change of another condition is shown only with all messages. */
const tellingConditions = /^(Ready|Available|Progressing|Complete|Failed|ReplicaFailure|\w+Pressure)$/;
const selectedNode = 'volume.kubernetes.io/selected-node';

/** Describes a write. */
export const wordsOfWrite = memoizeByObject((write: ObjectWrite): WriteWords => {
  const name = nameOf(write);
  const text = describeLife(write, name) ?? describeChanges(write, name).join(', and ');
  // An Endpoints object says the same as the EndpointSlices.
  if (text !== '') return { text, isStep: !write.topic.startsWith('endpoints ') };
  if (isRenewal(write)) return { text: `renews ${name}`, isStep: false };
  const { fields } = effectOf(write);
  const first = fields.find(({ path }) => !/^metadata\.|Generation$/.test(path)) ?? fields[0];
  const field = first?.path.split('[', 1)[0]?.split('.', 2).join('.');
  return { text: `changes ${field} of ${name}`, isStep: /^(spec|data)\./.test(field ?? '') };
});

/** Says what a request has done; undefined if it has written nothing, or says it better itself. */
export function phraseOfEffect({ type, body }: RecordedMessage, write: ObjectWrite | undefined): string | undefined {
  const { resource, subresource } = Object(body);
  const isTold = write !== undefined && isWrite(type) && resource !== 'events' && subresource !== 'eviction';
  return isTold ? wordsOfWrite(write).text : undefined;
}

function nameOf({ topic, before, after }: ObjectWrite): string {
  // Its name is a hash of 64 digits.
  if (!topic.startsWith('volumeattachments ')) return nameOfTopic(topic);
  return `the VolumeAttachment to ${fieldAt(after ?? before, 'spec.nodeName')}`;
}

function describeLife({ how, before, after }: ObjectWrite, name: string): string | undefined {
  const wasEnding = fieldAt(before, 'metadata.deletionTimestamp') !== undefined;
  if (how === 'unknown') return `changes ${name}`;
  if (how === 'deleted') return wasEnding ? `removes ${name} from the API` : `deletes ${name}`;
  if (how === 'created') {
    const replicas = fieldAt(after, 'spec.replicas');
    return `creates ${name}${replicas === undefined ? '' : ` with ${replicas} ${replicas === 1 ? 'replica' : 'replicas'}`}`;
  }
  if (wasEnding || fieldAt(after, 'metadata.deletionTimestamp') === undefined) return undefined;
  const grace = fieldAt(after, 'metadata.deletionGracePeriodSeconds');
  return `deletes ${name}: it is Terminating${grace ? `, with a grace period of ${grace} s` : ''}`;
}

function describeChanges({ before, after, topic }: ObjectWrite, name: string): string[] {
  /** Returns what holds now, and did not before. */
  const added = (factsOf: (object: unknown) => string[], now = after, old = before) => {
    const known = new Set(factsOf(old));
    return factsOf(now).filter((fact) => !known.has(fact));
  };
  const say = (facts: readonly string[], phrase: (list: string) => string) =>
    facts.length === 0 ? [] : [phrase(listWords(facts, 4))];
  const isPod = topic.startsWith('pods ');
  const service = `the ready endpoints of ${fieldAt(after, 'metadata.ownerReferences.0.name') ?? name}`;
  const wasReady = statusOf(before).includes('Ready');
  // A new pod is not ready, which is no news.
  const status = added(statusOf).filter((fact) => !isPod || wasReady || fact !== 'not Ready');
  const exits = isPod ? describeExits(after as Pod, before as Pod) : [];
  return [
    ...Object.entries(fieldPhrases).flatMap(([path, phrase]) =>
      fieldAt(before, path) === fieldAt(after, path) ? [] : phrase(name, fieldAt(after, path)),
    ),
    ...say(added(imagesOf), (images) => `sets the image of ${name} to ${images}`),
    ...say(added(taintsOf), (taints) => `taints ${name} with ${taints}`),
    ...say(added(taintsOf, before, after), (taints) => `removes the taint ${taints} from ${name}`),
    ...say(added(selectedNodeOf), (node) => `selects ${node} for ${name}`),
    ...say(added(readyEndpointsOf), (pods) => `adds ${pods} to ${service}`),
    ...say(added(readyEndpointsOf, before, after), (pods) => `removes ${pods} from ${service}`),
    ...say(added(schedulingOf), (why) => `cannot place ${name}: ${why}`),
    ...say(status, (facts) => `marks ${name} as ${facts}`),
    ...say(exits, (list) => `reports ${status.length === 0 ? `for ${name} ` : ''}that ${list}`),
  ];
}

/** Custom resources can have anything at these paths. */
function listAt(object: unknown, path: string) {
  const list = fieldAt(object, path);
  return Array.isArray(list) ? list.map(Object) : [];
}

function imagesOf(object: unknown): string[] {
  return listAt(fieldAt(object, 'spec.template') ?? object, 'spec.containers').map(({ image }) => image);
}

function taintsOf(object: unknown): string[] {
  return listAt(object, 'spec.taints').map(({ key, effect }) => `${key}:${effect}`.replace('node.kubernetes.io/', ''));
}

function selectedNodeOf(object: unknown): string[] {
  return [Object(fieldAt(object, 'metadata.annotations'))[selectedNode] ?? []].flat();
}

/** Returns the names of the ready pods of an EndpointSlice. */
export function readyEndpointsOf(object: unknown): string[] {
  return listAt(object, 'endpoints').flatMap(
    ({ conditions, targetRef }) => (conditions?.ready && targetRef?.name) || [],
  );
}

function statusOf(object: unknown): string[] {
  const kind = fieldAt(object, 'kind');
  const conditions = listAt(object, 'status.conditions').flatMap(({ type, status, reason }) => {
    if (type === 'Progressing' && status === 'True') return reason === 'NewReplicaSetAvailable' ? 'rolled out' : [];
    if (!tellingConditions.test(type) || (type.endsWith('Pressure') && status !== 'True')) return [];
    if (type === 'Ready' && status !== 'True') return kind === 'Node' ? 'NotReady' : 'not Ready';
    const isBad = type.includes('Fail') === (status === 'True');
    return `${status === 'True' ? '' : 'not '}${type}${isBad && reason ? ` (${reason})` : ''}`;
  });
  const waiting = ['status.initContainerStatuses', 'status.containerStatuses']
    .flatMap((path) => listAt(object, path))
    .flatMap(({ state }) => state?.waiting?.reason ?? [])
    .filter((reason) => reason !== 'ContainerCreating' && reason !== 'PodInitializing');
  const phase = ['status.phase', 'status.reason'].flatMap((path) => fieldAt(object, path) ?? []).map(String);
  return [...new Set([...phase, ...conditions, ...waiting])];
}

/** A write knows nothing of the rest of the cluster. */
const noFacts = { largestRoom: () => undefined, find: () => undefined } as Partial<ClusterFacts> as ClusterFacts;

function schedulingOf(object: unknown): string[] {
  const { message } = listAt(object, 'status.conditions').find(({ reason }) => reason === 'Unschedulable') ?? {};
  if (fieldAt(object, 'kind') !== 'Pod' || typeof message !== 'string') return [];
  // Other messages are about claims, which are explained from their objects.
  if (!/^0\/\d+ nodes are available: \d+ /.test(message)) return [withoutPreemption(message)];
  return [explainScheduling(object as Pod, message, noFacts).text.replace(/^No/, 'no')];
}

function describeExits(now: Pod, before: Pod): string[] {
  return newExitsOf(now, before).map((exit) =>
    describeExit(exit, containerOf(now, exit.container)?.resources?.limits?.memory),
  );
}

/** Returns the spec of a container. */
export function containerOf({ spec }: Pod, name: string) {
  return [...(spec.initContainers ?? []), ...spec.containers].find((one) => one.name === name);
}
