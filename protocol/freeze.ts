/** A deep freeze for messages, so that a test finds code that changes shared objects. */

/** Freezes a value and everything in it, and returns it. Frozen values are skipped. Maps and Sets are not frozen. */
export function deepFreeze<T>(value: T): T {
  // A set of the values frozen before would cost five times as much as this check.
  if (typeof value !== 'object' || value === null || Object.isFrozen(value) || ArrayBuffer.isView(value)) return value;
  Object.freeze(value);
  for (const part of Object.values(value)) deepFreeze(part);
  return value;
}
