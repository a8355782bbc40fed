/** The formats of the API with protobuf. In a browser no kind has a message. */

import { type Formats, textFormats } from './api-core.ts';
import { readEnvelope, writeEnvelope } from './protobuf/envelope.ts';
import { layoutOfKind } from './protobuf/layout.ts';

export const allFormats: Formats = {
  ...textFormats,
  readEnvelope,
  writeEnvelope,
  hasMessage: (apiVersion, kind) => layoutOfKind(apiVersion, kind) !== undefined,
};
