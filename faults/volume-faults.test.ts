/** Tests that damage changes exactly what it says in the files of a pod, and who hears of a full volume. */

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { applyChange, attributesKey, type FileTable } from '../protocol/files/changes.ts';
import { emptyFile, pageAt, pageBytes, pagesOf, withWrite } from '../protocol/files/pages.ts';
import type { VolumeDamage } from '../protocol/messages/container.ts';
import { cloudVolumesFile, nodeFoldersFile, podVolumesFile } from '../protocol/messages/volume-files.ts';
import { refusalOf, SmallHost } from './testing/small-host.ts';

const mounting = (volume: string) => ({ config: { volumes: { '/data': volume } } });

function hostWith(files: FileTable) {
  const host = new SmallHost();
  const pod = host.startPod('n1', 'db', mounting('data'));
  host.store(pod.pause, podVolumesFile, { data: files });
  return { host, pod };
}

describe('a file that begins with a hole', () => {
  const damages = fc.record({
    bytes: fc.uint8Array({ minLength: 1, maxLength: 20 }).map((bytes) => [...bytes, 1]),
    page: fc.nat(2),
    place: fc.nat(),
    bit: fc.nat(7),
  });

  /** Damages a file at a chosen byte and bit. Returns what the fault says, and the bytes after the hole. */
  function damage(kind: string, bytes: readonly number[], page: number, index: number, bit: number) {
    const files = { wal: withWrite(emptyFile, page * pageBytes, String.fromCharCode(...bytes)) };
    const { host, pod } = hostWith({ ...files });
    host.draws.push(0, (index + 0.5) / bytes.length, (bit + 0.5) / 8);
    const { detail } = host.apply(`decay pod/db --damage ${kind}`);
    for (const [, body] of host.takeHeard(pod.pause)) applyChange(files, (body as VolumeDamage['body']).change);
    const file = pagesOf(files.wal);
    const left = Array.from({ length: file.size - page * pageBytes }, (_, i) => pageAt(file, page).charCodeAt(i) || 0);
    return { detail, left };
  }

  test('differs after a flip in the one bit that the fault names, whether that was set or not', async () => {
    const isFlipped = fc.property(damages, ({ bytes, page, place, bit }) => {
      const index = place % bytes.length;
      const { detail, left } = damage('flip', bytes, page, index, bit);
      expect(left.map((byte, i) => byte ^ (bytes[i] ?? 0))).toEqual(bytes.map((_, i) => (i === index ? 2 ** bit : 0)));
      expect(detail).toBe(`/data/wal has bit ${bit} flipped at offset ${page * pageBytes + index}`);
    });
    await fc.assert(isFlipped, { numRuns: 30 });
  });

  test('keeps after a truncation exactly the bytes before the offset that the fault names', async () => {
    const isCut = fc.property(damages, ({ bytes, page, place }) => {
      const index = place % bytes.length;
      const detail = `/data/wal is cut off at offset ${page * pageBytes + index}`;
      expect(damage('truncate', bytes, page, index, 0)).toEqual({ detail, left: bytes.slice(0, index) });
    });
    await fc.assert(isCut, { numRuns: 15 });
  });
});

test.each([
  ['', 0, '/data/a.wal has bit 0 flipped at offset 0', 1],
  ['', 0.99, '/data/old/b.log has bit 0 flipped at offset 0', 1],
  ['--file b.log', 0, '/data/old/b.log has bit 0 flipped at offset 0', 1],
  ['--file *.wal', 0.99, '/data/a.wal has bit 0 flipped at offset 0', 1],
  ['--file /b.log', 0, 'no file with data matches /b.log', 0],
  ['--file empty', 0, 'no file with data matches empty', 0],
  ['--container proxy', 0, 'no file has data', 0],
])('decay %s, with the draw %d, chooses among the files with data', (options, draw, detail, count) => {
  const { host } = hostWith({ empty: '', 'a.wal': 'a', 'old/b.log': 'b', [attributesKey('a.wal')]: 'mode' });
  host.draws.push(draw);
  const fault = host.apply(`decay pod/db ${options}`);
  expect([fault.detail, fault.affectedCount()]).toEqual([detail, count]);
});

test.each([
  ['node:/var/db', 'container-runtime', 'c.node.n1.runtime', nodeFoldersFile],
  ['cloud:disk', 'cloud', 'c.client.cloud', cloudVolumesFile],
])('the damage to the volume %s goes to the %s, once, even if that is down', (volume, kind, keeper, file) => {
  const host = new SmallHost();
  host.startPod('n1', 'db', mounting(volume));
  host.store(host.start(kind, keeper), file, { [volume]: { wal: 'a', [attributesKey('wal')]: 'mode' } });
  host.apply('decay pod/db');
  host.engine.crash(keeper);
  host.engine.runFor(10);
  const change = { do: 'write', at: 0, bytes: '`', path: 'wal', attributes: 'mode' };
  for (const heard of [[['volume.damage', { volume, change }]], []]) {
    host.engine.restart(keeper);
    host.engine.inject(keeper, 'thing.said', undefined);
    expect(host.takeHeard(keeper).filter(([type]) => type !== 'thing.said')).toEqual(heard);
  }
});

test('a volume in a cloud on another host cannot be damaged', () => {
  const host = new SmallHost();
  host.startPod('n1', 'db', mounting('cloud:disk'));
  expect(refusalOf(() => host.apply('decay pod/db'))).toContain('the cloud keeps a volume of this pod');
});

test('all containers of a pod hear that its volumes are full, also after a restart, until the last fault ends', () => {
  const { host, pod } = hostWith({});
  const full = ['volumes.fill', { volumes: ['data'] }];
  const free = ['volumes.fill', {}];
  const first = host.apply('fill pod/db --container main');
  const second = host.apply('fill pod/db');
  expect(host.takeHeard(pod.proxy)).toEqual([full, full]);
  host.engine.restart(pod.proxy);
  host.engine.inject(pod.main, 'thing.said', undefined);
  expect(host.takeHeard(pod.proxy)).toEqual([full, full]);
  first.end();
  second.end();
  expect(host.takeHeard(pod.proxy)).toEqual([free, full, free]);
  host.engine.restart(pod.proxy);
  host.engine.inject(pod.main, 'thing.said', undefined);
  expect(host.takeHeard(pod.proxy)).toEqual([]);
});

test.each([
  ['pod/web', 2, 'no volume is mounted'],
  ['pod/gone', 0, undefined],
])('filling %s affects nothing', (target, containers, detail) => {
  const host = new SmallHost();
  host.startPod('n1', 'web');
  const fault = host.apply(`fill ${target}`);
  expect([fault.targets.length, fault.affectedCount(), fault.detail]).toEqual([containers, 0, detail]);
});
