/** Goal: a machine on which a seed might give another run is refused, with the way out. */

import { expect, test } from 'vitest';
import { findMachineProblem, type LinuxMachine } from './availability.ts';

const x64: LinuxMachine = {
  arch: 'x64',
  release: '5.10.0-33-amd64',
  pageBytes: 4096,
  processor: 'model\t\t: 42\nflags\t\t: fpu lahf_lm pni pclmulqdq ssse3 cx16 sse4_1 sse4_2 popcnt aes xsave\n',
  mappings:
    '00400000-00401000 r--p 00000000 fe:01 7 /bin/node\n7ffc1a2b3000-7ffc1a2d4000 rw-p 00000000 00:00 0 [stack]\n',
};
const arm64: LinuxMachine = {
  ...x64,
  arch: 'arm64',
  release: '6.10.14-linuxkit',
  processor: 'processor\t: 0\nFeatures\t: fp asimd evtstrm aes pmull sha1 sha2 crc32 atomics cpuid\n',
};

test.each([x64, arm64, { ...x64, release: '5.9' }, { ...arm64, release: '5.13.0' }])(
  'accepts $arch with Linux $release',
  (machine) => expect(findMachineProblem(machine)).toBeUndefined(),
);

test.each<[Partial<LinuxMachine>, LinuxMachine, string, string]>([
  [{ arch: 'riscv64' }, x64, 'its architecture is riscv64', 'x86-64 or arm64'],
  [{ release: '5.8.18' }, x64, 'it has Linux 5.8.18', 'Linux 5.9 or later'],
  [{ release: '4.18.0-553.el8' }, x64, 'it has Linux 4.18', 'Linux 5.9 or later'],
  [{ release: '5.10.0' }, arm64, 'it has Linux 5.10.0', 'Linux 5.13 or later'],
  [
    { processor: 'flags\t: pni cx16 lahf_lm xsaveopt' },
    x64,
    'lacks ssse3, sse4_1, sse4_2, popcnt, aes, pclmulqdq, xsave',
    'model',
  ],
  [{ processor: 'Features\t: fp asimd aes pmull sha1 sha2 crc32' }, arm64, 'lacks atomics', 'a newer one'],
  [{ processor: arm64.processor }, x64, 'lacks pni', "a container its host's architecture"],
  [{ pageBytes: 65_536 }, arm64, 'pages have 64 KiB', '4 KiB'],
  [{ mappings: '7fc1a2b000-7fc1a4c000 rw-p 00000000 00:00 0 [stack]' }, arm64, 'addresses are too short', '48 bits'],
])('refuses %j', (changes, machine, what, fix) => {
  expect(findMachineProblem({ ...machine, ...changes })).toEqual({
    what: expect.stringContaining(what),
    fix: expect.stringContaining(fix),
  });
});
