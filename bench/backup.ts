/** The row `backup`: the time and memory of `troupe cluster backup` and `troupe up --restore`, at two sizes. It needs Linux. */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { recordsOfVolumes } from '../deploy/backup/volume-records.ts';
import { encodeBlob } from '../engine/disk/journal.ts';
import { storeBlobs } from '../engine/disk/named-blobs.ts';
import { emptyFile, withWrite } from '../protocol/files/pages.ts';
import { measureRequestRate } from './https/client.ts';
import { Http2Client } from './https/http2-client.ts';
import { startServer } from './https/live-server.ts';
import type { Figures } from './shared/measure.ts';

const program = fileURLToPath(new URL('../cli/main.js', import.meta.url));
const fullSize = { objects: 100_000, volumeBytes: 1e9 };
const smallFileBytes = 100_000;
const sampleEveryMs = 10;

/** Measures both sizes. */
export async function measureBackup(): Promise<Figures> {
  const tenth = await measureShare(0.1);
  const full = await measureShare(1);
  return {
    ...full,
    backupGrowth: full.backupSeconds / tenth.backupSeconds,
    restoreGrowth: full.restoreSeconds / tenth.restoreSeconds,
    backupMemoryGrowth: full.backupMiB / tenth.backupMiB,
    restoreMemoryGrowth: full.restoreMiB / tenth.restoreMiB,
  };
}

async function measureShare(share: number) {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  const data = join(folder, 'data');
  const file = join(folder, 'cluster.backup');
  try {
    await (await startServer(1, ['--data-dir', data])).stop();
    storeVolume(data, share * fullSize.volumeBytes);
    const saved = await measureSaving(data, file, share * fullSize.objects);
    const restoring = ['--restore', file, '--data-dir', join(folder, 'restored'), '--port', '0'];
    const [restored, ready] = await measureCommand(['up', ...restoring], 'restored ', 'Ctrl-C ends it');
    return {
      ...saved,
      fileMegabytes: statSync(file).size / 1e6,
      restoreSeconds: restored.seconds,
      restoreMiB: restored.peakMiB,
      readySeconds: ready?.seconds ?? Number.NaN,
      readyMiB: ready?.peakMiB ?? Number.NaN,
    };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Gives the node of a stopped cluster a volume. Pods would take far longer to write it. */
function storeVolume(data: string, bytes: number): void {
  const piece = randomBytes(smallFileBytes).toString('latin1');
  const count = bytes / 2 / smallFileBytes;
  const small = Array.from({ length: count }, (_, i) => [`file-${i}`, withWrite(emptyFile, 0, piece)]);
  const files = { ...Object.fromEntries(small), large: withWrite(emptyFile, 0, piece.repeat(count)) };
  const pieces = () => encodeBlob(recordsOfVolumes({ 'node:/data': files }));
  storeBlobs(join(data, 'volumes'), [{ name: 'c.node.node-1.runtime', pieces }]);
}

async function measureSaving(data: string, file: string, objects: number) {
  const server = await startServer(1, ['--data-dir', data]);
  try {
    const client = await Http2Client.open(server.access);
    await measureRequestRate(objects, (i) => {
      const object = { metadata: { name: `object-${i}` }, data: { value: randomBytes(500).toString('hex') } };
      return client.request('POST', '/api/v1/namespaces/default/configmaps', object);
    });
    client.close();
    // This resets its peak to what it has now.
    writeFileSync(`/proc/${server.pid}/clear_refs`, '5');
    const beforeMiB = peakMiBOf(server.pid);
    const [{ seconds, peakMiB }] = await measureCommand(['cluster', 'backup', file, '--data-dir', data], 'saved ');
    return { backupSeconds: seconds, backupMiB: peakMiB + peakMiBOf(server.pid) - beforeMiB };
  } finally {
    await server.stop();
  }
}

interface Moment {
  readonly seconds: number;
  readonly peakMiB: number;
}

/** Runs a command until it has printed all these texts. Returns its time and its peak memory at each. */
async function measureCommand(words: readonly string[], ...texts: string[]): Promise<[Moment, ...Moment[]]> {
  const startedAt = performance.now();
  const child = spawn(process.execPath, [program, ...words], { stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(child, 'close');
  let peakMiB = 0;
  const sample = () => (peakMiB = Math.max(peakMiB, peakMiBOf(child.pid ?? 0)));
  const timer = setInterval(sample, sampleEveryMs);
  const moments: Moment[] = [];
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (more) => {
    output += more;
    for (const text of texts.slice(moments.length))
      if (output.includes(text)) moments.push({ seconds: (performance.now() - startedAt) / 1000, peakMiB: sample() });
    if (moments.length === texts.length && !child.killed) child.kill('SIGTERM');
  });
  await closed;
  clearInterval(timer);
  if (moments.length < texts.length) throw new Error(`troupe ${words.join(' ')} has failed: ${output}`);
  return moments as [Moment, ...Moment[]];
}

/** Returns the peak of a process and its children, since `troupe up` may start itself again with a larger heap. */
function peakMiBOf(pid: number | string): number {
  try {
    const [, kibibytes = 0] = /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8')) ?? [];
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
    return children.reduce((sum, child) => sum + peakMiBOf(child), Number(kibibytes) / 1024);
  } catch {
    // It has ended.
    return 0;
  }
}
