/** Runs the probe in a pod. As a command, it prints what that has seen, for machines on which vitest is too slow. */

import { join } from 'node:path';
import { LinuxPods } from '../pod.ts';

/** The file with what it has seen on the machines of this architecture. */
export const recordedOutput = join(import.meta.dirname, `${process.arch}.txt`);

export function probeOutput(): string {
  using pods = new LinuxPods({ seed: 1 }, join(import.meta.dirname, process.arch));
  const { reason, log } = pods.run('', { command: ['/probe'], resources: { limits: { memory: '8Mi' } } });
  const isLastPage = (line: string, i: number) => !line.startsWith('page') || i === log.length - 1;
  return [...log.filter(isLastPage), reason, ...pods.omissions, ...pods.crashes, ''].join('\n');
}

if (import.meta.main) process.stdout.write(probeOutput());
