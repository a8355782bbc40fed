/** Scripts that read the kernel's counters, such as `cpu.stat`. They get new ones before each step. */

import type { ContainerConfig } from '../../../../protocol/messages/cri.ts';
import { folderPath } from '../../../../protocol/messages/volume-files.ts';
import type { CommandSession, ShellHost } from './shell-state.ts';

/** The files and tools that show counters, and the folders of these files as a whole. */
const counterNames =
  /\b(cpu\.stat|pids\.current|meminfo|loadavg|uptime|free)\b|\/(proc|cgroup)(\/?([\s;]|$)|\/[\w.]{0,30}[*$])/;

/** Returns where a container mounts `/sys` or the cgroups of its node with a hostPath, and which folder. */
export function cgroupMountsOf({ volumes = {} }: ContainerConfig): { mount: string; folder: string }[] {
  return Object.entries(volumes).flatMap(([mount, volume]) => {
    const folder = folderPath(volume)?.replace(/\/$/, '') ?? '';
    return /^\/sys(\/fs(\/cgroup(\/.*)?)?)?$/.test(folder) ? { mount: mount.replace(/\/$/, ''), folder } : [];
  });
}

/** Holds a session until the counters have come, if its command or a mounted script that it runs names one. */
export function waitsForCounters(process: ShellHost, session: CommandSession): boolean {
  const [frame] = session.script.shell.frames;
  if (session.counters === undefined && frame?.kind === 'call' && !frame.isStarted) {
    const { config } = process.input;
    const isNamed = frame.argv.some((word) => counterNames.test(config.files?.[word] ?? word));
    if (isNamed || cgroupMountsOf(config).length > 0) session.counters = 'needed';
  }
  if (session.counters === undefined) return false;
  session.isHeld = session.counters === 'needed' && process.fetchCounters({ session: session.number });
  session.counters = session.isHeld ? 'fetched' : 'needed';
  return session.isHeld;
}
