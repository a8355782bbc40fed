/** The versions of keys that etcd's messages show. From these, every reader of a run learns its API objects. */

import type { KeyChanged, KeyValue, KvCommitted, KvRanged } from '../protocol/messages/etcd.ts';

/** A version of a key. That of a deletion has no value. */
export interface StoredVersion {
  readonly kv: KeyValue;
  readonly prevKv?: KeyValue | undefined;
}

const none: readonly StoredVersion[] = [];

/** Returns the versions in a change, a reply to a write or a list; none for other messages. Several can have the same. */
export function storedVersionsIn({ type, body }: { type: string; body?: unknown }): readonly StoredVersion[] {
  // An exported page has only a part of each body.
  if (type === 'key.changed') return (body as Partial<KeyChanged['body']>).events ?? none;
  if (type === 'kv.ranged') return (body as Partial<KvRanged['body']>).kvs?.map((kv) => ({ kv })) ?? none;
  if (type !== 'kv.committed') return none;
  return (body as Partial<KvCommitted['body']>).results?.filter((result) => result.op === 'put') ?? none;
}
