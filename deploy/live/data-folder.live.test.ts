/** Tests of data folders on full disks, and of folders that have lost data. */

import { existsSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { Engine } from '../../engine/engine.ts';
import { ClockPersistence } from './clock-persistence.ts';
import { DataFolder } from './data-folder.ts';

const root = mkdtempSync(join(tmpdir(), 'troupe-data-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));
const state = { since: 0, server: '', control: '' };

const newPath = () => mkdtempSync(join(root, 'cluster-'));

/** Puts a file on a device that is always full. */
function fill(path: string, file: string): void {
  symlinkSync('/dev/full', join(path, file));
}

test('a first start that has lost its power before the folder had a description can be repeated', () => {
  const path = newPath();
  writeFileSync(join(path, 'cluster.json.new'), '');
  expect(new DataFolder(path, state).readDescription()).toBeUndefined();
});

describe.runIf(existsSync('/dev/full'))('on a full disk', () => {
  test('a start says so', () => {
    const path = newPath();
    fill(path, `up.json.${process.pid}`);
    expect(() => new DataFolder(path, state)).toThrow(/cannot be written: its disk is full/);
    const folder = new DataFolder(path, state);
    fill(path, 'cluster.json.new');
    const description = { version: '', seed: 1, cluster: {}, starts: 1 };
    expect(() => folder.storeDescription(description)).toThrow(/cannot be written: its disk is full/);
  });

  test('a run goes on, and its clock is stored again when there is room', () => {
    const folder = new DataFolder(newPath(), state);
    fill(folder.path, 'clock.json.new');
    const blocks: number[] = [];
    const engine = {
      now: () => 1_000,
      time: { pace: { speed: 1, isPaused: false }, afterSkip: new Set() },
      blockAt: (ms: number) => {
        blocks.push(ms);
        return { release: () => {} };
      },
    };
    const warnings: string[] = [];
    const clock = new ClockPersistence(engine as unknown as Engine, folder, (message) => warnings.push(message));
    clock.start();
    expect(warnings).toEqual([expect.stringMatching(/its disk is full/)]);
    expect(blocks).toEqual([]);
    clock.stop();
    expect(folder.readClock()).toBe(1_001);
  });
});

test('a cluster that has run does not start without its data, unless that is accepted', () => {
  const folder = new DataFolder(newPath(), state);
  folder.etcd(0);
  folder.storeClock(1);
  folder.etcd(0);
  rmSync(join(folder.path, 'etcd'), { recursive: true });
  expect(() => folder.etcd(0)).toThrow(/etcd\/0 has lost its journal/);
  folder.etcd(0, { acceptsLoss: true });
  expect(readdirSync(join(folder.path, 'etcd', '0'))).toEqual(['journal-00000001', 'synced']);
  folder.etcd(0);
});
