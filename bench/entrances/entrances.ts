/** The commands and library functions whose cost depends on an input, with the files of `inputs.ts`. */

/** One way into Troupe. */
export interface Entrance {
  /** The words after `troupe`, or a program that uses the library. */
  readonly line: string;
  /** 0 by default. */
  readonly exitCode?: number;
  /** The entrances that write its input. */
  readonly needs?: readonly string[];
  /** The most CPU time that it may take on the large input, in runs that pass. */
  readonly runsMax?: number;
}

/** The entrance that all others are compared with. */
export const yardstick = 'run that passes';

export const recording = 'run --record';
const ofTrace = (line: string, more?: Partial<Entrance>): Entrance => ({ line, needs: [recording], ...more });
const exportAs = (format: string) => ofTrace(`trace export run.troupe --format ${format} -o exported`);

/** By name. Each comes after those that it needs. */
export const entrances: Readonly<Record<string, Entrance>> = {
  [yardstick]: { line: 'run passes.yaml' },
  'run that fails': { line: 'run fails.yaml', exitCode: 1, runsMax: 1.6 },
  [recording]: { line: 'run fails.yaml --record run.troupe', exitCode: 1 },
  'run --check': { line: 'run fails.yaml --check' },
  'run of manifests': { line: 'run manifests.yaml' },
  'trace info': ofTrace('trace info run.troupe'),
  'trace why --no-prove': ofTrace('trace why run.troupe --no-prove'),
  'trace why': ofTrace('trace why run.troupe', { runsMax: 5 }),
  'trace cat': ofTrace('trace cat run.troupe'),
  'trace grep': ofTrace('trace grep broken run.troupe'),
  'trace walk': ofTrace('trace walk run.troupe --until 200s'),
  'trace rerun': ofTrace('trace rerun run.troupe'),
  'trace replay': ofTrace('trace replay run.troupe'),
  'trace whatif': ofTrace('trace whatif run.troupe --at 70s --without-fault --record other.troupe'),
  'trace diff': ofTrace('trace diff run.troupe other.troupe', { exitCode: 1, needs: [recording, 'trace whatif'] }),
  'trace export html': { ...exportAs('html'), runsMax: 6 },
  'trace export perfetto': exportAs('perfetto'),
  'trace export otlp': exportAs('otlp'),
  'trace export mermaid': ofTrace('trace export run.troupe --format mermaid --start 150s --until 150.1s'),
  'trace export csv': exportAs('csv'),
  'trace export jsonl': exportAs('jsonl'),
  'trace export xstate': exportAs('xstate'),
  'import of a trace': ofTrace('import run.troupe -o from-trace.yaml', { runsMax: 2.5 }),
  'import of objects': { line: 'import manifests.yaml -o from-objects.yaml' },
  'lab run, 3 seeds': { line: 'lab run passes.yaml --seeds 1..3 --jobs 1 -o results.jsonl' },
  'lab compare': { line: 'lab compare results.jsonl results.jsonl', needs: ['lab run, 3 seeds'] },
  'lab shrink, 5 runs': { line: 'lab shrink fails.yaml --budget 5 --jobs 1 -o shrunk.yaml' },
  'lab explore, 3 runs': { line: 'lab explore calm.yaml --runs 3 --jobs 1 --no-shrink' },
  init: { line: 'init first --manifests manifests.yaml' },
  'cluster()': { line: 'world.mjs' },
  'search(), 3 runs': { line: 'search.mjs' },
  'testController()': { line: 'controller.mjs' },
  check: { line: 'check manifests.yaml --jobs 1', exitCode: 1 },
};

/** Returns the names that match a pattern in their order, with those that they need. */
export function chooseEntrances(pattern: RegExp, table = entrances): string[] {
  const all = Object.keys(table);
  const asked = all.filter((name) => pattern.test(name));
  const needed = [yardstick, ...asked, ...asked.flatMap((name) => table[name]?.needs ?? [])];
  return all.filter((name) => needed.includes(name));
}
