/**
 * Stands for the modules of protobuf in a browser (`browser` in package.json): the only client of the API is in the same
 * tab, and speaks JSON.
 */

import type * as Envelope from './envelope.ts';
import type * as Layout from './layout.ts';
import type * as Frame from './watch-frame.ts';

const problem = 'protobuf is not supported in a browser';

export const readEnvelope = (() => ({ problem })) satisfies typeof Envelope.readEnvelope;

// No kind has a message, so no client is offered one.
export const layoutOfKind = (() => undefined) satisfies typeof Layout.layoutOfKind;
export const writeEnvelope = (() => undefined) satisfies typeof Envelope.writeEnvelope;
export const viewListPart = (() => undefined) satisfies typeof Envelope.viewListPart;

function refuse(): never {
  throw new Error(problem);
}

export const envelopeAround = refuse satisfies typeof Envelope.envelopeAround;
export const writeFrame = refuse satisfies typeof Frame.writeFrame;
