/** The catalogue of images is complete, and its page shows it. */

import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { findSchemaError } from '../../protocol/find-schema-error.ts';
import { parseReference, repositoryOf } from '../../protocol/image-reference.ts';
import { programSchema } from '../../protocol/program-schema.ts';
import { wellKnownImages } from './catalogue.ts';

const page = readFileSync(new URL('../../docs/reference/images.md', import.meta.url), 'utf8');

test('docs/reference/images.md has each image of the catalogue with its ports', () => {
  // Images that behave alike share a row.
  const rows = [...page.matchAll(/^\| `([^|]+)` +\| (.*?) +\|.*?\| *([\d, ]*?) *\|/gm)].flatMap(
    ([, images = '', about, ports]) => images.split('`, `').map((image) => [image, about, ports]),
  );
  const expected = wellKnownImages.map(({ image, about, workload }) => [
    image,
    about,
    (workload?.defaultPorts ?? []).join(', '),
  ]);
  expect(rows.slice(-expected.length)).toEqual(expected);
});

test('each image is described once, with valid fields', () => {
  const repositories = wellKnownImages.map(({ image }) => repositoryOf(parseReference(image)));
  expect(new Set(repositories).size).toBe(repositories.length);
  for (const { workload = {} } of wellKnownImages) expect(findSchemaError(programSchema, workload)).toBeUndefined();
});
