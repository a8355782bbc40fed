/** A header that its writer has got wrong is refused. */

import { expect, test } from 'vitest';
import type { TraceHeader } from './header.ts';
import { decodeHeader, encodeHeader } from './header-block.ts';
import { MalformedError } from './value-reader.ts';

const header = {
  level: 'full',
  version: '1',
  code: '',
  source: 'run',
  epochMs: 0,
  boots: 0,
  disks: new Map(),
  cluster: { name: 'c', nodes: [], controlPlane: {}, settings: {}, images: [] },
};

test('a header of the right form is read', () => {
  expect(decodeHeader(encodeHeader(header as unknown as TraceHeader))).toEqual(header);
});

// Regression: the last ones ended troupe trace rerun and troupe trace info with a stack.
test.each([null, 5, 'a', {}, { ...header, cluster: {} }, { ...header, story: {} }, { ...header, changes: 5 }])(
  '%j is no header',
  (value) => {
    expect(() => decodeHeader(encodeHeader(value as unknown as TraceHeader))).toThrow(MalformedError);
  },
);
