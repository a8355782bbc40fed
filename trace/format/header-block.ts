/** The first block of a trace: its header, encoded as one value in the format of records. */

import type { TraceHeader } from './header.ts';
import { pack } from './plain-msgpack.ts';
import {
  decodeTables,
  isMap,
  isNumber,
  isShapes,
  isText,
  isTexts,
  listOf,
  optional,
  recordOf,
  tupleOf,
} from './tables.ts';
import { MalformedError, ValueReader } from './value-reader.ts';
import { ValueWriter } from './value-writer.ts';

const areTables = tupleOf(isTexts, isShapes);
const isObject = recordOf({});
const isComponent = recordOf({ name: isText, token: isText, on: isText });
const isModule = recordOf({
  file: isText,
  sources: isTexts,
  hash: isText,
  names: isTexts,
  components: listOf(isComponent),
});
const isHeader = recordOf({
  level: isText,
  version: isText,
  code: isText,
  source: isText,
  epochMs: isNumber,
  boots: isNumber,
  disks: isMap,
  cluster: optional(
    recordOf({
      name: isText,
      nodes: listOf(isObject),
      controlPlane: isObject,
      settings: isObject,
      images: listOf(isObject),
      addons: optional(listOf(isModule)),
    }),
  ),
  story: optional(recordOf({ file: isText, text: isText, folder: isText, files: isMap, set: isTexts })),
  changes: optional(listOf(recordOf({ atMs: isNumber, what: isText }))),
});

/** Encodes a header. */
export function encodeHeader(header: TraceHeader): Buffer {
  const values = new ValueWriter();
  values.value(header);
  const { bytes, texts, shapes } = values.finish();
  const length = Buffer.allocUnsafe(4);
  length.writeUInt32LE(bytes.length);
  return Buffer.concat([length, bytes, pack([texts, shapes])]);
}

/** Decodes a header. @throws MalformedError */
export function decodeHeader(content: Buffer): TraceHeader {
  const end = content.length < 4 ? Number.NaN : 4 + content.readUInt32LE(0);
  if (!(end <= content.length)) throw new MalformedError('the header is shorter than its declared length');
  const [texts, shapes] = decodeTables(content.subarray(end), areTables);
  const header: unknown = new ValueReader(content.subarray(4, end), texts, shapes).value();
  if (!isHeader(header)) throw new MalformedError('the header is malformed');
  const { cluster } = header as unknown as TraceHeader;
  if (cluster?.addons !== undefined) cluster.addons = cluster.addons.map((one) => ({ ...one, isRecorded: true }));
  return header as unknown as TraceHeader;
}
