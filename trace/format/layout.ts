/** The numbers of the trace format. A change here is a change of the format: see docs/reference/trace-format.md. */

/** The version of the format that this Troupe writes. */
export const formatVersion = 7;
/** The oldest version that this Troupe reads. Since then messages have got options, and evidence has got records of its own. */
export const oldestVersion = 3;

/** The first byte of each value. From `smallInt` on, the byte itself is an integer from 0. */
export const valueTags = {
  undefined: 0,
  null: 1,
  false: 2,
  true: 3,
  integer: 4,
  negative: 5,
  float: 6,
  text: 7,
  list: 8,
  object: 9,
  /** An object whose keys are written beside its values. */
  dictionary: 10,
  /** An object or list that was written in this block before. */
  again: 11,
  map: 12,
  set: 13,
  bytes: 14,
  /** Values that only msgpack can encode: dates, errors, big integers. */
  msgpack: 15,
  smallInt: 0x80,
} as const;

/**
 * The largest number of shapes; other objects are written as dictionaries. A shape has two bytes, with room for those
 * in progress.
 */
export const shapesMax = 60_000;

/** Bits of a record's first byte beside its kind. */
export const recordBits = {
  kind: 0x1f,
  /** The record has another host than the one before. */
  host: 0x20,
  /** The time is written as a float, since it is no whole number of µs. */
  exactTime: 0x40,
  /** For `message.delivered` and `message.dropped`: the message is in this block already. */
  known: 0x80,
} as const;

/** Bits of a message's first byte beside its role. */
export const messageBits = {
  role: 0x07,
  /** `sentAt` differs from the record's own time. */
  sentAt: 0x08,
  request: 0x10,
  stream: 0x20,
  /** The cause is the host's last delivery or timer. */
  causeIsLast: 0x40,
  /** The message comes from outside and has no cause. */
  noCause: 0x80,
  /** The message has options, and its cause is written in full. */
  options: 0xc0,
} as const;

/** Bits of the byte before the way of a message with options. */
export const optionBits = {
  data: 0x01,
  opening: 0x02,
  connection: 0x04,
} as const;

/** Bits of the byte after the message of a delivery. */
export const deliveryBits = {
  /** The receiver is not the message's `to`. */
  receiver: 0x01,
  unordered: 0x02,
} as const;
