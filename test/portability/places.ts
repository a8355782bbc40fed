/** The places in which Troupe runs: this machine, a container, and emulated machines. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, globSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname, join } from 'node:path';
import { type ArchitectureName, debianRoot, folderLinks, nodeProgram, outputOf, withLibraries } from './debian.ts';

/** Where a script is run. Its folder has `run.sh`, and gets all that the script writes. */
export interface Place {
  readonly architecture: ArchitectureName;
  readonly description: string;
  /** Runs the script, with `$TROUPE` as a copy of the folder `troupe`. Anything else that it makes goes into `scratch`. */
  readonly run: (folders: { work: string; troupe: string; scratch: string }) => Promise<void>;
}

/** Longer than the slowest place takes on a busy machine. */
const timeoutMs = 90 * 60_000;

async function runToEnd(program: string, args: readonly string[], cwd: string, env = process.env): Promise<void> {
  const child = spawn(program, args, { cwd, env, stdio: ['ignore', 'inherit', 'inherit'], timeout: timeoutMs });
  const [code, signal] = await once(child, 'close');
  if (code !== 0) throw new Error(`${program} has ended with ${signal ?? code}`);
}

/** Fills a root folder with BusyBox, Node.js and Troupe. */
function writeSystem(folder: string, architecture: ArchitectureName, troupe: string): void {
  const root = debianRoot(architecture);
  const programs = { 'usr/bin/busybox': join(root, 'bin', 'busybox'), 'usr/bin/node': nodeProgram(architecture) };
  for (const [path, source] of Object.entries(withLibraries(root, programs))) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    cpSync(source, join(folder, path), { dereference: true });
  }
  for (const [path, target] of Object.entries(folderLinks)) symlinkSync(target, join(folder, path));
  for (const name of ['dev', 'proc', 'sys', 'tmp', 'work']) mkdirSync(join(folder, name));
  outputOf(folder, 'chmod', '1777', 'tmp');
  outputOf(folder, 'cp', '--archive', '--link', troupe, 'troupe');
}

const thisMachine: Place = {
  architecture: process.arch as ArchitectureName,
  description: 'this machine',
  run: ({ work, troupe, scratch }) =>
    runToEnd('sh', ['run.sh'], work, { PATH: process.env.PATH, TROUPE: troupe, HOME: scratch }),
};

const docker: Place = {
  architecture: thisMachine.architecture,
  description: 'Docker, with its default seccomp profile',
  async run({ work, troupe, scratch }) {
    writeSystem(scratch, this.architecture, troupe);
    const image = outputOf(scratch, 'sh', '-c', 'tar --create . | docker import -').trim();
    const { uid, gid } = userInfo();
    const options = ['--rm', '--init', '--network=none', `--user=${uid}:${gid}`, `--volume=${work}:/work`];
    const env = ['--workdir=/work', '--env=TROUPE=/troupe', '--env=HOME=/tmp'];
    try {
      await runToEnd('docker', ['run', ...options, ...env, image, 'busybox', 'sh', 'run.sh'], work);
    } finally {
      outputOf(work, 'docker', 'image', 'rm', '--force', image);
    }
  },
};

/** The first process of an emulated machine, whose root is in its memory. */
const init = `#!/bin/busybox sh
export PATH=/bin TROUPE=/troupe HOME=/tmp
/bin/busybox --install -s /bin
mount -t devtmpfs dev /dev
mount -t proc proc /proc
mount -t sysfs sys /sys
depmod
modprobe -a virtio_pci 9pnet_virtio 9p
mount -t 9p -o trans=virtio,msize=512000 work /work && cd /work && sh run.sh
poweroff -f
`;

const emulators = {
  x64: { program: 'qemu-system-x86_64', board: 'q35', serialPort: 'ttyS0' },
  arm64: { program: 'qemu-system-aarch64', board: 'virt', serialPort: 'ttyAMA0' },
};

/** Writes the file `initramfs` of a machine into a folder. */
function writeInitramfs(folder: string, architecture: ArchitectureName, troupe: string): void {
  const system = join(folder, 'system');
  const root = debianRoot(architecture);
  writeSystem(system, architecture, troupe);
  for (const path of globSync('usr/lib/modules/*/kernel/{drivers/virtio,fs/{9p,fscache,netfs},net/9p}', { cwd: root }))
    cpSync(join(root, path), join(system, path), { recursive: true });
  writeFileSync(join(system, 'init'), init, { mode: 0o755 });
  outputOf(system, 'sh', '-c', 'find . | cpio --create --format=newc --owner=0:0 >../initramfs');
}

/** Returns a machine with Debian's kernel and no network. It is always emulated, so that it has exactly this processor. */
function emulated(architecture: ArchitectureName, processor: string): Place {
  const { program, board, serialPort } = emulators[architecture];
  return {
    architecture,
    description: `an emulated ${processor.split(',')[0]} with Debian's kernel`,
    async run({ work, troupe, scratch }) {
      writeInitramfs(scratch, architecture, troupe);
      const [kernel = ''] = globSync(`${debianRoot(architecture)}/boot/vmlinuz-*`);
      // With isolated page tables, which KASLR turns on for arm64, QEMU empties its TLB at each system call.
      const settings = `console=${serialPort} quiet panic=-1 mitigations=off nokaslr`;
      const options = {
        machine: `${board},accel=tcg`,
        cpu: processor,
        m: '4G',
        display: 'none',
        serial: 'stdio',
        kernel,
        initrd: 'initramfs',
        append: settings,
        virtfs: `local,path=${work},mount_tag=work,security_model=none`,
      };
      const args = Object.entries(options).flatMap(([name, value]) => [`-${name}`, value]);
      await runToEnd(program, ['-nodefaults', '-no-reboot', ...args], scratch);
    },
  };
}

/** The places by name. Each is compared with the first one of its architecture. */
export const places: Readonly<Record<string, Place>> = {
  here: thisMachine,
  docker,
  intel: emulated('x64', 'Haswell-v4,check=off'),
  neoverse: emulated('arm64', 'neoverse-n1'),
  // It also has SVE, pointer authentication and random numbers.
  'newest-arm': emulated('arm64', 'max,pauth-impdef=on'),
};
