/** Goal: every instruction that would show the real processor is replaced, and nothing else. objdump is the judge. */

import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { arm64 } from '../processors/arm64/arm64.ts';
import { x86 } from '../processors/x86-64/x86-64.ts';
import { findPatches } from './code-patches.ts';

const cases = [
  {
    architecture: x86,
    tools: 'x86_64-linux-gnu',
    revealing: '\\b(cpuid|rdrand|rdseed|rdpid|xgetbv)\\b',
    /** The second byte of the opcode is replaced. */
    changedOf: (bytes: readonly string[]) => bytes.indexOf('0f') + 1,
    code: `.cfi_startproc; mov $0xa20f, %eax; mov $0xf0c70f, %eax; cmpxchg16b (%rax); xsetbv
      .align 16; cpuid; .align 16; rdrand %r9w; .align 16; rdseed %rax; .align 16; rdpid %rcx; .align 16; xgetbv; ret
      .cfi_endproc; .byte 6, 6, 15, 0xa2, 6, 6`,
    count: 5,
  },
  {
    architecture: arm64,
    tools: 'aarch64-linux-gnu',
    revealing: '\\bmrs\\b.*, (cnt|ctr|dczid|rndr|\\w+_el1)',
    changedOf: () => 0,
    code: `.arch armv8.6-a+rng; mrs x0, tpidr_el0; mrs x0, fpcr; mrs x1, cntvct_el0; nop; mrs x2, cntfrq_el0; nop
      mrs x3, rndr; nop; mrs x4, ctr_el0; nop; mrs x5, dczid_el0; nop; mrs x6, midr_el1; ret
      .section .rodata; .balign 8; .word 0xd53be040`,
    count: 6,
  },
];

describe.each(cases)('for $architecture.name', ({ architecture, tools, revealing, changedOf, code, count }) => {
  const hasJudge = spawnSync(`${tools}-objdump`, ['--version']).status === 0;
  const offsetsOf = (file: string) => findPatches(file, architecture).map(({ offset }) => offset);
  const isFound = (line: string) => new RegExp(revealing).test(line) && !line.includes('<');
  const isInvalid = (line: string) => line.includes('(bad)');
  /** The code of a library has its offset as its address. What follows soon after an invalid instruction is a table. */
  const judge = (file: string) => {
    const command = `${tools}-objdump --disassemble "$0" | grep -B 30 -E "$1" || true`;
    const lines = execFileSync('sh', ['-c', command, file, revealing], { encoding: 'utf8' }).split('\n');
    const places = lines
      .filter((line, i) => isFound(line) && !lines.slice(Math.max(0, i - 30), i).some(isInvalid))
      .map((line) => {
        const [address = '', bytes = ''] = line.split('\t');
        return Number.parseInt(address, 16) + changedOf(bytes.split(' '));
      });
    return [...new Set(places.map((at) => at - (at % 8)))];
  };

  const libraries = [`/lib/${tools}`, `/usr/${tools}/lib`]
    .flatMap((folder) => ['ld-linux-x86-64.so.2', 'libc.so.6', 'libcrypto.so.3'].map((name) => join(folder, name)))
    .filter((file) => hasJudge && existsSync(file));
  for (const file of libraries)
    test(`finds those of ${file}`, { timeout: 120_000 }, () => expect(offsetsOf(file)).toEqual(judge(file)));

  test.skipIf(!hasJudge)('spares the same bytes inside an instruction, and in a table', () => {
    const folder = mkdtempSync(join(tmpdir(), 'troupe-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    execFileSync(`${tools}-as`, ['-o', 'a.o'], { cwd: folder, input: `${code}\n` });
    execFileSync(`${tools}-ld`, ['-shared', '--eh-frame-hdr', 'a.o'], { cwd: folder });
    const file = join(folder, 'a.out');
    expect(offsetsOf(file)).toHaveLength(count);
    expect(offsetsOf(file)).toEqual(judge(file));
  });
});
