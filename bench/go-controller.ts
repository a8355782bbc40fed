/** The row `go-controller`: the plans of a controller in Go in a processor second, in virtual time and as a real process. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Figures } from './shared/measure.ts';
import { secondsOfProgram } from './shared/program-time.ts';

const program = fileURLToPath(new URL('../cli/main.js', import.meta.url));
const folder = resolve('experiments/controller');

/** Runs `troupe test controller` on the Box controller both ways, with its defaults. Building does not count. */
export function measureGoController(): Figures {
  const scratch = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  try {
    const source = join(folder, 'go');
    const native = join(scratch, 'manager');
    const binary = join(scratch, 'manager.wasm');
    execFileSync('go', ['build', '-o', native, '.'], { cwd: source });
    secondsOfProgram(program, 'generate', 'wasm', source, binary);
    // The short runs vary most.
    const virtual = measureTest(scratch, ['--virtual', binary], 3);
    const real = measureTest(scratch, [native], 1);
    return {
      plans: virtual.plans,
      virtualPerSecond: virtual.perSecond,
      realPerSecond: real.perSecond,
      ratio: virtual.perSecond / real.perSecond,
      virtualSeconds: virtual.seconds,
      realSeconds: real.seconds,
    };
  } finally {
    rmSync(scratch, { recursive: true });
  }
}

/** Returns the processor time of the whole command, and the plans that pass in a second of it after the undisturbed runs. */
function measureTest(scratch: string, controller: readonly string[], times: number) {
  const junit = join(scratch, 'junit.xml');
  const files = ['--crds', join(folder, 'boxes.yaml'), '--workload', join(folder, 'resize.yaml')];
  const command = [program, 'test', 'controller', ...controller, ...files, '--fresh'];
  const meanSeconds = (...options: string[]) =>
    Array.from({ length: times }, () => secondsOfProgram(...command, ...options)).reduce((a, b) => a + b) / times;
  const learningSeconds = meanSeconds('--list');
  const seconds = meanSeconds('--junit', junit);
  // The others have an element inside.
  const plans = readFileSync(junit, 'utf8').match(/^<testcase [^<]*\/>$/gm)?.length ?? 0;
  return { plans, seconds, perSecond: plans / (seconds - learningSeconds) };
}
