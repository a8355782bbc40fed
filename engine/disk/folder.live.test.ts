/**
 * Tests of the real folder: the conformance suite, and that no crash, power loss or decay shows data that was never
 * there.
 */

import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, expect, test } from 'vitest';
import { type Random, seedOf, splitRandom } from '../hash/random.ts';
import { SimulatedDisk } from './disk.ts';
import { type FileOperation, removeAllNow, runOperationsNow } from './file-operations.ts';
import { DataLossError, type DesiredFile, DiskFolder, type SyncPlan } from './folder.ts';
import { FolderSyncer } from './folder-syncer.ts';
import { readMark } from './synced-mark.ts';
import { testDiskConformance } from './testing/conformance.ts';

const root = mkdtempSync(join(tmpdir(), 'troupe-folder-'));
const opened: FolderSyncer[] = [];
afterAll(async () => {
  for (const syncs of opened) await syncs.close();
  rmSync(root, { recursive: true, force: true });
});
let made = 0;
const newPath = () => join(root, `disk-${++made}`);

/** Creates a disk on a folder; a crash opens the folder again. */
function diskOn(path: string, isAsync: boolean) {
  const open = () => {
    const folder = new DiskFolder(path);
    const syncs = new FolderSyncer(folder);
    opened.push(syncs);
    const notes: unknown[] = [];
    const running: Promise<unknown>[] = [];
    const begin = (one: SimulatedDisk) => {
      const synced = isAsync
        ? new Promise<unknown>((resolve) => syncs.begin(one.flushing(), resolve))
        : Promise.resolve(syncs.syncNow(one.flushing()));
      running.push(
        synced.then((failure) => notes.push(...one.finishSync(failure === undefined).map(({ note }) => note))),
      );
    };
    return { disk: new SimulatedDisk(begin, undefined, folder.contents()), syncs, notes, running };
  };
  let instance = open();
  const reopen = async () => {
    await instance.syncs.close();
    instance = open();
    return instance.disk;
  };
  return {
    disk: instance.disk,
    settle: async () => {
      for (let one = instance.running.shift(); one !== undefined; one = instance.running.shift()) await one;
      return instance.notes.splice(0);
    },
    crash: reopen,
    losePower: reopen,
  };
}

testDiskConformance('a folder, waiting', () => diskOn(newPath(), false));
testDiskConformance('a folder, beside the run', () => diskOn(newPath(), true));

/** The expected contents, as plain lists. */
type Files = Record<string, unknown[]>;

/** Writes at random, and keeps the expected contents. */
class RandomWriter {
  readonly random: Random;
  readonly now = new Map<string, unknown[]>();
  private readonly touched = new Set<string>();
  private written = 0;

  constructor(random: Random, contents: ReadonlyMap<string, readonly unknown[]>) {
    this.random = random;
    for (const [name, records] of contents) this.now.set(name, records as unknown[]);
  }

  write(): void {
    const name = ['wal-1', 'wal-2', 'snapshot', 'state'][this.random.below(4)] as string;
    this.touched.add(name);
    const dice = this.random.below(10);
    if (dice < 6) this.now.set(name, this.#appended(name));
    else if (dice < 9)
      this.now.set(
        name,
        Array.from({ length: this.random.below(6) }, () => this.#record()),
      );
    else this.now.delete(name);
  }

  wanted(): DesiredFile[] {
    const all = [...this.touched].map((name) => {
      const records = this.now.get(name);
      return { name, records: records ?? [], length: records?.length ?? 0, exists: records !== undefined };
    });
    this.touched.clear();
    return all;
  }

  files(): Files {
    return structuredClone(Object.fromEntries(this.now));
  }

  #appended(name: string): unknown[] {
    const records = this.now.get(name) ?? [];
    records.push(this.#record());
    return records;
  }

  #record(): unknown {
    this.written++;
    const size = this.random.below(20) === 0 ? 100_000 : this.random.below(300);
    return { number: this.written, text: 'x'.repeat(size), map: new Map([[this.written, undefined]]) };
  }
}

function filesOf(path: string): Files {
  return Object.fromEntries(new DiskFolder(path).contents() as Map<string, unknown[]>);
}

/** Carries out some steps of a sync, the last one partly, as a crash would leave them. */
function crashIn({ steps }: SyncPlan, random: Random): void {
  const completeSteps = random.below(steps.length + 1);
  runOperationsNow(steps.slice(0, completeSteps));
  const step = steps[completeSteps] as FileOperation | undefined;
  if (step === undefined || step.do === 'sync-folder') return;
  const length = random.below(step.bytes.length + 1);
  const bytes = Buffer.from(step.bytes.subarray(0, length));
  // A file system may record the new length before all blocks, which then read as zeros.
  if (random.below(2) === 0 && length > 0) bytes.fill(0, random.below(length), length);
  runOperationsNow([{ ...step, bytes }]);
}

test('a crash at any point of a sync leaves either all of it or nothing', () => {
  for (let seed = 1; seed <= 40; seed++) {
    const path = newPath();
    const random = splitRandom(seedOf(seed), 1, 2, 3);
    let folder = new DiskFolder(path);
    let writer = new RandomWriter(random, folder.contents());
    for (let round = 0; round < 25; round++) {
      const before = writer.files();
      for (let i = random.below(8); i >= 0; i--) writer.write();
      const plan = folder.plan(writer.wanted());
      if (random.below(4) > 0) {
        runOperationsNow(plan.steps);
        folder.settle(plan);
        continue;
      }
      crashIn(plan, random);
      folder = new DiskFolder(path);
      const found = Object.fromEntries(folder.contents() as Map<string, unknown[]>);
      const isWhole = isDeepStrictEqual(found, writer.files());
      expect(found, `seed ${seed}, round ${round}`).toEqual(isWhole ? writer.files() : before);
      writer = new RandomWriter(random, folder.contents());
    }
    expect(filesOf(path)).toEqual(writer.files());
  }
});

test('a mostly obsolete journal is replaced by a new one, with a possible crash at any moment', () => {
  for (let seed = 1; seed <= 4; seed++) {
    const path = newPath();
    const random = splitRandom(seedOf(seed), 4, 5, 6);
    let folder = new DiskFolder(path);
    const big = (n: number) => ({ n, text: 'x'.repeat(60_000) });
    const expected = (n: number): DesiredFile => ({ name: 'state', records: [big(n)], length: 1, exists: true });
    const names = new Set<string>();
    for (let n = 1; n <= 160; n++) {
      const plan = folder.plan([expected(n)]);
      names.add(readdirSync(path).find((name) => name.startsWith('journal')) as string);
      if (random.below(20) === 0) {
        crashIn(plan, random);
        folder = new DiskFolder(path);
        const [found] = (folder.contents().get('state') ?? [{ n: 0 }]) as [{ n: number }];
        expect([n - 1, n]).toContain(found.n);
        n = found.n;
      } else {
        runOperationsNow(plan.steps);
        folder.settle(plan);
        removeAllNow(plan.obsoletePaths);
      }
    }
    expect(names.size).toBeGreaterThan(1);
  }
});

test('after a failed sync the next one writes all contents again', () => {
  const path = newPath();
  const folder = new DiskFolder(path);
  const records = ['a'];
  const expected = (): DesiredFile[] => [{ name: 'wal', records, length: records.length, exists: true }];
  const first = folder.plan(expected());
  runOperationsNow(first.steps);
  folder.settle(first);
  records.push('b');
  folder.abandon(folder.plan(expected()), new Error('EIO: i/o error, fdatasync'));
  const second = folder.plan(expected());
  expect(second.steps.map((step) => step.do)).toEqual(['create', 'sync-folder']);
  runOperationsNow(second.steps);
  folder.settle(second);
  expect(filesOf(path)).toEqual({ wal: ['a', 'b'] });
});

test.each(['at once', 'in the background'])(
  'a large file is written %s, and encoded only as it is written',
  async (how) => {
    const path = newPath();
    const syncer = new DiskFolder(path).openSyncer();
    const blob = join(path, 'blob-00000001');
    const texts = [...'abcde'].map((letter) => letter.repeat(600_000));
    const last = {
      get written() {
        return existsSync(blob) && statSync(blob).size > 2_000_000;
      },
    };
    const files = [{ name: 'snapshot', records: [...texts, last], length: 6, exists: true }];
    if (how === 'at once') syncer.syncNow(files);
    else syncer.begin(files, () => {});
    await syncer.close();
    expect(filesOf(path)).toEqual({ snapshot: [...texts, { written: true }] });
  },
);

/** Creates and closes a folder with a batch for each record. */
function folderWith(records: readonly unknown[]): { path: string; journal: string } {
  const path = newPath();
  const folder = new DiskFolder(path);
  const list: unknown[] = [];
  for (const record of records) {
    list.push(record);
    const plan = folder.plan([{ name: 'wal', records: list, length: list.length, exists: true }]);
    runOperationsNow(plan.steps);
    folder.settle(plan);
  }
  return { path, journal: join(path, readdirSync(path)[0] as string) };
}

test('a decayed record reads as damaged, and the folder reports its file', () => {
  const { path, journal } = folderWith(['first-record', 'second-record', 'third-record']);
  const bytes = readFileSync(journal);
  bytes.write('X', bytes.indexOf('second-record'));
  writeFileSync(journal, bytes);
  expect(filesOf(path)).toEqual({ wal: ['first-record', { damage: 'decayed' }, 'third-record'] });
  expect(new DiskFolder(path).damaged()).toEqual([{ path: journal, file: 'wal', place: 1 }]);
});

test('wherever a byte decays, what is read is correct, marked as damaged, or refused with the name of the file', () => {
  const good = ['first-record', 'second-record', 'third-record'];
  const { path, journal } = folderWith(good);
  const sound = readFileSync(journal);
  for (let at = 0; at < sound.length; at++) {
    const bytes = Buffer.from(sound);
    bytes[at] = (bytes[at] as number) ^ 0x40;
    writeFileSync(journal, bytes);
    try {
      const { wal = [] } = filesOf(path);
      expect([...wal, ...good.slice(wal.length)].map((record, i) => record === good[i] || record)).toEqual(
        good.map((_, i) => (wal.length > i && wal[i] !== good[i] ? { damage: 'decayed' } : true)),
      );
      expect(wal).toHaveLength(3);
    } catch (error) {
      expect((error as Error).message).toMatch(
        /^\/.*(journal-00000001 is damaged at byte \d+|has lost the end of its journal: .*)$/,
      );
    }
  }
});

test('records that look like a batch of the journal are read as records', () => {
  const { journal } = folderWith(['x']);
  const forged = readFileSync(journal);
  const { path } = folderWith([forged, 'after']);
  truncateSync(
    join(path, readdirSync(path)[0] as string),
    statSync(join(path, readdirSync(path)[0] as string)).size - 3,
  );
  expect(new DiskFolder(path, { acceptsLoss: true }).contents().get('wal')).toEqual([forged]);
});

/** A folder whose disk can be full: then its files are on a device that has no room, and never will. */
class FullableFolder extends DiskFolder {
  isFull = false;

  override plan(files: Iterable<DesiredFile>): SyncPlan {
    const plan = super.plan(files);
    if (!this.isFull) return plan;
    return { ...plan, steps: plan.steps.map((step) => ({ ...step, path: '/dev/full' })) };
  }
}

test.runIf(existsSync('/dev/full'))(
  'a full disk harms nothing, and the journal goes on when there is room',
  async () => {
    const path = newPath();
    const folder = new FullableFolder(path);
    const syncer = new FolderSyncer(folder);
    const health: (string | undefined)[] = [];
    folder.onSyncHealth = (error) => health.push((error as NodeJS.ErrnoException | undefined)?.code);
    const records: string[] = [];
    const sync = (record: string) => {
      records.push(record);
      const files = [{ name: 'wal', records, length: records.length, exists: true }];
      return new Promise((resolve) => syncer.begin(files, resolve));
    };
    expect(await sync('a')).toBeUndefined();
    folder.isFull = true;
    expect(await sync('b')).toMatch(/no space left on device/);
    expect(await sync('c')).toMatch(/no space left on device/);
    expect(filesOf(path)).toEqual({ wal: ['a'] });
    folder.isFull = false;
    expect(await sync('d')).toBeUndefined();
    expect(health).toEqual(['ENOSPC', undefined]);
    await syncer.close();
    expect(readdirSync(path)).toEqual(['journal-00000001', 'synced']);
    expect(filesOf(path)).toEqual({ wal: ['a', 'b', 'c', 'd'] });
  },
);

test('a folder that has lost what was synced is left as it is, until the loss is accepted', () => {
  const { path, journal } = folderWith(['first', 'second', 'third']);
  const whole = readFileSync(journal);
  // As long as with the first record alone, and a torn one.
  const half = whole.subarray(0, statSync(folderWith(['first']).journal).size + 9);
  writeFileSync(journal, half);
  expect(() => new DiskFolder(path)).toThrow(/has lost the end of its journal: 2 of 4 changes are left/);
  expect(readFileSync(journal)).toEqual(half);
  expect(new DiskFolder(path, { acceptsLoss: true }).contents().get('wal')).toEqual(['first']);
  expect(filesOf(path)).toEqual({ wal: ['first'] });
  rmSync(journal);
  expect(() => new DiskFolder(path)).toThrow(/has lost its journal/);
  expect(filesOf(newPath())).toEqual({});
  expect(() => new DiskFolder(newPath(), { isUsed: true })).toThrow(DataLossError);
});

test('a folder of an earlier version, which has no mark, opens whole', () => {
  const { path } = folderWith(['first', 'second']);
  rmSync(join(path, 'synced'));
  expect(new DiskFolder(path, { isUsed: true }).contents().get('wal')).toEqual(['first', 'second']);
});

test('syncs that wait for a folder become one batch, with the newest state of each file', async () => {
  const path = newPath();
  const syncer = new DiskFolder(path).openSyncer();
  const ends: unknown[] = [];
  for (const [i, name] of ['a', 'b', 'a'].entries())
    syncer.begin([{ name, records: [i], length: 1, exists: true }], () => ends.push(readMark(path)?.batches));
  await syncer.close();
  expect(ends).toEqual([2, 2, 2]);
  expect(Object.fromEntries(new DiskFolder(path).contents())).toEqual({ a: [2], b: [1] });
});
