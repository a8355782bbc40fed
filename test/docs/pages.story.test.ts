/** The transcripts that run in virtual time show exactly what their commands print. */

import { join } from 'node:path';
import { test } from 'vitest';
import { sample } from '../sample.ts';
import { renewPage } from './page-session.ts';
import { placeOf, readPages, root } from './transcripts.ts';

const pages = readPages().filter((page) => page.transcripts.length > 0 && placeOf(page) === 'virtual');

for (const page of sample(pages))
  test.concurrent(page.path, async ({ expect }) => {
    await expect(await renewPage(page)).toMatchFileSnapshot(join(root, page.path));
  });
