import {
  chmodSync,
  closeSync,
  linkSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { type OutputKind, outputKinds, privateMode } from '../../engine/disk/output-kinds.ts';
import { checkOutput, identityOf, openOutput, streamOutput, writeOutput } from './output-file.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'troupe-output-'));
  return () => rmSync(folder, { recursive: true });
});
const at = (name: string) => join(folder, name);
const read = (name: string) => readFileSync(at(name), 'utf8');
const modeOf = (name: string) => statSync(at(name)).mode & 0o777;

const note: OutputKind = { name: 'a note', recognizes: (head) => head.startsWith('note') };
const secret = { ...note, mode: privateMode };

const ways: Record<string, (path: string, kind: OutputKind, text: string) => Promise<void>> = {
  'at once': async (path, kind, text) => writeOutput(path, kind, text),
  'from pieces': (path, kind, text) => streamOutput(path, kind, [...text]),
  'as it grows': async (path, kind, text) => {
    const file = openOutput(path, { ...kind, grows: true }, 'anew');
    writeSync(file, text);
    closeSync(file);
  },
};

describe.each(Object.entries(ways))('a file that is written %s', (_, write) => {
  test.each(['', '\n', '\0\0\0', 'note: an earlier, longer one'])('replaces %j', async (earlier) => {
    writeFileSync(at('a'), earlier);
    await write(at('a'), note, 'note 2');
    expect([read('a'), readdirSync(folder)]).toEqual(['note 2', ['a']]);
  });

  test.each([
    ['a manifest', 'kind: Pod'],
    ['an image of a disk', `${'\0'.repeat(2 ** 21)}data`],
  ])('does not replace %s', async (_, content) => {
    writeFileSync(at('a'), content, { mode: 0o644 });
    await expect(write(at('a'), secret, 'note')).rejects.toThrow('exists, and is not a note');
    expect([read('a') === content, modeOf('a')]).toEqual([true, 0o644]);
  });

  test('keeps the mode of the earlier one, unless it can hold a secret', async () => {
    writeFileSync(at('a'), '');
    chmodSync(at('a'), 0o664);
    await write(at('a'), note, 'note');
    expect(modeOf('a')).toBe(0o664);
    for (const name of ['a', 'new']) await write(at(name), secret, 'note');
    expect(['a', 'new'].map(modeOf)).toEqual([0o600, 0o600]);
  });

  test('goes through links, also to a file that is not there yet', async () => {
    mkdirSync(at('disk/deep'), { recursive: true });
    symlinkSync('disk/deep', at('near'));
    symlinkSync('../real', at('near/link'));
    for (const text of ['note 1', 'note 2']) {
      await write(at('near/link'), secret, text);
      expect([read('disk/real'), lstatSync(at('near/link')).isSymbolicLink()]).toEqual([text, true]);
    }
  });

  test('is added to an open descriptor or a device, whose mode stays', async () => {
    writeFileSync(at('job.txt'), 'earlier steps\n', { mode: 0o644 });
    const file = openSync(at('job.txt'), 'a');
    await write(`/dev/fd/${file}`, secret, 'note');
    closeSync(file);
    expect([read('job.txt'), modeOf('job.txt')]).toEqual(['earlier steps\nnote', 0o644]);
    await write('/dev/null', secret, 'note');
    expect(statSync('/dev/null').isCharacterDevice()).toBe(true);
  });
});

test('a file whose pieces fail stays as it was, and their error is passed on', async () => {
  writeFileSync(at('a'), 'note 1');
  function* pieces() {
    yield 'note 2';
    expect(read('a')).toBe('note 1');
    readFileSync(at('missing input'));
  }
  await expect(streamOutput(at('a'), note, pieces())).rejects.toMatchObject({ code: 'ENOENT' });
  expect([read('a'), readdirSync(folder)]).toEqual(['note 1', ['a']]);
});

test('a full disk is named', async () => {
  expect(() => writeOutput('/dev/full', note, 'note')).toThrow('its disk is full');
  await expect(streamOutput('/dev/full', note, ['note'])).rejects.toThrow('its disk is full');
});

test.each([
  ['.', 'is a folder'],
  ['new/', 'is a folder'],
  ['missing/a', 'missing does not exist'],
  ['file/a', 'a part of its path is not a folder'],
  ['circle', 'leads in a circle'],
  ['file', 'is read-only'],
  ['n'.repeat(250), 'more than 244 bytes'],
])('%s is refused beforehand', (name, message) => {
  writeFileSync(at('file'), '', { mode: 0o444 });
  symlinkSync('circle', at('circle'));
  expect(() => checkOutput(at(name), note)).toThrow(message);
});

test('missing folders are made only when the file is written', () => {
  checkOutput(at('a/b/c'), outputKinds.newFile);
  expect(readdirSync(folder)).toEqual([]);
  writeOutput(at('a/b/c'), outputKinds.newFile, 'text');
  expect(() => writeOutput(at('a/b/c'), outputKinds.newFile, 'text')).toThrow('exists');
});

test('all names of a file have one identity, also before it exists', () => {
  mkdirSync(at('sub'));
  symlinkSync('a', at('link'));
  symlinkSync('.', at('here'));
  const identities = (...more: string[]) =>
    new Set(['a', 'link', 'here/a', 'sub/../a', ...more].map((name) => identityOf(`${folder}/${name}`)));
  expect(identities().size).toBe(1);
  writeFileSync(at('a'), '');
  linkSync(at('a'), at('hard'));
  expect([identities('hard').size, identities('b').size, identityOf('/dev/null')]).toEqual([1, 2, undefined]);
});
