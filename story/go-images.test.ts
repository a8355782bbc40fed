/** Images that name a Go binary: how stories, traces and the jobs of a lab find it. These binaries never run. */

import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type BinaryMark, currentInterface, releasedInterface, withMark } from '../runtimes/go/build/binary.ts';
import { binaryOf } from '../runtimes/go/modules.ts';
import type { AddonModule } from '../runtimes/modules/addon-module.ts';
import { deployment, play, textOf } from './assumptions/testing/small-app.ts';
import { parseStory, type StoryOptions } from './parse-story.ts';
import { writtenStory } from './story-addons.ts';

let folder = '';
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'troupe-go-images-')));
  vi.stubEnv('XDG_CACHE_HOME', join(folder, 'cache'));
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

const main = 'example.com/operator/cmd';

function writeBinary(name: string, mark: Partial<BinaryMark> = {}): void {
  writeFileSync(
    join(folder, name),
    withMark(Buffer.from(folder + name), { hostInterface: currentInterface(), main, ...mark }),
  );
}

function read(workloads: readonly object[], options: StoryOptions = {}, from = folder) {
  const images = workloads.map((workload, i) => ({ image: `operator:${i}`, workload }));
  return parseStory(JSON.stringify({ name: 'go', cluster: { images } }), { file: 'go.yaml', folder: from }, options)
    .story;
}

function readModule(): AddonModule {
  writeBinary('a.wasm');
  return read([{ go: 'a.wasm' }]).cluster?.addons?.[0] as AddonModule;
}

test('two versions of a program get different names, and a story is written as it was read', () => {
  for (const name of ['old.wasm', 'new.wasm']) writeBinary(name);
  const workloads = [{ go: 'old.wasm' }, { go: 'new.wasm', startupMs: 0 }, { go: 'old.wasm' }];
  const story = read(workloads);
  const { images = [], addons = [] } = story.cluster ?? {};
  expect(images.map(({ workload }) => workload?.program)).toEqual([main, `${main}@${addons[1]?.hash}`, main]);
  expect(writtenStory(story, folder)).toEqual({
    name: 'go',
    cluster: { images: workloads.map((workload, i) => ({ image: `operator:${i}`, workload })) },
  });
});

test.each([
  [{ go: 'foreign.wasm' }, /was not built by Troupe\n +fix: .*troupe generate wasm/],
  [{ go: 'older.wasm' }, /was built by another version of Troupe\n +fix: .*troupe generate wasm/],
  [{ go: 'main.go' }, /is neither a folder nor a .wasm file/],
  [{ go: 'cmd' }, /there is no such folder or file/],
  [{ go: 'older.wasm', forward: '9443' }, /has both "go" and "forward"/],
])('%j is refused', (workload, message) => {
  for (const name of ['foreign.wasm', 'main.go']) writeFileSync(join(folder, name), '\0asm');
  writeBinary('older.wasm', { hostInterface: 'older' });
  expect(() => read([workload])).toThrow(message);
});

test('a binary of the last release is accepted, and an older one has to be built again', () => {
  writeBinary('released.wasm', { hostInterface: releasedInterface });
  expect(read([{ go: 'released.wasm' }]).cluster?.addons).toHaveLength(1);
  writeBinary('older.wasm', { hostInterface: '5937b9811f65.2' });
  expect(() => read([{ go: 'older.wasm' }])).toThrow(/another version of Troupe\n +fix: build it again/);
});

test("a trace's story gets the recorded binary, and builds nothing", () => {
  const module = readModule();
  rmSync(module.file);
  const options = { addons: [module], mayLoad: () => true };
  expect(read([{ go: './a.wasm' }], options, '..').cluster?.addons).toEqual([module]);
  expect(() => read([{ go: join(folder, 'cache') }], options)).toThrow('may not be loaded');
});

test("without the cache, a trace finds a binary only in the reader's project", () => {
  const module = readModule();
  const recorded: AddonModule = { ...module, isRecorded: true };
  expect(readFileSync(binaryOf(recorded))).toEqual(readFileSync(module.file));
  rmSync(join(folder, 'cache'), { recursive: true });
  expect(() => binaryOf(recorded)).toThrow(/is not in Troupe's cache\n +fix: add --addon/);
  vi.spyOn(process, 'cwd').mockReturnValue(folder);
  expect(binaryOf(recorded)).toBe(module.file);
  writeFileSync(module.file, 'changed');
  expect(() => binaryOf(recorded)).toThrow("is not in Troupe's cache");
});

test.each([
  [
    { leftOut: 'a/mount_linux.go' },
    ['manager'],
    'without the files that need cgo, amd64 or more of Linux: a/mount_linux.go',
  ],
  [{}, ['manager', 'migrate'], 'the commands manager and migrate are assumed to be the same program'],
])('a run says where a program may differ from that of its image: %j %j', (mark, commands, text) => {
  writeBinary('a.wasm', mark);
  // Its pods find no node, so the binary does not run.
  const manifests = commands.map((name) =>
    deployment(name, { image: 'a', command: [`/${name}`] }, { nodeSelector: { no: 'node' } }),
  );
  const images = [{ image: 'a', workload: { go: join(folder, 'a.wasm') } }];
  expect(textOf(play(manifests, { cluster: { images }, end: '5s' }), 'programs')).toContain(text);
});
