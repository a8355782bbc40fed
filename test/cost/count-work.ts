/** Counts work with the block counters of V8's coverage, which do not depend on the speed of the machine. */

import { type Profiler, Session } from 'node:inspector';

/** For each function, how often its busiest block has run. */
export type WorkCounts = ReadonlyMap<string, number>;

const session = new Session();
session.connect();
session.post('Profiler.enable');
session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });

/** V8 stops reporting a function without branches once it has optimized it, so its absence does not mean 0. */
const branchless = new Set<string>();

/** Returns the counts since the last call. A session in its own thread answers at once. */
function takeCoverage(): readonly Profiler.ScriptCoverage[] {
  let scripts: readonly Profiler.ScriptCoverage[] = [];
  session.post('Profiler.takePreciseCoverage', (error, answer) => {
    if (error !== null) throw error;
    scripts = answer.result;
  });
  return scripts;
}

/** Returns the work of Troupe's own code and of the YAML parser. Call it in the process of `counting-process.ts`. */
export function countWork(work: () => void): WorkCounts {
  readCounts();
  work();
  return readCounts();
}

/** Built-in functions that go through a whole array or object. V8 has no counters inside them. */
const scanningFunctions = [
  [Array.prototype, ['includes', 'indexOf', 'lastIndexOf', 'concat', 'join']],
  [Object, ['keys', 'values', 'entries', 'assign']],
] as const;

/** Like `countWork`, for an asynchronous function. It also counts the items that built-in functions go through. */
export async function countAsyncWork(work: () => Promise<void>): Promise<WorkCounts> {
  const items = new Map<string, number>();
  const { keys } = Object;
  const restorers = scanningFunctions.flatMap(([owner, names]) =>
    names.map((name) => {
      const original = Reflect.get(owner, name);
      Reflect.set(owner, name, function (this: unknown[], ...args: object[]) {
        const size = owner === Object ? keys(args.at(-1) ?? {}).length : this.length;
        items.set(name, (items.get(name) ?? 0) + size);
        return Reflect.apply(original, this, args);
      });
      return () => Reflect.set(owner, name, original);
    }),
  );
  readCounts();
  await work().finally(() => restorers.map((restore) => restore()));
  return new Map([...readCounts(), ...items]);
}

function readCounts(): WorkCounts {
  const counts = new Map<string, number>();
  for (const { url, functions } of takeCoverage()) {
    const [, file] = url.split(/\/troupe-sources\/|\/node_modules\/(?=yaml\/)/);
    if (file === undefined || file.startsWith('test/')) continue;
    for (const { functionName, ranges } of functions) {
      const place = `${file}:${ranges[0]?.startOffset} ${functionName}`;
      counts.set(place, Math.max(...ranges.map(({ count }) => count)));
      if (ranges.length === 1) branchless.add(place);
    }
  }
  for (const place of branchless) if (!counts.has(place)) counts.set(place, Number.NaN);
  return counts;
}

/** Describes the functions that did more than `factor` times their earlier work, apart from a small allowance. */
export function findGrowth(before: WorkCounts, after: WorkCounts, factor: number): string[] {
  const allowance = 20_000;
  return [...after]
    .filter(([place, count]) => count > factor * (before.get(place) ?? 0) + allowance)
    .map(([place, count]) => `${place}: ${before.get(place) ?? 0} → ${count}`);
}
