/** Images from Docker and Podman, against scripts that answer as they do. */

import { chmodSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { readDockerImage } from './docker.ts';
import { dockerLayout, ownArchitecture, tarOf } from './testing/archives.ts';
import { folderWithCache, writeFiles } from './testing/own-cache.ts';

/** An engine has an image once the file `id` exists, and can pull it if `remote` does. */
const working = `case "$1" in
  version) ;;
  image) cat "$STATE/id" ;;
  pull) cp "$STATE/remote" "$STATE/id" 2>/dev/null ;;
  save) cp "$STATE/$4.tar" "$3" ;;
esac`;
const stopped = 'echo "Cannot connect to the Docker daemon" >&2; exit 1';

/** Puts only these engines into the PATH. Returns their folder, and a function that lists their calls. */
function install(engines: Readonly<Record<string, string>>, state: Readonly<Record<string, string>> = {}) {
  const folder = folderWithCache();
  const archiveOf = (User: string) => tarOf(dockerLayout([{ layers: [tarOf({ User })], config: { User } }]));
  writeFiles(folder, { ...state, calls: '', 'one.tar': archiveOf('one'), 'two.tar': archiveOf('two') });
  for (const [name, script] of Object.entries(engines)) {
    writeFiles(folder, { [name]: `#!/bin/sh\nSTATE='${folder}'\necho ${name} "$@" >>"$STATE/calls"\n${script}\n` });
    chmodSync(join(folder, name), 0o755);
  }
  for (const tool of ['cat', 'cp']) symlinkSync(`/bin/${tool}`, join(folder, tool));
  vi.stubEnv('PATH', folder);
  const calls = (verb: string) =>
    readFileSync(join(folder, 'calls'), 'utf8')
      .split('\n')
      .filter((line) => line.split(' ')[1] === verb);
  return { folder, calls };
}

test('an image is saved once, and again when its name stands for another one', () => {
  const { folder, calls } = install({ docker: working }, { id: 'one' });
  expect([readDockerImage('app:1'), readDockerImage('app:1')].map(({ config }) => config.User)).toEqual(['one', 'one']);
  expect(calls('save')).toHaveLength(1);
  writeFiles(folder, { id: 'two' });
  expect(readDockerImage('app:1').config.User).toBe('two');
  expect(calls('pull')).toEqual([]);
});

test('a missing image is pulled for this machine, by Podman if Docker does not answer', () => {
  const { calls } = install({ docker: stopped, podman: working }, { remote: 'one' });
  expect(readDockerImage('example.com/app:1').config.User).toBe('one');
  expect(calls('pull')).toEqual([`podman pull --platform linux/${ownArchitecture} example.com/app:1`]);
});

test.each([
  [{}, /needs Docker or Podman, and neither is installed\n.*name an archive/],
  [{ docker: stopped }, /docker does not answer: Cannot connect to the Docker daemon\n.*start it/],
  [{ docker: working }, /docker does not have this image, and could not pull it\n.*docker login/],
])('an image that cannot be had is refused with the cause (%#)', (engines, message) => {
  install(engines);
  expect(() => readDockerImage('app:1')).toThrow(message);
});

test('a failed save is refused with its error', () => {
  install({ docker: working }, { id: 'gone' });
  expect(() => readDockerImage('app:1')).toThrow(/docker could not save this image: cp: /);
});

test.each([
  ['example.com/*', 'list each image with its tag'],
  ['--help:1', 'list each image with its tag'],
  ['localhost:5000/app', 'such as localhost:5000/app:latest'],
])('%s is not the name of one image, and no engine is asked', (name, fix) => {
  const { calls } = install({ docker: working }, { id: 'one' });
  expect(() => readDockerImage(name)).toThrow(fix);
  expect(calls('image')).toEqual([]);
});
