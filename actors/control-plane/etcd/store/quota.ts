/** The quota: the size of the data and of what a request would add, estimated as etcd does, from the encoded values. */

import { knownKeys } from '../../../../protocol/large-maps.ts';
import { memoizeByObject } from '../../../../protocol/memoize.ts';
import type { KvOp, TxnBody } from '../../../../protocol/messages/etcd.ts';
import { type Mvcc, versionOverheadBytes } from './mvcc.ts';

/** The default quota in bytes. As etcd's `DefaultQuotaBytes`. */
const defaultQuotaBytes = 2 * 1024 * 1024 * 1024;

/** Estimates the size of a value in bytes: close to the length of its JSON, without encoding it. */
export function valueBytes(value: unknown): number {
  switch (typeof value) {
    case 'string':
      return value.length + 2;
    case 'number':
      return 8;
    case 'boolean':
      return 5;
    case 'object':
      break;
    default:
      return 0;
  }
  if (value === null) return 4;
  let bytes = 2;
  if (Array.isArray(value)) {
    const isLong = value.length >= longListLength;
    for (const item of value)
      bytes += (isLong && typeof item === 'object' && item !== null ? itemBytes(item) : valueBytes(item)) + 1;
    return bytes;
  }
  const fields = value as Readonly<Record<string, unknown>>;
  const keys = knownKeys(value);
  if (keys !== undefined) for (const key of keys) bytes += key.length + 4 + valueBytes(fields[key]);
  else for (const key in fields) bytes += key.length + 4 + fieldBytes(key, fields[key]);
  return bytes;
}

/** The items of a long list, such as the endpoints of a Service, are mostly those of its last version. */
const longListLength = 12;
const itemBytes = memoizeByObject<object, number>(valueBytes);

/** The last of the large lists that all pods of a controller share, by their keys. */
const lastLists = new Map(
  ['containers', 'volumes', 'tolerations', 'ownerReferences'].map((key) => [
    key,
    { list: undefined as unknown, bytes: 0 },
  ]),
);

function fieldBytes(key: string, value: unknown): number {
  const last = Array.isArray(value) ? lastLists.get(key) : undefined;
  if (last === undefined) return valueBytes(value);
  if (last.list !== value) {
    // In this order, since the list may contain the same key.
    last.bytes = valueBytes(value);
    last.list = value;
  }
  return last.bytes;
}

/** The size of a transaction. */
export interface TxnSize {
  /** The sizes of the values it puts: those of `success` first, then those of `failure`. */
  readonly valueBytes: readonly number[];
  /** How many bytes it may add to the store: the larger of its two branches; 0 when neither puts anything. */
  readonly cost: number;
}

/** Measures a transaction. */
export function measureTxn(txn: TxnBody): TxnSize {
  const sizes: number[] = [];
  const success = measureOps(txn.success, sizes);
  const cost = Math.max(success, measureOps(txn.failure, sizes));
  return { valueBytes: compactList(sizes), cost };
}

/** The lists of one size, up to that of ordinary objects. */
const singleSizes = new Array<readonly number[] | undefined>(8_192).fill(undefined);

/** Returns sizes in little memory, since the log keeps them for long. Nearly all transactions put one value. */
function compactList(sizes: readonly number[]): readonly number[] {
  const size = sizes[0] ?? 0;
  // A list that has grown has room for 16 more numbers, its copy has none.
  if (sizes.length !== 1 || size >= singleSizes.length) return sizes.slice();
  singleSizes[size] ??= [size];
  return singleSizes[size];
}

function measureOps(ops: readonly KvOp[], sizes: number[]): number {
  let cost = 0;
  for (const op of ops) {
    if (op.op !== 'put') continue;
    const bytes = valueBytes(op.value);
    sizes.push(bytes);
    cost += versionOverheadBytes + op.key.length + bytes;
  }
  return cost;
}

/**
 * Returns whether a request of this size still fits. One that adds nothing always does, so that deleting remains
 * possible.
 *
 * `quotaBytes` is `--quota-backend-bytes`: 0 for the default of 2 GiB, negative for no quota.
 */
export function fitsQuota(mvcc: Mvcc, costBytes: number, quotaBytes: number): boolean {
  if (costBytes === 0 || quotaBytes < 0) return true;
  return mvcc.bytesOnDisk + costBytes < (quotaBytes === 0 ? defaultQuotaBytes : quotaBytes);
}
