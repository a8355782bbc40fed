/** Scripts that read the kernel's counters, such as `cpu.stat`. They get new ones before each step. */

import type { CommandSession, ShellHost } from './shell-state.ts';

const counterNames = /\b(cpu\.stat|pids\.current|meminfo|loadavg|uptime|free)\b|\/sys\/fs\/cgroup\/[\w.]*[*$]/;

/** Holds a session until the counters have come, if its command or a mounted script that it runs names one. */
export function waitsForCounters(process: ShellHost, session: CommandSession): boolean {
  const [frame] = session.script.shell.frames;
  if (session.counters === undefined && frame?.kind === 'call' && !frame.isStarted) {
    const { files } = process.input.config;
    if (frame.argv.some((word) => counterNames.test(files?.[word] ?? word))) session.counters = 'needed';
  }
  if (session.counters === undefined) return false;
  session.isHeld = session.counters === 'needed' && process.fetchCounters({ session: session.number });
  session.counters = session.isHeld ? 'fetched' : 'needed';
  return session.isHeld;
}
