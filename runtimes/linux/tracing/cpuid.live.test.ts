/** Goal: every `cpuid` of a program is replaced, and nothing else. objdump is the judge. */

import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { findPatches } from './cpuid.ts';

const files = ['/lib64/ld-linux-x86-64.so.2', '/lib/x86_64-linux-gnu/libc.so.6'];
const hasJudge = spawnSync('objdump', ['--file-headers', ...files]).status === 0;

test.skipIf(!hasJudge).each(files)('finds each cpuid of %s', { timeout: 120_000 }, (file) => {
  const listing = execFileSync('sh', [
    '-c',
    'objdump --disassemble --no-show-raw-insn "$0" | grep -w cpuid$ || true',
    file,
  ]);
  // The code of these libraries has its offset as its address. The second byte is replaced.
  const words = String(listing)
    .split('\n')
    .filter(Boolean)
    .map((line) => 8 * Math.floor((Number.parseInt(line, 16) + 1) / 8));
  expect(findPatches(file).map(({ offset }) => offset)).toEqual([...new Set(words)]);
});

test.skipIf(!hasJudge)('spares the same bytes inside an instruction, and in a table between functions', () => {
  const folder = mkdtempSync(join(tmpdir(), 'troupe-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const code = '.cfi_startproc; mov $0xa20f, %eax; .align 16; cpuid; ret; .cfi_endproc; .byte 6, 6, 15, 0xa2, 6, 6';
  execFileSync('as', ['-o', 'a.o'], { cwd: folder, input: `${code}\n` });
  execFileSync('ld', ['-shared', '--eh-frame-hdr', 'a.o'], { cwd: folder });
  const patches = findPatches(join(folder, 'a.out'));
  expect(patches.map(({ offset, word }) => [offset % 4096, word.toString('hex')])).toEqual([[16, '0f04c306060fa206']]);
});
