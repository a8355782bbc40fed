/** Tests of a data folder whose cluster has an add-on: restarts with the same, a changed, a moved and no module. */

import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { DataFolder } from '../../deploy/live/data-folder.ts';
import { LiveCluster } from '../../deploy/live/live-cluster.ts';
import type { StoryCluster } from '../../story/format/story.ts';
import type { ClusterOptions } from './cluster-options.ts';
import { decideClusterToStart } from './saved-cluster.ts';

const root = mkdtempSync(join(tmpdir(), 'troupe-saved-addons-'));
afterAll(() => rmSync(root, { recursive: true }));

/** Writes an add-on with these flags that notes each of its starts on its disk. */
function writeAddon(name: string, ...flags: string[]): string {
  const code = `import { actions, defineActor, defineAddon, flag } from 'troupe/actors';
import { setup } from 'xstate';
const actor = defineActor({
  kind: 'diary',
  machine: setup({ actions: actions('note') }).createMachine({ entry: 'note' }),
  initialState: () => ({}),
  implementations: { actions: { note(self) { self.disk.append('starts', 1); self.disk.sync(); } } },
});
export default defineAddon({ name: 'diary', actor, flags: { ${flags.map((one) => `${one}: flag.text('', 'A word.')`)} } });`;
  writeFileSync(join(root, name), code);
  return join(root, name);
}

function openFolder(name: string): DataFolder<StoryCluster> {
  const folder = new DataFolder<StoryCluster>(join(root, name), { control: '', since: 0, server: '' });
  folder.lock.release();
  return folder;
}

test('each start says how the add-ons differ from those of the last one', () => {
  const folder = openFolder('versions');
  const start = (options: Partial<ClusterOptions> = {}) => decideClusterToStart({ set: [], ...options }, folder, '1');
  const file = writeAddon('diary.ts', 'title', 'author');
  const first = start({ addons: [file], set: ['diary.title=a', 'diary.author=b'] });
  for (const again of [start(), start({ addons: [file] })])
    expect([again.spec, again.differences]).toEqual([first.spec, []]);

  writeAddon('diary.ts', 'title');
  const changed = start();
  expect(changed.spec.settings).toEqual({ diary: { title: 'a' } });
  expect(changed.differences).toEqual([
    expect.stringMatching(/^the add-on diary.ts has changed since the last start/),
    'no add-on has the saved setting diary.author=b: it is removed',
  ]);

  const moved = join(root, 'moved.ts');
  renameSync(file, moved);
  expect(start).toThrow("name the add-on's new path with --addon FILE");
  expect(start({ addons: [moved] })).toMatchObject({ spec: { settings: changed.spec.settings }, differences: [] });

  const without = start({ set: ['cluster.addons=[]'] });
  expect(without.spec.addons).toBeUndefined();
  expect(without.differences[0]).toBe('the add-on moved.ts no longer runs; its objects stay');
});

test('the disk of an add-on outlasts restarts, also one without the add-on', async () => {
  const addons = [writeAddon('disk.ts')];
  const run = async (options: ClusterOptions) => {
    const folder = openFolder('disk');
    const { spec, starts } = decideClusterToStart({ ...options, nodes: '0' }, folder, '1');
    const common = { spec, seed: starts, epochMs: 0, speed: 'max', version: '1', warn: () => {} } as const;
    const live = new LiveCluster({ ...common, volumes: folder.volumes() });
    const running = live.start();
    await new Promise<void>((done) => live.engine.after(100, 'test', done));
    const notes = spec.addons && live.engine.selfOf('c.master.diary.0').disk.read('starts').length;
    await live.stop();
    await running;
    return notes;
  };
  expect(await run({ set: [], addons })).toBe(1);
  expect(await run({ set: ['cluster.addons=[]'] })).toBeUndefined();
  expect(await run({ set: [], addons })).toBe(2);
});

test('a Node.js program that has moved is named with --addon, and keeps what its image includes', () => {
  const folder = openFolder('programs');
  const start = (options: Partial<ClusterOptions> = {}) => decideClusterToStart({ set: [], ...options }, folder, '1');
  const app = join(root, 'app');
  mkdirSync(app);
  for (const name of ['server.js', 'other.js', '.env']) writeFileSync(join(app, name), '');
  writeFileSync(join(app, 'images.yaml'), '- { image: app, workload: { node: ./server.js, include: [.env] } }');
  const first = start({ images: [join(app, 'images.yaml')] });
  renameSync(app, `${app}2`);
  expect(start).toThrow(/runs scripts that are gone: .*server.js/);
  expect(() => start({ addons: [`node:${app}2/other.js`] })).toThrow('no image of the cluster runs ./other.js');
  const moved = start({ addons: [`node:${app}2/server.js`] });
  expect(moved.spec.addons).toMatchObject([{ hash: first.spec.addons?.[0]?.hash, file: `${app}2/server.js` }]);
  expect(moved.differences).toEqual([]);
});
