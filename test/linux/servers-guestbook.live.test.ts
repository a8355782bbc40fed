/** The example of a real guestbook, with a Docker that has images of Debian's PHP and MariaDB. */

import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { hasImages } from './images/has-images.ts';
import { testImage } from './images/test-images.ts';
import { UserFolder } from './images/user-folder.ts';

const example = join(import.meta.dirname, '..', '..', 'examples', 'guestbook');

function copyExample(): UserFolder {
  const folder = new UserFolder();
  cpSync(example, folder.path, { recursive: true });
  folder.installDocker({ 'guestbook:1': testImage('guestbook'), 'mariadb:12': testImage('mariadb') });
  return folder;
}

describe.skipIf(!hasImages)('the real guestbook', { timeout: 600_000 }, () => {
  test('loses no entry when the node of its database dies', async () => {
    expect(await copyExample().run('run story.yaml')).toContain('PASSED');
  });

  test('loses entries with the options that its story suggests', async () => {
    const folder = copyExample();
    const manifests = readFileSync(join(example, 'manifests.yaml'), 'utf8');
    folder.write('manifests.yaml', manifests.replace('commit=1', 'commit=2, --innodb-flush-log-at-timeout=60'));
    expect(await folder.run('run story.yaml')).toMatch(/✗ .*no entry that the guestbook has accepted is lost/);
  });
});
