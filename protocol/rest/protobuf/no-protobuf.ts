/**
 * Stands for the modules of protobuf in a browser (`browser` in package.json): the only client of the API is in the same
 * tab, and speaks JSON.
 */

import type { DecodeError } from '../request-body.ts';

export function readEnvelope(): DecodeError {
  return { problem: 'protobuf is not supported in a browser' };
}

/** Returns that no kind has a message, so that no client is offered one. */
function nothing(): undefined {
  return undefined;
}

export {
  nothing as encodeV2,
  nothing as encodeV3,
  nothing as layoutOfKind,
  nothing as wrapMessage,
  nothing as writeEnvelope,
  nothing as writeFrame,
  nothing as writeListPart,
};
