/** The command `npm run bench entrances`: what each command and library function costs, against a run that passes. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { packageFolder } from '../../story/shipped-experiments.ts';
import { describeMachine } from '../shared/measure.ts';
import { runWithExitCode } from '../shared/program-time.ts';
import { chooseEntrances, type Entrance, entrances, yardstick } from './entrances.ts';
import { writeInputs } from './inputs.ts';
import { serviceEntrances, writeServiceInputs } from './service.ts';

/** How many times larger the large input is. */
const sizeFactor = 10;
/** The most memory of an entrance that has a bound on its time, in MiB. */
const peakMiBMax = 1024;

/** Lets each process note its peak memory. The workers of a lab are killed, so they do it before each message. */
const peakReporter = `const note = () => require('node:fs').appendFileSync(__dirname + '/peaks', process.resourceUsage().maxRSS + '\\n');
process.on('exit', note);
const send = process.send?.bind(process);
if (send) process.send = (...message) => (note(), send(...message));
`;

/** The CPU time of one command with its children, and the peak memory of its largest process. */
export interface Cost {
  readonly seconds: number;
  readonly peakMiB: number;
}

/** The costs of an entrance on both inputs. */
export interface Costs {
  readonly small: Cost;
  readonly large: Cost;
}

/** A folder with inputs of one size, in which one build works. */
class Workplace {
  readonly #folder: string;
  readonly #dist: string;

  constructor(parent: string, dist: string, write: (folder: string) => void) {
    this.#folder = mkdtempSync(join(parent, 'inputs-'));
    this.#dist = resolve(dist);
    write(this.#folder);
    writeFileSync(join(this.#folder, 'peak.cjs'), peakReporter);
    mkdirSync(join(this.#folder, 'node_modules'));
    symlinkSync(join(this.#dist, '..'), join(this.#folder, 'node_modules/troupe'));
  }

  /** @throws Error if the entrance ends with another exit code than it should */
  measure({ line, exitCode = 0 }: Entrance): Cost {
    const cwd = this.#folder;
    const program = line.endsWith('.mjs') ? [line] : [join(this.#dist, 'cli/main.js'), ...line.split(' ')];
    // A check would otherwise answer from the cache of the user.
    const env = { ...process.env, XDG_CACHE_HOME: join(cwd, 'cache') };
    writeFileSync(join(cwd, 'peaks'), '');
    const { seconds } = runWithExitCode(exitCode, ['--require', join(cwd, 'peak.cjs'), ...program], { cwd, env });
    const peaks = readFileSync(join(cwd, 'peaks'), 'utf8').split('\n').map(Number);
    return { seconds, peakMiB: peaks.reduce((a, b) => Math.max(a, b)) / 1024 };
  }
}

/** Returns the bounds that an entrance exceeds, in words. `run` has the costs of a run that passes. */
export function exceededBounds({ runsMax }: Entrance, { small, large }: Costs, run: Costs): string[] {
  const bounds = [`grows more than ${sizeFactor} ×`, `over ${runsMax} runs`, `over ${peakMiBMax} MiB`];
  const isExceeded = [
    large.seconds > sizeFactor * small.seconds,
    runsMax !== undefined && large.seconds > runsMax * run.large.seconds,
    runsMax !== undefined && large.peakMiB > peakMiBMax,
  ];
  return bounds.filter((_, i) => isExceeded[i]);
}

const columns = ['small ÷ run', 'large ÷ run', 'large ÷ small', 'MiB'];

function cellsOf({ small, large }: Costs, run: Costs): string[] {
  const ratios = [small.seconds / run.small.seconds, large.seconds / run.large.seconds, large.seconds / small.seconds];
  return [...ratios.map((ratio) => ratio.toFixed(1)), large.peakMiB.toFixed(0)];
}

/** Prints the table, and the CPU seconds on stderr. Returns 1 if an entrance fails, or exceeds a bound in this build. */
export function printEntrances(args: string[]): number {
  const text = { type: 'string' } as const;
  const options = { shops: text, service: { type: 'boolean' }, only: text, against: text } as const;
  const { shops = '2', service, only = '', against } = parseArgs({ args, options }).values;
  const [table, write, size] = service
    ? [serviceEntrances, writeServiceInputs, 1]
    : [entrances, writeInputs, Number(shops)];
  const folder = mkdtempSync(join(tmpdir(), 'troupe-bench-'));
  try {
    const builds = [join(packageFolder, 'dist'), ...(against === undefined ? [] : [against])].map((dist) => ({
      dist,
      small: new Workplace(folder, dist, (inputs) => write(inputs, size)),
      large: new Workplace(folder, dist, (inputs) => write(inputs, sizeFactor * size)),
    }));
    const headings = [
      'entrance',
      ...builds.flatMap((_, i) => columns.map((one) => (i > 0 ? `other: ${one}` : one))),
      '',
    ];
    console.log(`${describeMachine()}\n\n| ${headings.join(' | ')} |\n|${'---|'.repeat(headings.length)}`);
    const measure = (name: string) =>
      builds.map(({ dist, ...places }): Costs => {
        const small = places.small.measure(table[name]!);
        const large = places.large.measure(table[name]!);
        console.error(`${name} in ${dist}: ${small.seconds.toFixed(1)} s and ${large.seconds.toFixed(1)} s`);
        return { small, large };
      });
    let runs: Costs[] = [];
    let exitCode = 0;
    for (const name of chooseEntrances(new RegExp(only), table)) {
      const entrance = table[name]!;
      try {
        // The speed of a machine drifts, so an entrance with a bound is compared with a run just before it.
        if (name === yardstick || entrance.runsMax !== undefined) runs = measure(yardstick);
        const costs = name === yardstick ? runs : measure(name);
        const exceeded = exceededBounds(entrance, costs[0]!, runs[0]!);
        if (exceeded.length > 0) exitCode = 1;
        const cells = costs.flatMap((one, i) => cellsOf(one, runs[i]!));
        console.log(`| ${[name, ...cells, exceeded.join(', ')].join(' | ')} |`);
      } catch (error) {
        if (name === yardstick) throw error;
        console.error(String(error));
        console.log(`| ${name} | failed |`);
        exitCode = 1;
      }
    }
    return exitCode;
  } finally {
    rmSync(folder, { recursive: true });
  }
}
