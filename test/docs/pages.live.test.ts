/** The pages with live clusters on one machine show what their commands print. */

import { join } from 'node:path';
import { test } from 'vitest';
import { hasGo } from '../go/has-go.ts';
import { hasNatsPy } from '../nats-py.ts';
import { sample } from '../sample.ts';
import { needsGo, renewPage } from './page-session.ts';
import { placeOf, readPages, root } from './transcripts.ts';

const pages = readPages().filter((page) => placeOf(page) === 'live');

for (const page of sample(pages))
  test.skipIf((page.text.includes('nats-py') && !hasNatsPy) || (needsGo(page) && !hasGo))(
    page.path,
    { timeout: 900_000 },
    async ({ expect }) => {
      await expect(await renewPage(page)).toMatchFileSnapshot(join(root, page.path));
    },
  );
