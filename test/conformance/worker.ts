/**
 * One process of `e2e.test` with a cluster of its own, so that serial specs need no turn. All workers are given all
 * specs, and each runs those that it claims first (`test/upstream/go/e2e/worker_test.go`).
 */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { startCluster } from './cluster.ts';
import type { SpecResult } from './verdict.ts';

export interface Suite {
  /** The paths of `e2e.test`, and of Troupe's `main.js`. */
  readonly e2e: string;
  readonly troupe: string;
  /** Ginkgo's flags that choose the specs. */
  readonly choice: readonly string[];
  readonly folder: string;
  /** Returns the seconds after which a spec is interrupted. Ginkgo has no limit for one spec, and a failing one waits. */
  limitOf(spec: string): number;
}

interface Report {
  readonly name: string;
  readonly state: string;
  readonly message?: string;
  readonly log?: string;
}

/**
 * Runs specs until none is left or one is interrupted, which ends the process. Returns whether it began any.
 *
 * @throws Error if Troupe ends meanwhile
 */
export async function runSpecs(suite: Suite, number: number, report: (result: SpecResult) => void): Promise<boolean> {
  const folder = join(suite.folder, `worker-${number}`);
  const cluster = await startCluster(suite.troupe, folder);
  const flags = [
    ...['--provider=skeleton', `--kubeconfig=${cluster.kubeconfig}`, `--claims=${join(suite.folder, 'claims')}`],
    ...['--node-schedulable-timeout=1m', '--system-pods-startup-timeout=1m'],
    // After a failure, the dump would wait two minutes for the kubelets' metrics.
    ...['--disable-log-dump', '--dump-logs-on-failure=false'],
    ...['--ginkgo.no-color', '--ginkgo.silence-skips', '--ginkgo.grace-period=20s', '--ginkgo.timeout=24h'],
    `--ginkgo.seed=${number}`,
  ];
  const output = openSync(join(folder, 'e2e.log'), 'w');
  // A home without SSH keys or a kubeconfig, and no proxy.
  const env = { PATH: process.env.PATH, HOME: folder, TMPDIR: folder, KUBECONFIG: cluster.kubeconfig, GOGC: '400' };
  const child = spawn(suite.e2e, [...flags, ...suite.choice], { env, stdio: ['ignore', output, output, 'pipe'] });
  const kill = () => child.kill('SIGKILL');
  process.once('exit', kill);

  let running: { name: string; since: number; timer: NodeJS.Timeout } | undefined;
  let hasBegun = false;
  const end = ({ name, state, message = '', log = '' }: Report) => {
    clearTimeout(running?.timer);
    const seconds = Math.round((Date.now() - (running?.since ?? Date.now())) / 1000);
    const result = state === 'passed' || state === 'skipped' ? state : 'failed';
    running = undefined;
    report({ name, result, seconds, message: state === 'interrupted' ? `no end after ${seconds} s` : message, log });
  };
  createInterface(child.stdio[3] as Readable).on('line', (line) => {
    const { name, state } = JSON.parse(line) as Report;
    if (state !== 'began') return end(JSON.parse(line));
    hasBegun = true;
    running = { name, since: Date.now(), timer: setTimeout(() => child.kill('SIGINT'), suite.limitOf(name) * 1000) };
  });
  await once(child, 'close');
  process.off('exit', kill);
  if (running !== undefined) end({ name: running.name, state: 'failed', message: `e2e.test has ended: see ${folder}` });
  if (!(await cluster.stop())) throw new Error(`Troupe has ended while specs ran: see ${folder}`);
  return hasBegun;
}
