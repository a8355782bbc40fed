/** The transcripts that run in virtual time show exactly what their commands print. */

import { join } from 'node:path';
import { test } from 'vitest';
import { renewPage } from './page-session.ts';
import { placeOf, readPages, root } from './transcripts.ts';

for (const page of readPages().filter((one) => one.transcripts.length > 0 && placeOf(one) === 'virtual'))
  test.concurrent(page.path, async ({ expect }) => {
    await expect(await renewPage(page)).toMatchFileSnapshot(join(root, page.path));
  });
