/**
 * The trigger before a message arrives. It selects messages by type, sender, receiver, fields, and the object they
 * mention.
 */

import { addressesOf, isMachine } from '../../../faults/fault-target.ts';
import { isOnMachine } from '../../../faults/impact-counter.ts';
import type { Message } from '../../../protocol/message.ts';
import type { ObjectChanged } from '../../../protocol/messages/api.ts';
import { StarPattern } from '../../../protocol/star-pattern.ts';
import { clusterOf, nodeAddress, nodeOf, podOf } from '../../../protocol/subjects.ts';
import { ObjectMentions } from '../../../trace/object-mentions.ts';
import type { TriggerPoint } from '../../format/step.ts';
import type { Target } from '../../format/target.ts';
import { findObjectName } from '../../value-formats.ts';
import { resolveTargets } from '../actions/resolve-targets.ts';
import type { MessageTest } from '../message-counter.ts';
import type { ActionContext } from '../run-context.ts';
import { textAt, textOf } from './field.ts';

/** Returns a test for the messages of a trigger point. */
export function messageTest(context: ActionContext, point: TriggerPoint): MessageTest {
  const { from, to, about, field, value } = point;
  const types = new StarPattern(point.message ?? '*');
  const isSender = makeTargetTest(context, from);
  const isReceiver = makeTargetTest(context, to);
  let mentions: ObjectMentions | undefined;
  const isAbout = (text: string, body: unknown) => {
    // The kind may be defined later in the run.
    const objectName = mentions === undefined ? findObjectName(context.kinds, text) : undefined;
    if (objectName !== undefined) mentions = new ObjectMentions(objectName);
    return mentions?.isIn(body) === true;
  };
  const matchesValue = (text: string) => text === textOf(value) || (value === undefined && text !== textOf(null));
  return (message, receiver) =>
    types.test(message.type) &&
    wayOf(message, receiver).some((here, i, way) => i > 0 && isSender(way[i - 1] as string) && isReceiver(here)) &&
    bodiesIn(message).some(
      (body) =>
        (about === undefined || isAbout(about, body)) && (field === undefined || matchesValue(textAt(body, field))),
    );
}

/** Returns the body of a message, or each event of a batch. */
function bodiesIn(message: Message): unknown[] {
  if (message.type !== 'object.changed') return [message.body];
  const { type, object, earlier = [] } = (message as ObjectChanged).body;
  return [...earlier, object].map((one) => ({ type, object: one }));
}

/** Returns the sender and the receiver of a message, and between them the hops that a probe or its response has skipped. */
function wayOf({ from, to, options }: Message, receiver: string): string[] {
  if (!options?.skipsHops || receiver === to) return [from, receiver];
  const pod = podOf(receiver);
  const node = nodeOf(to) ?? '';
  const second = pod === undefined ? nodeAddress(clusterOf(to), node, 'network') : `${pod}.pause`;
  return second === receiver ? [from, to, receiver] : [from, to, second, receiver];
}

/** Returns a test for the actors of a target, with their parts. The target is resolved when the test is first used. */
function makeTargetTest(context: ActionContext, target: Target | undefined): (address: string) => boolean {
  if (target === undefined) return () => true;
  let isMember: ((address: string) => boolean) | undefined;
  return (address) => {
    isMember ??= memberTest(context, target);
    return isMember(address);
  };
}

function memberTest(context: ActionContext, target: Target): (address: string) => boolean {
  const { engine, cluster } = context;
  const targets = resolveTargets(context, target, 'all').map((one) => one.target);
  const processes = new Set(targets.flatMap((one) => addressesOf(cluster.spec.name, one) ?? []));
  const isThere = isOnMachine(
    engine,
    targets.flatMap((one) => (isMachine(one) ? [one.node] : [])),
  );
  return (address) => processes.has(address) || processes.has(engine.processOf(address)) || isThere(address);
}
