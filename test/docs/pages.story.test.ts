/** The transcripts that run in virtual time show exactly what their commands print. */

import { join } from 'node:path';
import { test } from 'vitest';
import { sample } from '../sample.ts';
import { renewPage } from './page-session.ts';
import { readVirtualPages, root } from './transcripts.ts';

const { ofExperiments, others } = readVirtualPages();

for (const page of [...sample('pages of experiments', ofExperiments), ...sample('other pages in virtual time', others)])
  test.concurrent(page.path, async ({ expect }) => {
    await expect(await renewPage(page)).toMatchFileSnapshot(join(root, page.path));
  });
