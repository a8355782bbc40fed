/** Archives of images: their formats, what their layers make of each other, their cache, and damaged ones. */

import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { linuxCache } from '../../modules/program-cache.ts';
import { readArchive } from './archive.ts';
import { digestOfBytes } from './chunks.ts';
import { findLayer, type Layer, storeLayer, trimLayers } from './layer-cache.ts';
import { layeredFiles } from './layered-files.ts';
import { findImage, readImage } from './sources.ts';
import {
  dockerLayout,
  ociLayout,
  otherArchitecture,
  ownArchitecture,
  type TarContent,
  tarOf,
} from './testing/archives.ts';
import { contentsOf, folderWithCache, writeFiles } from './testing/own-cache.ts';

function write(archive: Uint8Array): string {
  return join(writeFiles(folderWithCache(), { 'app.tar': archive }), 'app.tar');
}

function filesIn(path: string, name = 'app:1') {
  return layeredFiles(readArchive(path, name).layers.map((digest) => findLayer(digest) as Layer));
}

function filesOf(...layers: TarContent[]) {
  return filesIn(write(tarOf(ociLayout([{ layers: layers.map(tarOf) }]))));
}

const link = (linkpath: string) => ({ type: 'SymbolicLink', linkpath }) as const;
const hardLink = (linkpath: string) => ({ type: 'Link', linkpath }) as const;

describe('formats', () => {
  const large = randomBytes(600_000).toHex();
  const emptyLayer = Buffer.alloc(1024);
  const image = { name: 'app:1', layers: [tarOf({ large }), emptyLayer, tarOf({ 'etc/small': 'x' }), emptyLayer] };
  // As estargz and zstd:chunked do.
  const inParts = (compress: (part: Uint8Array) => Buffer) => (layer: Uint8Array) =>
    Buffer.concat([
      compress(layer.subarray(0, 512)),
      compress(layer.subarray(512, 700)),
      compress(layer.subarray(700)),
    ]);

  test.each([
    ['OCI', () => tarOf(ociLayout([image]))],
    ['OCI with layers in gzip', () => tarOf(ociLayout([image], gzipSync))],
    ['OCI with layers in zstd', () => tarOf(ociLayout([image], zstdCompressSync))],
    ['OCI with layers in several parts of gzip', () => tarOf(ociLayout([image], inParts(gzipSync)))],
    ['OCI with layers in several frames of zstd', () => tarOf(ociLayout([image], inParts(zstdCompressSync)))],
    ['docker save', () => tarOf(dockerLayout([image]))],
    ['docker save | gzip', () => gzipSync(tarOf(dockerLayout([image])))],
  ])('%s is read', (_, archive) => {
    expect(contentsOf(filesIn(write(archive())))).toEqual({ '/large': large, '/etc/small': 'x' });
  });

  test('a folder in the OCI layout is read like its archive', () => {
    const folder = writeFiles(join(folderWithCache(), 'layout'), ociLayout([image], gzipSync));
    expect(readImage(folder, 'app:1').layers).toEqual(image.layers.map(digestOfBytes));
  });

  test('the configuration says how a container starts', () => {
    const config = {
      Entrypoint: ['/start'],
      Cmd: null,
      User: 'app',
      Env: ['A=b=c'],
      WorkingDir: '',
      StopSignal: 'SIGINT',
    };
    const layers = [tarOf({ 'store/users': 'app:x:7:7::/:\n', 'etc/passwd': link('../store/users') })];
    const origin = readImage(write(tarOf(ociLayout([{ layers, config }]))), 'app');
    const files = { '/etc/passwd': 'app:x:7:7::/:\n', '/etc/group': '' };
    expect(origin.defaults).toEqual({ entrypoint: ['/start'], cmd: [], user: 'app', files });
    const env = { A: 'b=c', PATH: expect.stringContaining('/usr/bin') };
    expect(findImage(origin)).toMatchObject({ env, workingDir: undefined, stopSignal: 'SIGINT' });
  });
});

describe.each([ociLayout, dockerLayout])('several images in one archive (%o)', (layout) => {
  const base = tarOf({ base: '' });
  const images = ['docker.io/library/redis:7', 'redis:8', 'example.com/web:1'].map((name) => ({
    name,
    layers: [base, tarOf({ name })],
  }));

  test.each([
    ['redis:7', 'docker.io/library/redis:7'],
    ['docker.io/library/redis:8', 'redis:8'],
    ['example.com/web', 'example.com/web:1'],
  ])('%s is found by its name', (wanted, name) => {
    expect(contentsOf(filesIn(write(tarOf(layout(images))), wanted))).toEqual({ '/base': '', '/name': name });
  });

  test.each([
    ['redis:6', 'has no image for redis:6; it has docker.io/library/redis:7, redis:8, example.com/web:1'],
    ['redis', 'has several images for redis'],
    ['example.com/*', 'has no image for example.com/*'],
  ])('%s is refused', (wanted, message) => {
    expect(() => filesIn(write(tarOf(layout(images))), wanted)).toThrow(message);
  });

  test('of several platforms, that of this machine is taken, and another one alone is refused', () => {
    const platforms = [otherArchitecture, ownArchitecture].map((architecture) => ({
      name: 'app:1',
      architecture,
      layers: [tarOf({ architecture })],
    }));
    expect(contentsOf(filesIn(write(tarOf(layout(platforms)))))).toEqual({ '/architecture': ownArchitecture });
    expect(() => filesIn(write(tarOf(layout(platforms.slice(0, 1)))))).toThrow(
      new RegExp(`is for linux/${otherArchitecture}.*\n.*--platform linux/${ownArchitecture}`),
    );
  });
});

describe('layers', () => {
  test('an entry has the mode, owner and time of its header, and names are sorted', () => {
    const su = { body: 'x', mode: 0o4750, uid: 3, gid: 70_000_000, mtime: new Date(5000) };
    const files = filesOf({ 'tmp/': { mode: 0o1777 }, 'bin/su': su, a: link('bin/su') });
    expect(files.entryAt('/bin/su')).toMatchObject({
      mode: 0o4750,
      uid: 3,
      gid: 70_000_000,
      size: 1,
      modifiedMs: 5000,
    });
    expect(files.entryAt('/tmp')).toMatchObject({ type: 'directory', mode: 0o1777 });
    expect(files.entryAt('/a')).toMatchObject({ type: 'link', mode: 0o777, size: 6 });
    expect([files.namesAt('/'), files.namesAt('/a')]).toEqual([['a', 'bin', 'tmp'], []]);
    expect(statSync(files.entryAt('/bin/su')?.source ?? '').mode & 0o7777).toBe(0o500);
  });

  test('whiteouts and opaque folders hide what is below, but not what their own layer has', () => {
    const lower = { 'a/old': '', 'a/sub/old': '', 'b/gone/deep': '', 'b/kept': '', c: 'old' };
    const upper = { 'a/new': '', 'a/.wh..wh..opq': '', 'b/.wh.gone': '', c: 'new', '.wh.c': '' };
    expect(contentsOf(filesOf(lower, upper))).toEqual({ '/a/new': '', '/b/kept': '', '/c': 'new' });
  });

  test('a directory keeps what is in it when it is changed, and anything else is replaced', () => {
    const lower = { 'a/kept': '', 'b/lost': '', c: link('a'), d: '' };
    const upper = {
      'a/': { uid: 9 },
      b: 'file',
      'c/': '',
      'c/.wh..wh..opq': '',
      'c/new': '',
      d: { type: 'FIFO' },
    } as const;
    const files = filesOf(lower, upper);
    expect(contentsOf(files)).toEqual({ '/a/kept': '', '/b': 'file', '/c/new': '' });
    expect(files.entryAt('/a')?.uid).toBe(9);
  });

  test('a hard link keeps its content when a later layer replaces the other name', () => {
    const files = filesOf({ a: 'old', b: hardLink('./a') }, { c: hardLink('b'), a: 'new' });
    expect(contentsOf(files)).toEqual({ '/a': 'new', '/b': 'old', '/c': 'old' });
  });

  test('long names and targets are whole', () => {
    const path = `${'ö'.repeat(120)}/${'n'.repeat(200)}`;
    expect(contentsOf(filesOf({ [path]: 'x', l: link(path) }))).toEqual({ [`/${path}`]: 'x', '/l': `-> ${path}` });
  });

  test('paths and links stay within the image', () => {
    const outside = writeFiles(folderWithCache(), { secret: 'of the user' });
    const through = { out: link(outside), 'out/a': '1', up: link('../../..'), 'up/b': '2', '../../c': '3', '/d': '4' };
    expect(contentsOf(filesOf(through))).toMatchObject({ [`${outside}/a`]: '1', '/b': '2', '/c': '3', '/d': '4' });
    expect(readdirSync(outside)).toEqual(['secret']);
    expect(() => filesOf({ a: hardLink(join(outside, 'secret')) })).toThrow('is not a file of the image');
    expect(() => filesOf({ a: link('a'), 'a/b': '' })).toThrow('a is not a directory');
  });
});

describe('bad input', () => {
  const layer = tarOf({ a: 'the content' });
  const good = ociLayout([{ layers: [layer], config: { User: 'alice' } }]);
  const changed = (from: string, to: string) => Buffer.from(tarOf(good).toString('latin1').replace(from, to), 'latin1');
  const { [`blobs/${digestOfBytes(layer).replace(':', '/')}`]: _, ...withoutLayer } = good;

  test.each([
    ['a changed layer', changed('the content', 'THE CONTENT'), /the layer sha256:\w+ does not match its digest/],
    ['a changed configuration', changed('alice', 'admin'), /blobs\/sha256\/\w+ does not match its digest/],
    ['a missing layer', tarOf(withoutLayer), /the layer blobs\/sha256\/\w+ is missing/],
    ['half of an archive', tarOf(good).subarray(0, 1000), /Truncated input/],
    ['half of a compressed archive', gzipSync(tarOf(good)).subarray(0, 200), /unexpected end of file/],
    ['a text', Buffer.from('FROM debian\n'), /cannot be read as an image/],
    ['an empty file', Buffer.alloc(0), /has no image/],
    ['what docker export writes', layer, /has no image\n.*unpack a root file system into a folder/],
  ])('%s is refused with its file and a fix, and leaves no layer', (_, archive, cause) => {
    const path = write(archive);
    expect(() => readArchive(path, 'app')).toThrow(cause);
    expect(() => readArchive(path, 'app')).toThrow(/app\.tar: .*\n {4}fix: /);
    expect(existsSync(linuxCache.path('layers')) ? readdirSync(linuxCache.path('layers')) : []).toEqual([]);
  });
});

describe('the cache', () => {
  const archiveOf = (...contents: TarContent[]) => tarOf(ociLayout([{ layers: contents.map(tarOf) }]));

  test('a changed archive is read again, and the layers that it shares are not', () => {
    const path = write(archiveOf({ base: '' }, { version: '1' }));
    const base = filesIn(path).entryAt('/base')?.source ?? '';
    const { ino } = statSync(base);
    writeFileSync(path, archiveOf({ base: '' }, { version: '2' }));
    expect(contentsOf(filesIn(path))).toEqual({ '/base': '', '/version': '2' });
    expect(statSync(base).ino).toBe(ino);
  });

  /** Stores a layer as another process would, and returns its folder. */
  function store(text: string): string {
    const entry = { path: 'a', type: 'file', mode: 0o644, uid: 0, gid: 0, size: text.length, modifiedMs: 0 } as const;
    const digest = storeLayer((add) => {
      add(entry, [Buffer.from(text)]);
      return digestOfBytes(text);
    });
    return linuxCache.path(`layers/${digest.slice('sha256:'.length)}`);
  }

  test('a layer that has lost a file is not used, and is repaired when it is stored again', () => {
    folderWithCache();
    const file = join(store('text'), '0');
    rmSync(file);
    expect(findLayer(digestOfBytes('text'))).toBeUndefined();
    store('text');
    store('text');
    expect(readFileSync(file, 'utf8')).toBe('text');
    expect(readdirSync(dirname(dirname(file)))).toHaveLength(1);
  });

  test('the layers that were used longest ago make room, but none that was used today', () => {
    folderWithCache();
    const folders = ['aaaa', 'bbbb', 'cccc', 'dddd'].map(store);
    for (const [days, folder] of folders.entries()) {
      const at = new Date(Date.now() - days * 2 * 86_400_000);
      utimesSync(folder, at, at);
    }
    trimLayers(8);
    expect(folders.map(existsSync)).toEqual([true, true, false, false]);
    trimLayers(0);
    expect(folders.map(existsSync)).toEqual([true, false, false, false]);
  });
});
