/** Stops a run of tests at the gate's deadline, with all that its tests have started. */

import { execFileSync } from 'node:child_process';

/**
 * Kills Vitest and its workers, and asks the programs that they have started to end. Some of those have a session of
 * their own, so the process group would miss them.
 */
export function stopVitest(pid: number): void {
  const table = execFileSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid='], { encoding: 'utf8' });
  const rows = table
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/\s+/).map(Number) as [pid: number, parent: number]);
  const childrenOf = (parent: number) => rows.filter((row) => row[1] === parent).map(([child]) => child);
  const descendantsOf = (parent: number): number[] =>
    childrenOf(parent).flatMap((child) => [child, ...descendantsOf(child)]);
  const workers = childrenOf(pid);
  signal([pid, ...workers], 'SIGKILL');
  const programs = workers.flatMap(descendantsOf);
  signal(programs, 'SIGTERM');
  // A test may have frozen one.
  signal(programs, 'SIGCONT');
}

function signal(pids: readonly number[], name: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, name);
    } catch {
      // It has ended meanwhile.
    }
  }
}
