/**
 * The triggers before and after an object is written: before etcd receives the write, and before anybody learns of it.
 */

import { findResource, groupResource } from '../../../protocol/kubernetes/resources.ts';
import { resourceOfKey, storageKey } from '../../../protocol/kubernetes/storage/storage-keys.ts';
import type { Message } from '../../../protocol/message.ts';
import type { KeyChanged, KeyValue, KvCommitted, KvTxn } from '../../../protocol/messages/etcd.ts';
import { StarPattern } from '../../../protocol/star-pattern.ts';
import type { TriggerPoint } from '../../format/step.ts';
import { findObjectName, type ObjectName } from '../../value-formats.ts';
import type { MessageTest } from '../message-counter.ts';
import type { ActionContext } from '../run-context.ts';
import { textAt, textOf } from './field.ts';

/** A change of a key in etcd. */
interface KeyWrite {
  readonly key: string;
  /** Undefined for a deleted object. */
  readonly object: unknown;
  /** 0 before the write. */
  readonly revision: number;
}

/** The last known revision of a key, and the text of the field in it. */
interface KnownValue {
  readonly revision: number;
  readonly field: string;
}

/** Returns a test for messages that request such a write, or are the first to report it. */
export function writeTest(context: ActionContext, point: TriggerPoint): MessageTest {
  let test: MessageTest | undefined;
  return (message, receiver) => {
    // The kind may be defined later in the run.
    const objectName =
      test === undefined ? findObjectName(context.kinds, point.writing ?? point.written ?? '') : undefined;
    if (objectName !== undefined) test = objectWriteTest(context, objectName, point);
    return test?.(message, receiver) === true;
  };
}

/** Returns whether a message requests or reports a write of any custom resource. */
export function isCustomWrite(message: Message): boolean {
  return keyWritesOf(message).some(({ key }) => findResource(resourceOfKey(key) ?? 'pods') === undefined);
}

function objectWriteTest(
  { view }: ActionContext,
  objectName: ObjectName,
  { writing, field, value }: TriggerPoint,
): MessageTest {
  const { kind, namespace, name } = objectName;
  const resource = groupResource(kind);
  const keys = new StarPattern(storageKey(resource, namespace, name));
  const knownValues = new Map<string, KnownValue>();
  const lastOf = (key: string): KnownValue => {
    const object = view.find(resource, namespace, key.slice(key.lastIndexOf('/') + 1));
    const revision = Number(object?.metadata.resourceVersion ?? 0);
    return knownValues.get(key) ?? { revision, field: textAt(object, field) };
  };
  return (message) =>
    keyWritesOf(message).filter((write) => {
      const { key, object, revision } = write;
      const last = lastOf(key);
      // Several messages report the same change.
      if (!keys.test(key) || (revision > 0 && revision <= last.revision)) return false;
      const now = textAt(object, field);
      if (revision > 0) knownValues.set(key, { revision, field: now });
      const isMeant = field === undefined || (now !== last.field && (value === undefined || now === textOf(value)));
      return isMeant && (revision === 0) === (writing !== undefined);
    }).length > 0;
}

/** Returns the writes that a message requests or reports. */
function keyWritesOf(message: Message): KeyWrite[] {
  switch (message.type) {
    case 'kv.txn':
      return (message as KvTxn).body.success.flatMap((op) =>
        op.op === 'range' ? [] : [{ key: op.key, object: op.op === 'put' ? op.value : undefined, revision: 0 }],
      );
    case 'kv.committed':
      return (message as KvCommitted).body.results.flatMap((one) => (one.op === 'put' ? [keyWriteOf(one.kv)] : []));
    case 'key.changed':
      return (message as KeyChanged).body.events.map(({ kv }) => keyWriteOf(kv));
    default:
      return [];
  }
}

function keyWriteOf({ key, value, modRevision }: KeyValue): KeyWrite {
  return { key, object: value, revision: modRevision };
}
