/** Root folders, and the machine's own programs. */

import { chmodSync, cpSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { LinuxImage } from './linux-image.ts';
import { machineDigest, machineFiles } from './machine.ts';
import { findImage, readImage } from './sources.ts';
import { contentsOf, folderWithCache, writeFiles } from './testing/own-cache.ts';

describe('a root folder', () => {
  test('is copied, so a run does not see later changes, and the next one does', () => {
    const root = writeFiles(join(folderWithCache(), 'root'), { 'bin/app': 'one', 'proc/1/stat': '' });
    symlinkSync('/etc', join(root, 'settings'));
    const first = readImage(root, 'app');
    writeFileSync(join(root, 'bin/app'), 'three');
    const second = readImage(root, 'app');
    const contents = [first, second].map((origin) => contentsOf((findImage(origin) as LinuxImage).files));
    expect(contents).toEqual(['one', 'three'].map((text) => ({ '/bin/app': text, '/settings': '-> /etc' })));
    expect(findImage(first)?.files.entryAt('/bin/app')).toMatchObject({ uid: 0, gid: 0 });
  });

  test('has the digest of its copy', () => {
    const folder = folderWithCache();
    const root = writeFiles(join(folder, 'root'), { app: 'one' });
    cpSync(root, join(folder, 'copy'), { recursive: true });
    for (const path of ['root', 'copy', 'root/app', 'copy/app']) utimesSync(join(folder, path), 5, 5);
    expect(readImage(join(folder, 'copy'), 'app').digest).toBe(readImage(root, 'app').digest);
  });

  test('is refused if its shell is for the other architecture', () => {
    const rootFor = (arch: string) => {
      const root = writeFiles(join(folderWithCache(), 'root'), { 'bin/sh': '' });
      cpSync(join(import.meta.dirname, '../../../test/linux/fixed-machine', arch, 'probe'), join(root, 'bin/sh'));
      return root;
    };
    expect(readImage(rootFor(process.arch), 'app').layers).toHaveLength(1);
    const other = rootFor(process.arch === 'x64' ? 'arm64' : 'x64');
    expect(() => readImage(other, 'app')).toThrow(/its programs are for (arm64|x86-64), and .*\n.*--platform linux/);
  });

  test('must exist, and must not have the cache in it', () => {
    const folder = folderWithCache();
    expect(() => readImage(join(folder, 'none'), 'app')).toThrow(/no such file or folder\n.*write docker, \//);
    expect(() => readImage(folder, 'app')).toThrow("contains Troupe's cache");
  });
});

describe("the machine's programs", () => {
  function machine(): string {
    const root = writeFiles(join(folderWithCache(), 'machine'), {
      'usr/bin/app': 'app',
      'usr/bin/private': '',
      'opt/closed/key': '',
      'etc/python3.15/site.py': '',
      'etc/ssl/certs/ca.pem': '',
      'etc/ssl/private/key.pem': '',
      'etc/shadow': '',
      'etc/nginx/tokens.conf': '',
      'etc/passwd': 'root:hash:0:0::/root:/bin/sh\nalice:x:1000:1000:Alice:/home/alice:/bin/sh\n',
      'etc/group': 'sudo:x:27:alice\nalice:x:1000:\n',
      'home/alice/notes': '',
      'tmp/left': '',
      'var/lib/dpkg/status': 'app 1',
    });
    symlinkSync('usr/bin', join(root, 'bin'));
    for (const path of ['usr/bin/private', 'opt/closed']) chmodSync(join(root, path), 0o750);
    return root;
  }

  test('have no homes, no secrets, and nothing that only some users may read', () => {
    const root = machine();
    expect(contentsOf(machineFiles(root))).toEqual({
      '/bin': '-> usr/bin',
      '/etc/group': 'sudo:x:27:\n',
      '/etc/localtime': '-> /usr/share/zoneinfo/Etc/UTC',
      '/etc/passwd': 'root:x:0:0::/root:/bin/sh\n',
      '/etc/python3.15/site.py': '',
      '/etc/ssl/certs/ca.pem': '',
      '/usr/bin/app': 'app',
      '/var/lock': '-> /run/lock',
      '/var/run': '-> /run',
    });
    const hidden = ['/opt/closed/key', '/etc/shadow', '/etc/ssl/private', '/home/alice', '/tmp/left', '/bin/app'];
    expect(hidden.filter(machineFiles(root).entryAt)).toEqual([]);
  });

  test.each(['var/lib/dpkg/status', 'usr/bin/app', 'usr/bin/new'])('get another digest when %s changes', (path) => {
    const root = machine();
    const before = machineDigest(root);
    writeFileSync(join(root, 'tmp/left'), 'changed');
    expect(machineDigest(root)).toBe(before);
    writeFileSync(join(root, path), 'changed');
    expect(machineDigest(root)).not.toBe(before);
  });
});
